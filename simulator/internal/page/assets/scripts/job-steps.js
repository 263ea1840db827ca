// The steps of a job, which deletes, re-creates, repairs or accepts one endpoint.
import { registrations } from './actions.js';
import { azurePath, call, look, Refusal } from './api.js';
import { definitionOf } from './definitions.js';
import { checkIdentity, creationTimeOf, sendFor } from './identity.js';
import { store } from './store.js';
import { addressAtRisk, find, hasStaticAddress, isSameAcceptance, isStray, obstacleOf, renewalObstacleOf, vacancyIn } from './rows.js';

/**
 * @typedef {import('./rows.js').Row} Row
 * @typedef {import('./store.js').Snapshot} Snapshot
 * @typedef {import('./store.js').Definition} Definition
 * @typedef {import('./store.js').Seen} Seen
 * Job contains the remaining steps for one endpoint. planned is the initial number of steps.
 * seen is the endpoint's row when the user chose the action. registration is the path of the
 * registration to delete, or "". registrations is the path at which to accept the new endpoint.
 * sent reports whether the job has sent a request. isStatic reports whether the endpoint has a static IP address.
 * gone reports whether the endpoint was deleted before the job could plan its steps.
 * @typedef {import('./store.js').Task & {steps: string[], planned?: number, retried?: boolean, sent?: boolean, isStatic?: boolean, gone?: boolean, seen: Seen, registration: string, registrations: string}} Job
 */

/** mayWork reports whether a connection with this Azure status works or can still be approved. @param {string | undefined} status */
const mayWork = (status) => status === 'Pending' || status === 'Approved';

/**
 * mustWaitForTurn reports whether a re-creation has to leave its endpoint in place for now. No endpoint
 * with a dynamic IP address can be created while a static one is missing from its subnet, so the two
 * kinds are never missing together. The static ones go first.
 * @param {Job} job
 * @param {Job[]} running
 * @param {Snapshot} now
 */
export async function mustWaitForTurn(job, running, now) {
  const state = endpointIn(job, now)?.provisioningState;
  if (job.action !== 're-create' || !state || state === 'Deleting') return false;
  const peers = running.filter((p) => p.action === 're-create' && p.subnetId.toLowerCase() === job.subnetId.toLowerCase());
  if (peers.length === 1) return false;
  for (const p of peers) p.isStatic ??= hasStaticAddress(p.definition?.body || await look(azurePath(p.id)));
  return peers.some((p) => p.isStatic !== job.isStatic && (p.steps.includes('CreateEndpoint') || p.isStatic && p.steps[0] === 'Plan'));
}

/** planJob sets a job's steps. It sets none if another client's deletion has left nothing to do. @param {Job} job @param {Snapshot} now */
export async function planJob(job, now) {
  try {
    await planSteps(job, now);
  } catch (e) {
    if (!hasNothingLeft(job, await call('GET', 'snapshot'))) throw e;
    Object.assign(job, { steps: [], gone: true });
  }
}

/** hasNothingLeft reports whether there is nothing to delete, or no settings from which to re-create. @param {Job} job @param {Snapshot} now */
function hasNothingLeft(job, now) {
  if (job.definition || endpointIn(job, now)) return false;
  return job.action === 're-create' || job.action === 'delete' && !now.connections.some((c) => c.id === job.seen.here?.id);
}

/** planSteps sets a job's steps from the current state of its endpoint. @param {Job} job @param {Snapshot} now */
async function planSteps(job, now) {
  const r = find(job.key), current = endpointIn(job, now); // the row can be older than an earlier attempt
  if (!r) throw new Refusal('The endpoint no longer exists.');
  const isOriginal = await checkIdentity(job, job.retried) === job.original.created;
  if (isOriginal) job.seen = job.original; // a restart may have restored a moment at which it still worked
  const isNew = job.retried && current && !isOriginal && await canBeKept(job, current, r);
  const obstacle = job.action === 're-create' && current && !isNew ? renewalObstacleOf(r) : obstacleOf(r);
  if (job.action !== 'delete' && obstacle) throw new Refusal(obstacle);
  const group = r.cluster && r.group && { clusterId: r.cluster.id, nodeGroupId: r.group.id };
  const steps = isNew ? [] : job.action === 'accept' ? ['Accept'] : job.action === 'repair' ? repairSteps(r) : await deletionSteps(r, group);
  if (job.action === 're-create') {
    const definition = job.definition || await definitionOf(r.id);
    if (!isNew) mustWaitForAddress({ ...job, definition }, now); // throws before anything is deleted
    job.definition = definition;
    steps.push('CreateEndpoint', 'WaitForCreation', ...zoneGroupSteps(definition));
    if (group) steps.push('WaitForDiscovery', 'Accept');
  }
  Object.assign(job, { steps, planned: steps.length, registration: r.here ? `${registrations(r.here)}/${r.here.id}` : '', registrations: group ? registrations(group) : '' });
}

/** @param {Definition} definition */
const zoneGroupSteps = (definition) => definition.zoneGroups.flatMap(() => ['CreateZoneGroup', 'WaitForZoneGroup']);

/** ownDefinition returns the current settings of a job's endpoint, so that a later request undoes no change. @param {Job} job @param {boolean} [mayHaveCreated] */
async function ownDefinition(job, mayHaveCreated) {
  const { body, zoneGroups } = await definitionOf(job.id), isOriginal = await checkIdentity(job, mayHaveCreated) === job.original.created;
  return { body, zoneGroups: isOriginal || zoneGroups.length ? zoneGroups : job.definition?.zoneGroups || [] }; // the job may have stopped before the zone group
}

/** renewDefinition reads the settings of an endpoint that is about to be deleted, because they can change while a job waits. @param {Job} job */
async function renewDefinition(job) {
  job.definition = await ownDefinition(job);
  const steps = job.steps.filter((step) => !step.endsWith('ZoneGroup'));
  steps.splice(steps.indexOf('WaitForCreation') + 1, 0, ...zoneGroupSteps(job.definition));
  Object.assign(job, { steps, planned: (job.planned || 0) + steps.length - job.steps.length });
}

/**
 * canBeKept reports whether a retry can continue with the endpoint that an earlier attempt has created,
 * because the remaining steps make it work.
 * @param {Job} job
 * @param {import('./store.js').PrivateEndpoint} current
 * @param {Row} r
 */
async function canBeKept(job, current, r) {
  job.definition = await ownDefinition(job);
  const badlyRegistered = r.flawed && r.here && r.here.state !== 'DISCOVERED'; // as in the scenario of a restarted server
  return current.provisioningState !== 'Deleting' && mayWork(current.connectionStatus) && !badlyRegistered;
}

/**
 * mustWaitForAddress reports whether creating a job's endpoint now could take the static IP address of
 * another job's. It throws if that job has stopped.
 * @param {Job} job
 * @param {Snapshot} now
 */
function mustWaitForAddress(job, now) {
  const vacancy = hasStaticAddress(job.definition?.body) ? undefined : vacancyIn(job.subnetId, now);
  if (vacancy?.error) throw new Refusal(`${job.planned || job.retried ? '' : 'It was left unchanged. '}${addressAtRisk(vacancy)}`, '', 409);
  return Boolean(vacancy);
}

/** repairSteps repeat a failed creation and replace an old registration. They keep the private endpoint. @param {Row} r */
const repairSteps = (r) => [
  ...r.provisioning === 'Failed' ? ['RepeatCreation', 'WaitForCreation'] : [],
  ...r.here?.state === 'ACTIVE' || r.here?.state === 'FAILED' ? ['Unregister', 'WaitForUnregistration'] : [],
  'WaitForDiscovery', 'Accept',
];

/**
 * deletionSteps returns the steps of the library's plan. Without a plan, Azure
 * comes first, because nothing has changed if Azure denies that.
 * @param {Row} r
 * @param {{clusterId: string, nodeGroupId: string} | undefined} group
 * @returns {Promise<string[]>}
 */
async function deletionSteps(r, group) {
  if (group && !isStray(r) && store.routes.includes('POST /_sim/plan-disconnect')) return (await call('POST', 'plan-disconnect', { ...group, endpointId: r.id })).actions;
  return [...r.provisioning ? ['DeleteEndpoint', 'WaitForEndpoint'] : [], ...r.here && r.here.state !== 'DISCOVERED' ? ['Unregister', 'WaitForUnregistration'] : []];
}

/** @param {Job} job @param {Snapshot} now */
const endpointIn = (job, now) => now.privateEndpoints.find((e) => e.id.toLowerCase() === job.key);

/** @param {Job} job @param {Snapshot} now */
const registrationIn = (job, now) => now.connections.find((c) => c.endpointId.toLowerCase() === job.id.toLowerCase() && registrations(c) === job.registrations);

/**
 * showsEffect report whether a snapshot shows the change that a request step makes, whichever client made it.
 * @type {Record<string, (job: Job, now: Snapshot) => boolean>}
 */
const showsEffect = {
  DeleteEndpoint: (job, now) => [undefined, 'Deleting'].includes(endpointIn(job, now)?.provisioningState),
  Unregister: (job, now) => !now.connections.some((c) => `${registrations(c)}/${c.id}` === job.registration && c.state !== 'DELETING'),
  CreateEndpoint: (job, now) => ![undefined, 'Failed'].includes(endpointIn(job, now)?.provisioningState),
  RepeatCreation: (job, now) => endpointIn(job, now)?.provisioningState !== 'Failed',
  Accept: (job, now) => ['PENDING', 'ACTIVE'].includes(registrationIn(job, now)?.state || ''),
};

/**
 * checkStillUnwanted throws if another client has made the endpoint work since the user
 * saw it. It reads both clouds again, because the other jobs can take minutes after the snapshot.
 * @param {Job} job
 * @returns {Promise<Snapshot>} the new snapshot
 */
async function checkStillUnwanted(job) {
  const now = await call('GET', 'snapshot'), { seen } = job;
  const connection = endpointIn(job, now)?.connectionStatus, listed = registrationIn(job, now);
  const sameRegistration = listed?.id === seen.here?.id && listed?.state === seen.here?.state;
  const accepted = showsEffect.Accept(job, now) && !sameRegistration;
  const expected = mayWork(seen.connection) && isSameAcceptance(seen, listed);
  const recovered = mayWork(connection) && (accepted || connection !== seen.connection) && !expected;
  if (recovered) throw new Refusal('It was accepted or re-created after you selected it.', '', 409);
  return now;
}

/** zoneGroupOf returns the first private DNS zone group that a job has still to wait for. @param {Job} job */
const zoneGroupOf = ({ definition, steps }) => (definition?.zoneGroups || []).slice(-steps.filter((step) => step === 'WaitForZoneGroup').length)[0];

/**
 * requestSteps are the steps that change something. A step is repeated after a lost response, so it
 * skips a change that the snapshot already shows. It returns 'later' if it has to wait. save stores the job.
 * @type {Record<string, (job: Job, now: Snapshot, save: () => void) => Promise<'later' | void>>}
 */
const requestSteps = {
  async DeleteEndpoint(job, now, save) {
    if (showsEffect.DeleteEndpoint(job, now) || showsEffect.DeleteEndpoint(job, await checkStillUnwanted(job))) return;
    if (job.action === 're-create') {
      await renewDefinition(job);
      save(); // a reload during the deletion must find the definition
    }
    await sendFor(job, 'DELETE', azurePath(job.id));
  },
  async Unregister(job, now) {
    if (showsEffect.Unregister(job, now)) return;
    await checkStillUnwanted(job);
    await sendFor(job, 'DELETE', job.registration);
  },
  async CreateEndpoint(job, now) {
    if (!endpointIn(job, now) && mustWaitForAddress(job, now)) return 'later';
    const fresh = await call('GET', 'snapshot'), state = endpointIn(job, fresh)?.provisioningState; // a PUT would overwrite an endpoint that has just appeared
    if (!state && mustWaitForAddress(job, fresh)) return 'later';
    if (state) job.definition = await ownDefinition(job, true);
    if (showsEffect.CreateEndpoint(job, fresh)) return;
    await sendFor(job, 'PUT', azurePath(job.id), job.definition?.body);
    await checkIdentity(job, true); // the journal may have dropped the request by the time of a retry
  },
  async RepeatCreation(job, now) {
    if (!endpointIn(job, now)) throw new Refusal('The endpoint no longer exists.', '', 409);
    if (!showsEffect.RepeatCreation(job, now)) await sendFor(job, 'PUT', azurePath(job.id), (await definitionOf(job.id)).body);
  },
  async CreateZoneGroup(job) {
    const { path, body } = zoneGroupOf(job);
    await sendFor(job, 'PUT', path, body);
  },
  async Accept(job, now) {
    if (!job.accepted) await checkIdentity(job); // another client's acceptance of a namesake is no success
    const { state, message } = registrationIn(job, now) || {};
    if (state === 'ACTIVE') return;
    if (state === 'FAILED') throw new Refusal(`TiDB Cloud could not accept it. Reason: ${message || 'not reported'}`, 'tidbcloud', 400);
    if (state === 'DISCOVERED' && !job.accepted) await sendFor(job, 'POST', job.registrations, { endpointId: job.id, privateIpAddress: endpointIn(job, now)?.privateIpAddress });
    else if (state !== 'PENDING') throw new Refusal('It is no longer registered in TiDB Cloud.', 'tidbcloud', 400);
    job.accepted = true;
    return 'later'; // the activation can still fail
  },
};

/** waitSteps report whether a wait is over, and throw if it has failed. @type {Record<string, (job: Job, now: Snapshot) => boolean | Promise<boolean>>} */
const waitSteps = {
  async WaitForEndpoint(job, now) {
    if (showsEffect.DeleteEndpoint(job, now)) return !endpointIn(job, now);
    if (await creationTimeOf(job) === job.seen.created) throw new Refusal('Azure failed to delete the private endpoint.', 'azure', 400);
    return true; // another client has created a new endpoint with the name
  },
  WaitForUnregistration: (job, now) => registrationIn(job, now)?.state !== 'DELETING',
  WaitForCreation(job, now) {
    const state = endpointIn(job, now)?.provisioningState;
    if (!state || state === 'Failed') throw new Refusal('Azure failed to create the private endpoint.', 'azure', 400);
    return state === 'Succeeded';
  },
  async WaitForZoneGroup(job) {
    const state = (await look(zoneGroupOf(job).path)).properties?.provisioningState;
    if (!state || state === 'Failed') throw new Refusal('Azure failed to create the private DNS zone group.', 'azure', 400);
    return state === 'Succeeded';
  },
  WaitForDiscovery(job, now) {
    if (!mayWork(endpointIn(job, now)?.connectionStatus)) throw new Refusal('The new private endpoint was rejected or deleted.', 'azure', 400);
    return Boolean(registrationIn(job, now));
  },
};

/**
 * takeSteps takes a planned job's steps until it has to wait or has taken a request step, after which
 * the snapshot is out of date. It reports whether it took a request step.
 * @param {Job} job
 * @param {Snapshot} now
 * @param {() => void} save stores the job
 */
export async function takeSteps(job, now, save) {
  while (job.steps.length && await waitSteps[job.steps[0]]?.(job, now)) job.steps.shift();
  const { steps: [step], sent } = job, request = requestSteps[step];
  try {
    if (!request || await request(job, now, save) === 'later') return false;
    job.steps.shift();
  } catch (e) {
    // If another client was faster, the cloud rejects the request, and the next pass skips the step.
    const rejected = e instanceof Refusal && e.cloud && e.status >= 400 && e.status < 500;
    if (!rejected || !showsEffect[step]?.(job, await call('GET', 'snapshot'))) throw e;
    job.sent = sent;
  }
  return true;
}
