// Deleting, re-creating, repairing and accepting endpoints. These actions take several steps or wait for the rate
// limit, so each is a job that continues whenever the simulator state changes, also after a page reload.
import { registrations } from './actions.js';
import { azurePath, call, look, Refusal, send } from './api.js';
import { messageOf } from './components.js';
import { say, setTasks, store } from './store.js';
import { find, nameOf } from './rows.js';

/**
 * @typedef {import('./rows.js').Row} Row
 * @typedef {import('./store.js').Snapshot} Snapshot
 * @typedef {{body: unknown, zoneGroups: {path: string, body: unknown}[]}} Definition
 * Job contains the remaining steps for one endpoint. registration is the path of the registration
 * to delete, or "". registrations is the path at which to accept the new endpoint.
 * planned is the initial number of steps.
 * @typedef {import('./store.js').Task & {steps: string[], planned?: number, registration: string, registrations: string, definition?: Definition}} Job
 */

const jobsKey = 'privatelinksim-jobs', retryPause = 3000;

/** total and failed count the jobs since the list was last empty. @type {{world?: number, list: Job[], total: number, failed: number}} */
let queue = JSON.parse(sessionStorage.getItem(jobsKey) || '{"list":[],"total":0,"failed":0}');

/** jobs returns the unfinished jobs. Resetting or loading the simulator state cancels them. */
export const jobs = () => queue.world === store.status?.world ? queue.list : [];

/** @param {Job[]} list */
function saveJobs(list) {
  queue = { ...queue, world: store.status?.world, list: list.filter((job) => job.steps.length) };
  sessionStorage.setItem(jobsKey, JSON.stringify(queue));
  setTasks(startedJobs());
}

const startedJobs = () => jobs().filter((job) => !starting.has(job));

/** jobProgress counts the jobs. fraction also includes the completed steps of unfinished jobs. */
export function jobProgress() {
  const { total, failed } = queue, remaining = jobs().reduce((sum, job) => sum + (job.planned ? job.steps.length / job.planned : 1), 0);
  return { total, failed, finished: total - failed - jobs().length, fraction: total ? 1 - remaining / total : 0 };
}

/** @param {Job} job */
const otherJobs = (job) => jobs().filter((other) => other.id.toLowerCase() !== job.id.toLowerCase());

/**
 * act starts an action for each endpoint that has no job yet. For a single endpoint, it waits for the
 * first request and throws its error. All other errors are shown in the bottom bar.
 * @param {import('./store.js').Action} action
 * @param {Row[]} rows
 */
export async function act(action, rows) {
  const taken = new Set(jobs().map((job) => job.id.toLowerCase()));
  const added = rows.filter((r) => !taken.has(r.key)).map(({ id, target, subnetId }) => ({ id, action, target, subnetId, steps: ['Plan'], registration: '', registrations: '' }));
  if (!taken.size) queue.total = queue.failed = 0;
  queue.total += added.length;
  if (added.length === 1) await startJob(added[0]);
  else saveJobs([...jobs(), ...added]);
  void proceed();
}

/** planJob sets a job's steps from the current state of its endpoint. @param {Job} job */
async function planJob(job) {
  const r = find(job.id);
  if (!r) throw new Refusal('The endpoint no longer exists.');
  const group = r.cluster && r.group && { clusterId: r.cluster.id, nodeGroupId: r.group.id };
  const steps = job.action === 'accept' ? ['Accept'] : job.action === 'repair' ? repairSteps(r) : await deletionSteps(r, group);
  if (steps.includes('CreateEndpoint')) job.definition = await definitionOf(r.id);
  if (job.action === 're-create') {
    job.definition = await definitionOf(r.id);
    steps.push('CreateEndpoint', 'WaitForCreation', ...job.definition.zoneGroups.map(() => 'CreateZoneGroup'));
    if (group) steps.push('WaitForDiscovery', 'Accept');
  }
  Object.assign(job, { steps, planned: steps.length, registration: r.here ? `${registrations(r.here)}/${r.here.id}` : '', registrations: group ? registrations(group) : '' });
}

/** repairSteps repeat a failed creation and replace an old registration. They keep the private endpoint. @param {Row} r */
const repairSteps = (r) => [
  ...r.provisioning === 'Failed' ? ['CreateEndpoint', 'WaitForCreation'] : [],
  ...r.here?.state === 'ACTIVE' || r.here?.state === 'FAILED' ? ['Unregister', 'WaitForUnregistration'] : [],
  'WaitForDiscovery', 'Accept',
];

/**
 * deletionSteps returns the steps of the library's plan. Without the library or a cluster, Azure
 * comes first, because nothing has changed if Azure denies that.
 * @param {Row} r
 * @param {{clusterId: string, nodeGroupId: string} | undefined} group
 * @returns {Promise<string[]>}
 */
async function deletionSteps(r, group) {
  if (group && store.routes.includes('POST /_sim/plan-disconnect')) return (await call('POST', 'plan-disconnect', { ...group, endpointId: r.id })).actions;
  return [...r.provisioning ? ['DeleteEndpoint', 'WaitForEndpoint'] : [], ...r.here && r.here.state !== 'DISCOVERED' ? ['Unregister', 'WaitForUnregistration'] : []];
}

/**
 * definitionOf returns the requests that create an endpoint as it is now.
 * @param {string} id
 * @returns {Promise<Definition>}
 */
async function definitionOf(id) {
  const [old, zoneGroups] = await Promise.all([look(azurePath(id)), look(azurePath(`${id}/privateDnsZoneGroups`))]);
  if (!old?.properties) throw new Refusal(`Cannot read ${nameOf(id)} in Azure. ${old?.error?.message || ''}`);
  /** @type {(list: {name: string, properties: Record<string, unknown>}[] | undefined, ...fields: string[]) => unknown[]} */
  const only = (list = [], ...fields) => list.map(({ name, properties }) => ({ name, properties: Object.fromEntries(fields.map((f) => [f, properties[f]])) }));
  const p = old.properties, connectionFields = ['privateLinkServiceId', 'groupIds', 'requestMessage'];
  return {
    body: { location: old.location, tags: old.tags, properties: {
      subnet: { id: p.subnet.id },
      customNetworkInterfaceName: p.customNetworkInterfaceName || undefined,
      applicationSecurityGroups: p.applicationSecurityGroups,
      ipConfigurations: only(p.ipConfigurations, 'privateIPAddress', 'groupId', 'memberName'),
      privateLinkServiceConnections: only(p.privateLinkServiceConnections, ...connectionFields),
      manualPrivateLinkServiceConnections: only(p.manualPrivateLinkServiceConnections, ...connectionFields),
    } },
    zoneGroups: (zoneGroups?.value || []).map((/** @type {{id: string, properties: any}} */ g) =>
      ({ path: azurePath(g.id), body: { properties: { privateDnsZoneConfigs: only(g.properties.privateDnsZoneConfigs, 'privateDnsZoneId') } } })),
  };
}

/** @param {Job} job @param {Snapshot} now */
const endpointIn = (job, now) => now.privateEndpoints.find((e) => e.id.toLowerCase() === job.id.toLowerCase());

/** @param {Job} job @param {Snapshot} now */
const registrationIn = (job, now) => now.connections.find((c) => c.endpointId.toLowerCase() === job.id.toLowerCase() && registrations(c) === job.registrations);

/** requestSteps are the steps that change something. @type {Record<string, (job: Job, now: Snapshot) => Promise<unknown>>} */
const requestSteps = {
  DeleteEndpoint: (job) => send('DELETE', azurePath(job.id)),
  async Unregister(job, now) {
    const listed = now.connections.find((c) => `${registrations(c)}/${c.id}` === job.registration);
    if (listed && listed.state !== 'DELETING') await send('DELETE', job.registration);
  },
  CreateEndpoint: (job) => send('PUT', azurePath(job.id), job.definition?.body),
  async CreateZoneGroup({ definition }) {
    if (!definition) return;
    await send('PUT', definition.zoneGroups[0].path, definition.zoneGroups[0].body);
    definition.zoneGroups.shift();
  },
  async Accept(job, now) {
    if (registrationIn(job, now)?.state === 'DISCOVERED') await send('POST', job.registrations, { endpointId: job.id, privateIpAddress: endpointIn(job, now)?.privateIpAddress });
  },
};

/** waitSteps report whether a wait is over, and throw if it has failed. @type {Record<string, (job: Job, now: Snapshot) => boolean>} */
const waitSteps = {
  WaitForEndpoint(job, now) {
    const state = endpointIn(job, now)?.provisioningState;
    if (state && state !== 'Deleting') throw new Refusal('Azure failed to delete the private endpoint.', 'azure', 400);
    return !state;
  },
  WaitForUnregistration: (job, now) => registrationIn(job, now)?.state !== 'DELETING',
  WaitForCreation(job, now) {
    const state = endpointIn(job, now)?.provisioningState;
    if (!state || state === 'Failed') throw new Refusal('Azure failed to create the private endpoint.', 'azure', 400);
    return state === 'Succeeded';
  },
  WaitForDiscovery(job, now) {
    const status = endpointIn(job, now)?.connectionStatus;
    if (status !== 'Pending' && status !== 'Approved') throw new Refusal('The new private endpoint was rejected or deleted.', 'azure', 400);
    return Boolean(registrationIn(job, now));
  },
};

/**
 * stepJob takes the job's steps until it has sent a request or has to wait. After a request, the
 * snapshot is out of date.
 * @param {Job} job
 * @param {Snapshot} now
 */
async function stepJob(job, now) {
  if (job.steps[0] === 'Plan') await planJob(job);
  while (job.steps.length && waitSteps[job.steps[0]]?.(job, now)) job.steps.shift();
  const request = requestSteps[job.steps[0]];
  if (!request) return;
  await request(job, now);
  job.steps.shift();
  rerun = true; // a request that changed nothing causes no event
}

/** permanent reports whether repeating a request would not help. Faults do not affect planning. @param {unknown} e @param {Job} job */
const permanent = (e, job) => e instanceof Refusal && (!job.planned || e.status >= 400 && e.status < 500 && e.status !== 429);

/** starting contains the jobs whose first request is in flight. @type {Set<Job>} */
const starting = new Set();

/**
 * startJob sends a job's first request. If a cloud rejects it, nothing has changed, so the job is
 * canceled and the error is thrown.
 * @param {Job} job
 */
async function startJob(job) {
  starting.add(job);
  saveJobs([...otherJobs(job), job]);
  try {
    if (store.snapshot) await stepJob(job, store.snapshot);
  } catch (e) {
    // After a dropped response, the request may have taken effect. A rate limit resets soon.
    if (!job.planned || e instanceof Refusal && e.status && e.status !== 429) {
      queue.failed++;
      job.steps = [];
      throw e;
    }
  } finally {
    starting.delete(job);
    saveJobs(jobs());
  }
}

let proceeding = false, rerun = false;

/** proceed continues all jobs. After a transient error, it pauses and tries again. */
export async function proceed() {
  setTasks(startedJobs()); // after a reload or a reset
  rerun = true;
  if (proceeding) return;
  proceeding = true;
  while (rerun && store.live && store.snapshot) {
    rerun = false;
    if (!await stepJobs()) {
      await new Promise((done) => { setTimeout(done, retryPause); });
      rerun = true;
    }
  }
  proceeding = false;
}

/** stepJobs continues each job once. It returns false after a transient error. */
async function stepJobs() {
  const ready = startedJobs();
  if (!ready.length) return true;
  /** @type {Snapshot | null} */
  const now = await call('GET', 'snapshot').catch(() => null); // the store's may be older than the last request
  if (!now) return false;
  for (const job of ready) {
    if (!jobs().includes(job)) continue;
    const before = job.steps.join(), what = `${job.action} ${nameOf(job.id)}`;
    try {
      await stepJob(job, now);
    } catch (e) {
      if (!permanent(e, job)) {
        if (jobs().includes(job)) saveJobs([...otherJobs(job), job]); // the other jobs go first next time
        say(`Could not ${what} yet, and will try again. ${messageOf(e)}`);
        return false;
      }
      job.steps = [];
      queue.failed++;
      say(`${queue.total > 1 ? `${queue.failed} of ${queue.total} failed. ` : ''}Could not ${what}. ${messageOf(e)}`, true);
    }
    if (job.steps.join() !== before) saveJobs(jobs());
  }
  return true;
}
