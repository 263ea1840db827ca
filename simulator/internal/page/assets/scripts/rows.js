// The endpoint rows: one for each endpoint in either cloud, with its combined state.
import { store } from './store.js';

/**
 * @typedef {import('./store.js').Cluster} Cluster
 * @typedef {import('./store.js').NodeGroup} NodeGroup
 * @typedef {'bad' | 'wait' | 'busy' | 'good'} Tone
 * @typedef {{id: string, key: string, ref: string, name: string, label: string, word: string, tone: Tone, why: string, due: number, created?: string,
 *   net: string, subnetId: string, location: string, address: string, target: string, provisioning: string, connection: string,
 *   here?: import('./store.js').Connection, cluster?: Cluster, group?: NodeGroup, owner: string, description: string, task?: import('./store.js').Task, flawed: boolean}} Row
 * key is the lower-case resource ID, with a suffix for a stray registration. label is the name, with
 * what tells it apart if the name is ambiguous. flawed reports whether the endpoint is broken, even during a job.
 * owner is the library's Spec.Owner, and description is what the service's owner wrote about the connection.
 */

/** tones are the groups of states, most urgent first. @type {Record<Tone, string>} */
export const tones = { bad: 'Broken', wait: 'Not accepted', busy: 'In progress', good: 'Working' };
/** actionLabels name what a job is doing. @type {Record<import('./store.js').Action, string>} */
export const actionLabels = { delete: 'Deleting', 're-create': 'Re-creating', repair: 'Repairing', accept: 'Accepting' };
const order = Object.keys(tones);

/** @param {string | undefined} id */
export const nameOf = (id = '') => id.slice(id.lastIndexOf('/') + 1);
/** @param {string} subnetId */
export const networkOf = (subnetId) => subnetId.split(/\/subnets\//i)[0];
/** netOf formats a subnet ID as VNET/SUBNET. @param {string} subnetId */
export const netOf = (subnetId) => subnetId && `${nameOf(networkOf(subnetId))}/${nameOf(subnetId)}`;
/** many returns a count with a singular or plural noun. @param {number} n @param {string} one @param {string} [more] */
export const many = (n, one, more = one + 's') => `${n} ${n === 1 ? one : more}`;
/** @param {Cluster} c */
export const regionOf = (c) => c.regionId.replace(/^azure-/, '');
/** isInAzure reports whether a cluster can ever accept Azure endpoints. @param {Cluster} c */
export const isInAzure = (c) => c.regionId.startsWith('azure-');

/** @type {import('./store.js').Snapshot | null} */
let shown = null;
/** @type {typeof store.tasks | null} */
let shownTasks = null;
/** @type {Row[]} */
let rows = [];
/** @type {Map<string, Row>} */
let byName = new Map(); // and by key
/** @type {Map<string, unknown[]>} */
let byNetwork = new Map(); // the private endpoints, by lower-case network ID

/** endpoints returns the rows, most urgent first. */
export function endpoints() {
  const s = store.snapshot;
  if (!s || s === shown && store.tasks === shownTasks) return rows;
  shown = s;
  shownTasks = store.tasks;
  /** @type {Map<string, {cluster: Cluster, group: NodeGroup}>} */
  const owners = new Map();
  for (const cluster of s.clusters) {
    for (const group of cluster.nodeGroups) {
      owners.set(group.id, { cluster, group });
      if (group.serviceId) owners.set(group.serviceId.toLowerCase(), { cluster, group });
    }
  }
  for (const p of s.privateLinkServices) {
    const owner = owners.get(p.id.toLowerCase());
    if (owner) owners.set(p.alias.toLowerCase(), owner);
  }
  /** @type {(listed: import('./store.js').Connection[], home?: string) => Row[]} */
  const strays = (listed, home) => listed.filter((c) => c.nodeGroupId !== home)
    .map((c) => rowOf({ id: c.endpointId }, c, owners.get(c.nodeGroupId), `${c.endpointId.toLowerCase()}@${c.nodeGroupId}`));
  const registered = Map.groupBy(s.connections, (c) => c.endpointId.toLowerCase());
  const all = s.privateEndpoints.flatMap((e) => {
    const key = e.id.toLowerCase(), owner = owners.get(e.target.toLowerCase()), listed = registered.get(key) || [];
    const here = listed.findLast((c) => !owner || c.nodeGroupId === owner.group.id), home = owner || owners.get(here?.nodeGroupId || '');
    registered.delete(key);
    return [rowOf(e, here, home), ...strays(listed, home?.group.id)];
  });
  for (const listed of registered.values()) all.push(rowOf({ id: listed[0].endpointId }, listed[0], owners.get(listed[0].nodeGroupId)), ...strays(listed, listed[0].nodeGroupId));
  // An endpoint that is being re-created keeps its row while neither cloud has it.
  const listed = new Set(all.map((r) => r.key));
  for (const [key, task] of store.tasks) if (task.action === 're-create' && !listed.has(key)) all.push(rowOf(task, undefined, owners.get(task.target.toLowerCase())));
  const previous = byName;
  byName = new Map(all.map((r) => [r.key, r]));
  for (const [name, namesakes] of Map.groupBy(all, (r) => r.name)) {
    if (namesakes.length > 1) distinguish(namesakes, traits, []);
    // An open panel keeps its endpoint when a namesake appears.
    byName.set(name, namesakes.find((r) => r.key === previous.get(name)?.key) || namesakes.find((r) => r.task) || namesakes[0]);
  }
  byNetwork = Map.groupBy(s.privateEndpoints, (e) => networkOf(e.subnetId).toLowerCase());
  rows = all.sort((a, b) => order.indexOf(a.tone) - order.indexOf(b.tone) || a.name.localeCompare(b.name));
  return rows;
}

/** isStray reports whether a row is a registration at another node group than its endpoint's. @param {{id: string, key: string}} r */
export const isStray = (r) => r.key !== r.id.toLowerCase();

/** traits tell namesakes apart, the most familiar first. Together they identify a row. @type {((r: Row) => string)[]} */
const traits = [
  (r) => r.id.split('/')[4],
  (r) => r.cluster?.displayName || 'no cluster',
  (r) => `subscription ${r.id.split('/')[2]}`,
  (r) => `node group ${r.group?.id}`,
];

/**
 * distinguish gives rows that share a name a unique reference, and a label with the traits in which they differ.
 * @param {Row[]} namesakes
 * @param {typeof traits} untried
 * @param {string[]} found
 */
function distinguish(namesakes, [trait, ...untried], found) {
  if (namesakes.length > 1 && trait) {
    const groups = Map.groupBy(namesakes, (r) => trait(r).toLowerCase());
    for (const alike of groups.values()) distinguish(alike, untried, groups.size > 1 ? [...found, trait(alike[0])] : found);
    return;
  }
  for (const r of namesakes) {
    r.ref = isStray(r) ? r.key : r.id;
    r.label = `${r.name} (${found.join(', ')})`;
  }
}

/** ownerIn returns the owner that an endpoint's tags record, or "". @param {Record<string, string>} [tags] */
function ownerIn(tags) {
  const tag = Object.entries(tags || {}).find(([name]) => name.toLowerCase() === 'tidbprivatelink-fleet')?.[1] || '';
  return !tag || tag.includes('/') ? tag : `fleetfile/${tag}`; // a fleet file stores only its name
}

/** find returns the row for a name or resource ID. @param {string | undefined} ref */
export function find(ref) {
  if (!ref) return undefined;
  endpoints();
  return byName.get(ref) || byName.get(ref.toLowerCase());
}

/**
 * @param {Partial<import('./store.js').PrivateEndpoint> & {id: string}} e
 * @param {import('./store.js').Connection | undefined} here
 * @param {{cluster: Cluster, group: NodeGroup} | undefined} home
 * @param {string} [key]
 * @returns {Row}
 */
function rowOf(e, here, home, key = e.id.toLowerCase()) {
  const times = store.times.get(key), task = store.tasks.get(key), name = nameOf(e.id);
  const tags = times ? times.tags : task?.definition?.body.tags; // a re-creation has them while Azure does not
  const r = {
    id: e.id, key, ref: name, name, label: name, subnetId: e.subnetId || '', net: netOf(e.subnetId || ''), location: e.location || '', target: e.target || '',
    address: e.privateIpAddress || here?.privateIpAddress || '', provisioning: e.provisioningState || '', connection: e.connectionStatus || '',
    here, ...home, owner: ownerIn(tags), description: times?.description || '', created: times?.createdAt, due: times?.dueAt ? Date.parse(times.dueAt) : 0,
  };
  const state = stateOf(r, store.verdicts[key]), flawed = isBroken({ word: state[0], tone: state[1] });
  const [word, tone, why] = task ? stateDuring(task, state) : state;
  const neverReady = tone === 'bad' || word === 'Pending' && isPaused(r.cluster); // by waiting alone
  return { ...r, word, tone, why, task, flawed, due: neverReady ? 0 : r.due };
}

/**
 * stateDuring returns the state of an endpoint that has a job. Between two steps, the endpoint only
 * seems to need attention. A job's requests can fail, so only the clouds decide whether it works or is being deleted.
 * @param {import('./store.js').Task} task
 * @param {[string, Tone, string]} state
 * @returns {[string, Tone, string]}
 */
function stateDuring(task, state) {
  if (task.error) return state[1] === 'good' ? state : ['Unfinished', 'bad', 'the re-creation stopped'];
  if (state[1] === 'good') return [state[0], 'good', task.accepted ? '' : `this tab is trying to ${task.action} it`];
  return state[1] === 'busy' ? state : [task.action === 'delete' ? 'To be deleted' : actionLabels[task.action], 'busy', ''];
}

/** isPaused reports whether a cluster is pausing, paused or resuming. @param {Cluster | undefined} cluster */
export const isPaused = (cluster) => ['PAUSING', 'PAUSED', 'RESUMING'].includes(cluster?.state || '');

/** isCutOff reports whether an endpoint is intact, and only its cluster or network keeps clients out. @param {{word: string}} r */
export const isCutOff = (r) => ['Cluster paused', 'Unreachable'].includes(r.word);

/** isBroken reports whether the endpoint itself is broken, not only its cluster or network. @param {{word: string, tone: Tone}} r */
export const isBroken = (r) => r.tone === 'bad' && !isCutOff(r) && r.word !== 'Unfinished';

/**
 * isSameAcceptance reports whether a registration was already being activated when the user saw it.
 * Its approval in Azure and its activation then follow without another client's action.
 * @param {import('./store.js').Seen} seen
 * @param {import('./store.js').Connection | undefined} here
 */
export const isSameAcceptance = (seen, here) => seen.here?.state === 'PENDING' && seen.here.id === here?.id;

/** obstacleOf returns why an endpoint could not be connected to its target now, or "". @param {Row} r */
export function obstacleOf({ cluster, group, target, location }) {
  if (!cluster || !group) {
    const exists = store.snapshot?.privateLinkServices.some((p) => [p.id, p.alias].some((name) => name.toLowerCase() === target.toLowerCase()));
    return /privateLinkService/i.test(target) && !exists ? 'Its cluster or service was deleted.' : '';
  }
  if (cluster.state !== 'ACTIVE') return `Its cluster is ${cluster.state.toLowerCase()}.`;
  if (group.serviceState !== 'ACTIVE') return 'Its cluster’s endpoint service is not active.';
  return location && location !== regionOf(cluster) ? `It is not in the cluster’s region (${regionOf(cluster)}).` : '';
}

/** renewalObstacleOf is like obstacleOf for an endpoint that is deleted first, and then needs room in its network. @param {Row} r */
export function renewalObstacleOf(r) {
  const { full, most } = store.faults.settings?.endpointLimit || {}, present = byNetwork.get(networkOf(r.subnetId).toLowerCase())?.length || 0;
  return obstacleOf(r) || (full || most && present > most ? 'Its virtual network is full.' : '');
}

/** hasStaticAddress reports whether a private endpoint asks for an IP address. @param {any} endpoint in Azure's format */
export const hasStaticAddress = (endpoint) => Boolean(endpoint?.properties?.ipConfigurations?.some((/** @type {any} */ c) => c.properties.privateIPAddress));

/**
 * vacancyIn returns a re-creation whose static IP address is free in a subnet, preferring one that has
 * stopped. Azure could give that address to the next endpoint that does not ask for one.
 * @param {string} subnetId
 * @param {import('./store.js').Snapshot | null} [snapshot]
 */
export function vacancyIn(subnetId, snapshot = store.snapshot) {
  const statics = [...store.tasks.values()].filter((task) => hasStaticAddress(task.definition?.body) && task.subnetId.toLowerCase() === subnetId.toLowerCase());
  if (!statics.length) return undefined;
  const present = new Set(snapshot?.privateEndpoints.filter((e) => e.provisioningState !== 'Deleting').map((e) => e.id.toLowerCase()));
  const vacant = statics.filter((task) => !present.has(task.key));
  return vacant.find((task) => task.error) || vacant[0];
}

/** addressAtRisk explains why no other endpoint may be created during a vacancy. @param {import('./store.js').Task} vacancy */
export const addressAtRisk = (vacancy) => `A new endpoint could take the static IP address of ${nameOf(vacancy.id)}, whose re-creation has not finished.`;

/** repairable reports whether a broken endpoint can be kept, because its connection can still be approved. @param {Row} r */
export const repairable = (r) => isBroken(r) && r.connection === 'Pending' && Boolean(r.group) && !obstacleOf(r);

/** renewable reports whether an endpoint can be deleted and re-created. @param {Row} r */
export const renewable = (r) => Boolean(r.provisioning) && !renewalObstacleOf(r);

/** clusterName returns a cluster's display name, or its ID if there is no such cluster now. @param {string | undefined} id */
export function clusterName(id = '') {
  if (named !== store.snapshot) {
    named = store.snapshot;
    clusterNames = new Map(named?.clusters.map((c) => [c.id, c.displayName]));
  }
  return clusterNames.get(id) || (id ? `cluster ${id}` : 'a cluster');
}
let named = /** @type {import('./store.js').Snapshot | null} */ (null), clusterNames = /** @type {Map<string, string>} */ (new Map());

/** others is the heading for endpoints that do not point to a cluster. */
export const others = 'Other services';

const byOwner = 'by the cluster owner';

/**
 * stateOf returns an endpoint's state, its group, and the reason. The server's verdict decides
 * whether the endpoint works. The other cases only name the state of an endpoint that does not.
 * @param {Omit<Row, 'word' | 'tone' | 'why' | 'flawed'>} r
 * @param {import('./store.js').Judgment | undefined} verdict
 * @returns {[string, Tone, string]}
 */
function stateOf({ provisioning, connection, here, address, cluster, group }, verdict) {
  const status = here?.state;
  if (!provisioning) return status === 'DELETING' ? ['Deleting', 'busy', 'in TiDB Cloud'] : ['Deleted in Azure', 'bad', 'still registered in TiDB Cloud'];
  if (provisioning === 'Deleting') return ['Deleting', 'busy', ''];
  const lastFailed = provisioning === 'Failed' ? 'the last Azure operation failed' : '';
  if (verdict?.works) return ['Active', 'good', lastFailed];
  if (lastFailed && status !== 'ACTIVE') return ['Failed', 'bad', lastFailed];
  if (provisioning === 'Updating' && !here && connection !== 'Approved') return ['Creating', 'busy', ''];
  if (status === 'DELETING') return ['Deleting', 'busy', 'in TiDB Cloud'];
  if (status === 'FAILED') return ['Failed', 'bad', here?.message || 'TiDB Cloud could not accept it'];
  if (['Rejected', 'Disconnected', 'Removed'].includes(connection)) return [connection, 'bad', cluster ? byOwner : 'by the service owner'];
  if (!group) return connection === 'Approved' ? ['Approved', 'good', ''] : ['Pending', 'busy', 'waiting for approval'];
  if (status === 'PENDING') return ['Pending', 'busy', isPaused(cluster) ? 'its cluster is paused' : ''];
  if (status === 'DISCOVERED') return ['Discovered', 'wait', 'waiting to be accepted'];
  if (status !== 'ACTIVE') return ['Pending', 'busy', 'waiting to be discovered'];
  if (connection !== 'Approved') return ['Replaced', 'bad', 're-created after it was accepted'];
  if (here?.privateIpAddress !== address) return ['Wrong address', 'bad', `expected ${here?.privateIpAddress || 'no IP address'}`];
  if (isPaused(cluster)) return ['Cluster paused', 'bad', 'not accepting connections'];
  return ['Unreachable', 'bad', verdict?.reason || ''];
}

/**
 * revisionOf returns a text that changes whenever the endpoint, its registration or its cluster
 * changes state, but not when a job begins or ends. Results that were read for another revision are outdated.
 * @param {Row} r
 */
export const revisionOf = (r) => JSON.stringify([
  store.status?.world, r.created, stateOf(r, store.verdicts[r.key]), r.provisioning, r.connection, r.subnetId, r.address, r.target, r.here, r.cluster?.state, r.group?.serviceState,
]);

/** count returns how many rows have a tone. @param {Row[]} list @param {string} tone */
export const count = (list, tone) => list.filter((r) => r.tone === tone).length;

/** matches reports whether a text contains every word of a filter. @param {string} text @param {string} filter */
export const matches = (text, filter) => filter.toLowerCase().split(/\s+/).every((w) => text.includes(w));

/** shortHostOf returns the first label of an endpoint's host name, or "". @param {Row} r */
export const shortHostOf = (r) => r.here?.host.split('.')[0] || '';

/**
 * identifies reports whether a word is an ID of a row. IDs and host names consist of shared words and
 * random letters, so a word does not match in their middle.
 * @param {string} word
 * @param {Row} r
 */
const identifies = (word, r) => word === r.cluster?.id || r.here?.host.startsWith(word) || shortHostOf(r).endsWith(`-${word}`)
  || word.startsWith('/subscriptions/') && r.key.startsWith(word);

/**
 * classifies reports whether a word is a row's owner, a part of the owner between slashes, or a word of
 * its group of states. The row shows neither, so team/pay must not match team/payroll.
 * @param {string} word
 * @param {Row} r
 */
function classifies(word, r) {
  const owner = r.owner.toLowerCase();
  return [owner, ...owner.split('/'), ...tones[r.tone].toLowerCase().split(' ')].includes(word) || word.endsWith('/') && owner.startsWith(word);
}

/**
 * shownBy reports whether the list's filter shows an endpoint. A word matches any part of the row's
 * text or of its cluster's heading.
 * @param {{only: string, text: string}} filter
 * @param {Row} r
 */
export function shownBy({ only, text }, r) {
  if (only && r.tone !== only) return false;
  const shows = text && [r.label, r.word, r.due ? '' : r.why, r.net, r.address, r.cluster?.displayName || others].join(' ').toLowerCase();
  const phrase = text.trim().toLowerCase(); // an owner can contain spaces
  return classifies(phrase, r) || phrase.split(/\s+/).every((word) => shows.includes(word) || identifies(word, r) || classifies(word, r));
}

/** namesOf lists the first four names. @param {{name: string, label?: string}[]} list */
export const namesOf = (list) => list.slice(0, 4).map((r) => r.label || r.name).join(', ') + (list.length > 4 ? ` and ${list.length - 4} more` : '');
