// Timeline text for control API commands and faults.
import { clouds } from './api.js';
import { persons, store } from './store.js';
import { span } from './time.js';
import { clusterName, find, many, nameOf } from './rows.js';

/** milliseconds reads a duration as Go writes it, such as 1h2m3.5s. @param {string | undefined} text */
function milliseconds(text = '') {
  const units = /** @type {Record<string, number>} */ ({ h: 36e5, m: 6e4, s: 1e3, ms: 1, 'µs': 1e-3, ns: 1e-6 });
  return [...text.matchAll(/([\d.]+)(h|ms|m|s|µs|ns)/g)].reduce((sum, [, n, unit]) => sum + Number(n) * units[unit], 0);
}

/** @type {Record<string, string>} */
const unitNames = { s: 'second', min: 'minute', h: 'hour', d: 'day' };

/** forPeople formats how long a fault lasts, such as "for 5 real minutes". @param {string | undefined} text a simulated duration */
function forPeople(text) {
  if (!text) return 'until stopped';
  const real = store.status?.pace ? 'real ' : ''; // a manual clock has no real time
  return 'for ' + span(milliseconds(text) / persons(1000) * 1000).replace(/(\d+) (\w+)/g, (_, n, unit) => many(Number(n), real + unitNames[unit]));
}

/** kinds are the labels of the fault kinds. @type {Record<string, string>} */
export const kinds = {
  refuse: 'Return an error', 'reset-before': 'Reset the connection', 'lose-reply': 'Drop the response', truncate: 'Truncate the response',
  garble: 'Return a proxy error page', 'delay-reply': 'Delay the response', 'expire-credentials': 'Expire the credentials',
};

/** @typedef {import('./store.js').Fault} Fault */

/**
 * outageOf describes a fault that affects every request to a cloud, and returns nothing for other faults.
 * @param {Fault} f
 * @returns {{state: string, effect: string, verb: string, tail: string, result: string} | undefined}
 */
export function outageOf(f) {
  if (f.path || f.method || f.operation || f.later || f.times >= 0) return undefined;
  if (f.kind === 'delay-reply') return { state: 'slow', effect: 'Responses are delayed', verb: 'made', tail: 'slow', result: 'Slow' };
  if (f.kind === 'refuse' && f.status === 503) return { state: 'down', effect: 'Requests fail with 503', verb: 'took', tail: 'down', result: 'Outage' };
  if (f.kind === 'refuse' && f.status === 429) return { state: 'throttled', effect: 'Requests fail with 429', verb: 'throttled', tail: '', result: 'Throttled' };
  return undefined;
}

/** faultName returns the title of a fault, with the status and code of its error. @param {Fault} f */
export function faultName(f) {
  const outage = outageOf(f);
  if (outage) return `${clouds[f.cloud || ''] || 'Every cloud'} is ${outage.state}`;
  if (f.kind !== 'refuse') return kinds[f.kind] || f.kind;
  return (f.later ? 'Fail the operation' : `Return error ${f.status}`) + (f.code ? ` (${f.code})` : '');
}

/** failureName returns the title of a pending failure, whose ID starts with what will fail. @param {string} id */
export const failureName = (id) => `The next ${id.split('-')[0]} will fail`;

/** faultScope describes the requests that a fault will still affect. @param {Fault} f */
export function faultScope({ times, fired = 0, skip = 0, met = 0, cloud, method, path, operation }) {
  const calls = times < 0 ? 'every request' : times - fired === 1 ? 'the next request' : `the next ${times - fired} requests`;
  const route = method || path ? `: ${method || 'any'} ${path || ''}`.trimEnd() : '';
  return `${calls}${cloud ? ` to ${clouds[cloud]}` : ''}${route}${operation ? ` (${operation} only)` : ''}${skip > met ? `, after skipping ${skip - met}` : ''}`;
}

/**
 * faultOf returns the fault that an entry is about. The journal has only the faults of the control API,
 * and the list of faults has only those that were not removed.
 * @param {import('./store.js').Entry} e
 * @returns {Fault | undefined}
 */
export function faultOf(e) {
  if (!e.FaultID) return undefined;
  if (injectedIn !== store.entries) {
    injectedIn = store.entries;
    injected = new Map(injectedIn.filter((c) => c.Command === 'InjectFault').map((c) => [c.FaultID, JSON.parse(c.Arguments || '{}')]));
  }
  return injected.get(e.FaultID) || store.faults.faults.find((f) => f.id === e.FaultID);
}
let injectedIn = /** @type {import('./store.js').Entry[]} */ ([]), injected = /** @type {Map<string | undefined, Fault>} */ (new Map());

/** settingNames are the titles of the faults that are settings or states, by ID. @type {Record<string, string>} */
export const settingNames = { readLag: 'Reads are stale', endpointLimit: 'Virtual network is full', clusterPaused: 'The cluster is paused' };

/** wasOnlyDelayed reports whether a request met a delay that did not change its result. @param {import('./store.js').Entry} e */
export const wasOnlyDelayed = (e) => e.Fault === 'delay-reply' && !e.GaveUp;

/** faultsMet returns the faults that a request met. @param {import('./store.js').Entry} e @returns {{id: string, name: string}[]} */
export function faultsMet(e) {
  const fault = faultOf(e), met = [];
  if (e.Fault) met.push({ id: e.FaultID || '', name: fault ? faultName(fault) : kinds[e.Fault] });
  if (e.FailureID) met.push({ id: e.FailureID, name: settingNames[e.FailureID] || failureName(e.FailureID) });
  if (e.Behind > 0) met.push({ id: 'readLag', name: settingNames.readLag });
  return met;
}

/**
 * faultDeed describes the injection of a fault as a verb, subject, tail and result.
 * @param {Fault & {for?: string}} f
 * @returns {[string, string, string, string]}
 */
function faultDeed(f) {
  const outage = outageOf(f), duration = f.for || f.times < 0 ? forPeople(f.for) : '';
  if (outage) return [outage.verb, clouds[f.cloud || ''] || 'both clouds', `${outage.tail} ${duration}`.trim(), outage.result];
  return ['injected a fault:', faultName(f), `for ${faultScope(f)}${duration && ', ' + duration}`, 'Fault'];
}

/** forCluster returns "for" and the name of an endpoint's cluster. @param {string} id */
const forCluster = (id) => {
  const name = find(id)?.cluster?.displayName;
  return name ? `for ${name}` : '';
};

/**
 * sentences describe each command as a verb, subject, tail and result.
 * @type {Record<string, (a: any, fault?: Fault) => [string, string, string?, string?]>}
 */
const sentences = {
  RejectConnection: (a) => ['rejected', nameOf(a.endpointId), forCluster(a.endpointId)],
  DisconnectConnection: (a) => ['disconnected', nameOf(a.endpointId), forCluster(a.endpointId)],
  InjectFault: faultDeed,
  RemoveFault: (_, fault) => fault ? ['stopped a fault:', faultName(fault)] : ['stopped a fault', ''],
  RemoveFailure: (a) => ['stopped a fault:', failureName(a.id)],
  ClearFaults: () => ['removed all faults', ''],
  FailNextOperation: (a) => ['set the next operation on', nameOf(a.resourceId), 'to fail', 'Fault'],
  FailNextAcceptance: (a) => ['set the next acceptance on', clusterName(a.clusterId), 'to fail', 'Fault'],
  LimitPrivateEndpoints: (a) => a.full ? ['filled all virtual networks', '', forPeople(a.for), 'Full'] : [a.most > 0 ? `limited virtual networks to ${many(a.most, 'endpoint')}` : 'removed the endpoint limit', ''],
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
  const [verb, subject, tail = '', result = 'Done'] = sentences[name]?.(args, faultOf(e)) || [`ran ${name}`, ''];
  const id = args.endpointId || args.resourceId || '';
  return { seed: e.Caller === 'back door' && /^Add/.test(name), verb, subject: subject || nameOf(id), tail, result, key: id.toLowerCase(), bad: ['Outage', 'Throttled', 'Slow', 'Fault', 'Full', 'Stale'].includes(result) };
}
