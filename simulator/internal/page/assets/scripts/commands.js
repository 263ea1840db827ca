// Timeline text for control API commands and faults.
import { clouds } from './api.js';
import { persons } from './store.js';
import { span } from './time.js';
import { clusterName, find, nameOf } from './rows.js';

/** milliseconds reads a duration as Go writes it, such as 1h2m3.5s. @param {string | undefined} text */
function milliseconds(text = '') {
  const units = /** @type {Record<string, number>} */ ({ h: 36e5, m: 6e4, s: 1e3, ms: 1, 'µs': 1e-3, ns: 1e-6 });
  return [...text.matchAll(/([\d.]+)(h|ms|m|s|µs|ns)/g)].reduce((sum, [, n, unit]) => sum + Number(n) * units[unit], 0);
}

/** forPeople formats a simulated duration in real time, such as "for 5 minutes". @param {string | undefined} text */
const forPeople = (text) => text ? `for ${span(milliseconds(text) / persons(1000) * 1000).replace(/^1 min$/, '1 minute').replace(/min$/, 'minutes')}` : '';

/** kinds are the labels of the fault kinds. @type {Record<string, string>} */
export const kinds = {
  refuse: 'Return an error', 'reset-before': 'Reset the connection', 'lose-reply': 'Drop the response', truncate: 'Truncate the response',
  garble: 'Return a proxy error page', 'delay-reply': 'Delay the response', 'expire-credentials': 'Expire the credentials',
};

/** faultName returns the title of a fault, with the status and code of its error. @param {import('./store.js').Fault} f */
export function faultName(f) {
  if (f.kind !== 'refuse') return kinds[f.kind] || f.kind;
  return (f.later ? 'Fail the operation' : `Return error ${f.status}`) + (f.code ? ` (${f.code})` : '');
}

/**
 * faultDeed describes the injection of a fault as a verb, subject, tail and result.
 * @param {any} f
 * @returns {[string, string, string, string]}
 */
function faultDeed(f) {
  const cloud = clouds[f.cloud] || 'both clouds', all = f.for && !f.path && !f.method && !f.operation;
  if (all && f.kind === 'refuse' && f.status === 503) return ['took', cloud, `down ${forPeople(f.for)}`, 'Outage'];
  if (all && f.kind === 'refuse' && f.status === 429) return ['throttled', cloud, forPeople(f.for), 'Throttled'];
  if (all && f.kind === 'delay-reply') return ['made', cloud, `slow ${forPeople(f.for)}`, 'Slow'];
  return ['injected a fault:', faultName(f), `for ${f.method || 'the next request'} ${f.path || `to ${clouds[f.cloud] || 'either cloud'}`}${f.operation ? ` (${f.operation} only)` : ''}`, 'Fault'];
}

/** forCluster returns "for" and the name of an endpoint's cluster. @param {string} id */
const forCluster = (id) => {
  const name = find(id)?.cluster?.displayName;
  return name ? `for ${name}` : '';
};

/**
 * sentences describe each command as a verb, subject, tail and result.
 * @type {Record<string, (a: any) => [string, string, string?, string?]>}
 */
const sentences = {
  RejectConnection: (a) => ['rejected', nameOf(a.endpointId), forCluster(a.endpointId)],
  DisconnectConnection: (a) => ['disconnected', nameOf(a.endpointId), forCluster(a.endpointId)],
  InjectFault: faultDeed,
  RemoveFault: () => ['removed a fault', ''],
  ClearFaults: () => ['removed all faults', ''],
  FailNextOperation: (a) => ['set the next operation on', nameOf(a.resourceId), 'to fail', 'Fault'],
  FailNextAcceptance: (a) => ['set the next acceptance on', clusterName(a.clusterId), 'to fail', 'Fault'],
  LimitPrivateEndpoints: (a) => a.full ? ['filled all virtual networks', '', forPeople(a.for), 'Full'] : [a.most > 0 ? `limited virtual networks to ${a.most} endpoints` : 'removed the endpoint limit', ''],
  SetReadLag: (a) => a.azure || a.tidbCloud || a.operations ? ['enabled stale reads', '', forPeople(a.for), 'Stale'] : ['disabled stale reads', ''],
  ExpireCredentials: () => ['expired all credentials', ''],
  RevokeAPIKey: () => ['revoked an API key', ''],
  SetTiDBCloudBehavior: () => ['changed the behavior of', 'TiDB Cloud'],
  AddLock: (a) => ['locked', nameOf(a.scope)],
  CutIdleConnections: () => ['dropped idle connections', ''],
  AddCluster: (a) => ['added cluster', a.displayName || ''],
  AddNodeGroup: (a) => ['added a node group to', clusterName(a.clusterId)],
  PauseCluster: (a) => ['paused', a.clusterId ? clusterName(a.clusterId) : 'a cluster'],
  AddVirtualNetwork: (a) => ['added virtual network', a.name || 'vnet'],
  AddSubnet: (a) => ['added subnet', a.name || ''],
  AddEndpoint: (a) => ['added', '', a.state ? `in the ${a.state} state` : ''],
  AddResourceGroup: (a) => ['added resource group', a.name || ''],
  AddSubscription: () => ['added a subscription', ''],
  AddProject: (a) => ['added project', a.name || ''],
  AddAPIKey: () => ['added an API key', ''],
  AssignRole: () => ['changed a role assignment', ''],
  RemoveLock: () => ['removed a lock', ''],
  HoldService: (a) => ['paused creation of the endpoint service for', clusterName(a.clusterId)],
  FailService: (a) => ['forced an endpoint service failure on', clusterName(a.clusterId)],
  ReleaseService: (a) => ['resumed creation of the endpoint service for', clusterName(a.clusterId)],
};

/** commandDeed returns the fields of a timeline entry that describe a command. @param {import('./store.js').Entry} e */
export function commandDeed(e) {
  const args = JSON.parse(e.Arguments || '{}'), name = e.Command || '';
  const [verb, subject, tail = '', result = 'Done'] = sentences[name]?.(args) || [`ran ${name}`, ''];
  const id = args.endpointId || args.resourceId || '';
  return { seed: e.Caller === 'back door' && /^Add/.test(name), verb, subject: subject || nameOf(id), tail, result, key: id.toLowerCase(), bad: ['Outage', 'Throttled', 'Slow', 'Fault', 'Full', 'Stale'].includes(result) };
}
