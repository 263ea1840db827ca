// The UI's copy of the simulator state, kept current by the event stream.
import { useState, useEffect } from '../preact-htm.js';
import { call, command, messageOf, Refusal, Silence } from './api.js';

/**
 * @typedef {{now: string, speed: number, paused?: boolean, next?: string}} Clock
 * @typedef {{world: number, version: number, entries: number, dropped: number, clock: Clock, pace: number, instant?: boolean}} Status
 * @typedef {{id: string, serviceId: string, serviceState: string, serviceDnsName: string}} NodeGroup
 * @typedef {{id: string, displayName: string, regionId: string, state: string, nodeGroups: NodeGroup[]}} Cluster
 * @typedef {{id: string, location: string, provisioningState: string, privateIpAddress: string, target: string, connectionStatus: string, subnetId: string}} PrivateEndpoint
 * @typedef {{id: string, clusterId: string, nodeGroupId: string, endpointId: string, privateIpAddress: string, state: string, message: string, host: string}} Connection
 * @typedef {{subnetIds: string[], privateEndpoints: PrivateEndpoint[], privateLinkServices: {id: string, alias: string}[], clusters: Cluster[], connections: Connection[]}} Snapshot
 * @typedef {{Number: number, Time: string, Cloud: string, Method: string, Path: string, Query: string, Status: number, Fault: string, Behind: number,
 *   Resource: string, From: string, To: string, Caller?: string, Command?: string, Arguments?: string, Cause?: number, FaultID?: string, FailureID?: string,
 *   ValidateOnly?: boolean, Waiting?: boolean, GaveUp?: boolean, Replayed?: boolean}} Entry
 * @typedef {{id: string, kind: string, method?: string, operation?: string, path?: string, status?: number, code?: string, cloud?: string, delay?: string, retryAfter?: string, times: number, skip?: number,
 *   later?: boolean, met: number, fired: number, callers?: string[], since?: string, until?: string, over?: boolean}} Fault
 * @typedef {{id: string, command: string, target: string, message: string}} Failure
 * @typedef {{until?: string, azure?: string, operations?: string, tidbCloud?: string, most?: number, full?: boolean}} Hindrance
 * @typedef {{faults: Fault[], failures: Failure[], settings?: {readLag?: Hindrance, endpointLimit?: Hindrance}}} Faults
 * @typedef {{text: string, tone: 'good' | 'busy' | 'bad', outage: boolean}} Message
 * @typedef {{works: boolean, reason?: string}} Judgment
 * @typedef {'delete' | 're-create' | 'repair' | 'accept'} Action
 * @typedef {{body: any, zoneGroups: {path: string, body: unknown}[]}} Definition
 * @typedef {{created?: string, connection: string, here?: Connection}} Seen
 * In store.tasks, a Task with an error is a re-creation that has stopped. It keeps the endpoint's definition for a retry.
 * original is the endpoint as the user saw it before the first attempt, and replacement is the creation time of the new endpoint.
 * accepted reports whether the task only waits for TiDB Cloud to activate the endpoint.
 * @typedef {{id: string, key: string, action: Action, target: string, subnetId: string, original: Seen, replacement?: string, definition?: Definition, accepted?: boolean, error?: string}} Task
 */

export const store = {
  status: /** @type {Status | null} */ (null),
  heard: 0, // when the status arrived, as performance.now()
  live: false, // the event stream is open
  connections: 0, // how often the stream has opened
  lost: 0, // when the stream was lost, as performance.now()
  lostAt: 0, // when the stream was lost, as Date.now()
  replacing: false, // this tab has asked for another state, which the event stream has not reported yet
  wasReset: false, // a reset or a load replaced the previous state, not a restart of the server
  snapshot: /** @type {Snapshot | null} */ (null),
  verdicts: /** @type {Record<string, Judgment | undefined>} */ ({}), // by lower-case endpoint ID
  times: /** @type {Map<string, {createdAt: string, dueAt?: string, tags?: Record<string, string>, description?: string}>} */ (new Map()), // by lower-case endpoint ID
  entries: /** @type {Entry[]} */ ([]),
  faults: /** @type {Faults} */ ({ faults: [], failures: [] }),
  routes: /** @type {string[]} */ ([]),
  owners: /** @type {Map<string, string>} */ (new Map()), // endpoint ID by TiDB Cloud's connection ID
  picked: /** @type {Map<string, import('./rows.js').Row>} */ (new Map()), // the selected endpoints as they were when selected, by key
  tasks: /** @type {Map<string, Task>} */ (new Map()), // what the jobs of this tab are doing, by the key of the row
  file: /** @type {File | null} */ (null), // the state file that waits for confirmation
  message: /** @type {Message | null} */ (null),
  oldVariables: /** @type {string[] | null} */ (null), // from before this tab's loads and resets, until the user copies the variables or dismisses the warning
};

/** @type {Set<() => void>} */
const listeners = new Set();
export function changed() { for (const f of listeners) f(); }

/** follow calls f after each change and returns a function that unsubscribes. @param {() => void} f */
export function follow(f) {
  listeners.add(f);
  return () => { listeners.delete(f); };
}

/** useStore renders a component again whenever something has changed. */
export function useStore() {
  const [, set] = useState(0);
  useEffect(() => {
    const f = () => set((/** @type {number} */ n) => n + 1);
    f(); // for what changed before the effect
    return follow(f);
  }, []);
  return store;
}

/** @type {Map<string, Task>} */
let runningTasks = new Map();

/**
 * showTasks shows the unfinished jobs, and those earlier ones that have finished. A job that was
 * canceled or discarded has no result to wait for.
 * @param {Map<string, Task>} earlier
 */
function showTasks(earlier) {
  store.tasks = new Map([...[...earlier].filter(([, task]) => !task.error), ...runningTasks]);
}

/**
 * setTasks reports the unfinished jobs. A finished job stays in store.tasks until a snapshot shows its
 * result, so that the UI does not offer the same action again.
 * @param {Task[]} tasks
 */
export function setTasks(tasks) {
  const added = tasks.some((task) => runningTasks.get(task.key) !== task);
  if (!added && tasks.length === runningTasks.size) return;
  runningTasks = new Map(tasks.map((task) => [task.key, task]));
  void refresh();
  const dropped = [...store.tasks.values()].some((task) => task.error && !runningTasks.has(task.key));
  if (!added && !dropped) return;
  showTasks(store.tasks);
  changed();
}

let fading = 0;

/**
 * say shows a message in the bottom bar for 6 seconds. An error stays as long as the simulator state,
 * or, if it reports an outage, until the event stream opens again.
 * @param {string} text
 * @param {Message['tone']} [tone]
 */
export function say(text, tone = 'good', outage = false) {
  clearTimeout(fading);
  store.message = text ? { text, tone, outage } : null;
  if (text && tone !== 'bad') fading = setTimeout(() => say(''), 6000);
  changed();
}

/** retract removes a message if the bottom bar still shows it. @param {string} text */
export function retract(text) {
  if (store.message?.text === text) say('');
}

/** now returns the simulated time in milliseconds, extrapolated from the last status. */
export function now() {
  const c = store.status?.clock;
  if (!c) return 0;
  return Date.parse(c.now) + ((store.live ? performance.now() : store.lost) - store.heard) * c.speed;
}

/** readsAreStale reports whether a read can show an earlier state. */
export const readsAreStale = () => Boolean(store.faults.settings?.readLag);

/** persons converts real milliseconds to simulated milliseconds. @param {number} ms */
export const persons = (ms) => Math.round(ms * (store.status?.pace || 1));

/** @type {EventSource | null} */
let stream = null;

/**
 * listen subscribes to the event stream, which the browser reconnects automatically. A hidden tab
 * without jobs unsubscribes, because browsers allow only a few connections per server.
 */
export function listen() {
  document.onvisibilitychange = listen;
  if (document.hidden && !runningTasks.size) {
    stream?.close();
    stream = null;
    return;
  }
  if (stream && stream.readyState !== EventSource.CLOSED) return;
  const opened = stream = new EventSource('/_sim/events');
  opened.onmessage = (m) => {
    const last = store.status;
    store.status = /** @type {Status} */ (JSON.parse(m.data));
    store.heard = performance.now();
    const another = last?.world !== store.status.world;
    if (!store.live) {
      store.connections++;
      if (store.message?.outage) store.message = null;
    }
    if (another) {
      if (store.message?.tone === 'bad') store.message = null;
      store.replacing = false;
      store.wasReset = store.live; // a restart ends the stream
      store.entries = [];
      store.owners.clear();
      store.picked.clear();
    }
    store.live = true;
    if (another || last?.version !== store.status.version) refresh();
    changed();
  };
  opened.onerror = () => {
    if (store.live || !store.lost) {
      store.lost = performance.now();
      store.lostAt = Date.now();
    }
    store.live = false;
    changed();
    if (opened.readyState === EventSource.CLOSED) refused();
  };
}

/** refused shows why the event stream could not be opened, and retries. The server limits the number of streams. */
async function refused() {
  const controller = new AbortController();
  try {
    const response = await fetch('/_sim/events', { signal: controller.signal });
    if (!response.ok) say((await response.json()).error.message, 'bad', true);
  } catch { /* reported by the next attempt */ } finally {
    controller.abort();
  }
  setTimeout(listen, 3000);
}

let loading = false, more = false;
/** @type {(() => void)[]} */
const rereading = [];

/** reread waits until the store shows every change that was made before the call, or until that read has failed. @returns {Promise<void>} */
export const reread = () => new Promise((done) => {
  rereading.push(done);
  void refresh();
});

/** refresh reloads the state. Only one reload runs at a time, and it repeats if the state changed meanwhile. */
async function refresh() {
  if (loading) { more = true; return; }
  loading = true;
  do {
    more = false;
    const waiting = rereading.splice(0);
    try {
      await readAll();
      changed();
    } catch (e) {
      if (!(e instanceof Silence)) say(messageOf(e), 'bad'); // the bottom bar already reports a lost connection
    }
    for (const done of waiting) done();
    await new Promise((done) => { setTimeout(done, 200); });
  } while (more);
  loading = false;
}

/** settledUpTo returns the number up to which the stored entries are final. An entry changes when its client stops waiting. */
function settledUpTo() {
  const waiting = store.entries.find((e) => e.Waiting);
  return waiting ? waiting.Number - 1 : store.entries.at(-1)?.Number || 0;
}

/** newEntries reads the journal entries that the event stream has announced. @returns {Promise<Entry[]>} */
async function newEntries() {
  const after = settledUpTo();
  if ((store.status?.entries || 0) <= after) return [];
  try {
    return (await call('GET', 'journal?after=' + after)).entries;
  } catch (e) {
    if (e instanceof Refusal && e.status === 400) return []; // a reset has just shortened the journal, and its event follows
    throw e;
  }
}

async function readAll() {
  const world = store.status?.world, tasks = runningTasks;
  const [{ snapshot, verdicts }, faults, entries, times, routes] = await Promise.all([
    call('GET', 'verdicts'), call('GET', 'faults'), newEntries(), command('EndpointTimes'), call('GET', 'routes'),
  ]);
  if (world !== store.status?.world) { more = true; return; } // the state was replaced meanwhile
  store.snapshot = snapshot;
  showTasks(tasks);
  store.verdicts = verdicts;
  store.faults = faults;
  store.routes = routes.routes;
  store.times = new Map(Object.entries(times.privateEndpoints).map(([id, t]) => [id.toLowerCase(), t]));
  for (const c of snapshot.connections) store.owners.set(c.id, c.endpointId);
  keep(entries);
  if (document.hidden) listen();
}

/** keep makes the stored entries equal to the server's journal, from which exports are made. @param {Entry[]} fresh */
function keep(fresh) {
  const dropped = store.status?.dropped || 0, firstFresh = fresh[0]?.Number ?? Infinity;
  store.entries = store.entries.filter((e) => e.Number > dropped && e.Number < firstFresh).concat(fresh);
}
