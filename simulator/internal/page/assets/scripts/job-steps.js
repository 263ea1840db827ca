// The steps of a job, which deletes, re-creates, repairs or accepts one endpoint.
import { registrations } from './actions.js';
import { azurePath, call, command, look, Refusal, send } from './api.js';
import { store } from './store.js';
import { find, nameOf, obstacleOf, renewalObstacleOf } from './rows.js';

/**
 * @typedef {import('./rows.js').Row} Row
 * @typedef {import('./store.js').Snapshot} Snapshot
 * @typedef {import('./store.js').Definition} Definition
 * @typedef {import('./store.js').Seen} Seen
 * Job contains the remaining steps for one endpoint. planned is the initial number of steps.
 * seen is the endpoint's row when the user chose the action. registration is the path of the
 * registration to delete, or "". registrations is the path at which to accept the new endpoint.
 * @typedef {import('./store.js').Task & {steps: string[], planned?: number, retried?: boolean, seen: Seen, registration: string, registrations: string}} Job
 */

/** mayWork reports whether a connection with this Azure status works or can still be approved. @param {string | undefined} status */
const mayWork = (status) => status === 'Pending' || status === 'Approved';

/** planJob sets a job's steps from the current state of its endpoint. @param {Job} job @param {Snapshot} now */
export async function planJob(job, now) {
  const r = find(job.id), current = endpointIn(job, now); // the row can be older than an earlier attempt
  if (!r) throw new Refusal('The endpoint no longer exists.');
  if (current && current.target.toLowerCase() !== job.target.toLowerCase()) throw nameTaken();
  const isNew = job.retried && current && await canBeKept(job, current);
  const obstacle = job.action === 're-create' && current && !isNew ? renewalObstacleOf(r) : obstacleOf(r);
  if (job.action !== 'delete' && obstacle) throw new Refusal(obstacle);
  const group = r.cluster && r.group && { clusterId: r.cluster.id, nodeGroupId: r.group.id };
  const steps = isNew ? [] : job.action === 'accept' ? ['Accept'] : job.action === 'repair' ? repairSteps(r) : await deletionSteps(r, group);
  if (job.action === 're-create') {
    job.definition ||= await definitionOf(r.id);
    steps.push('CreateEndpoint', 'WaitForCreation', ...job.definition.zoneGroups.flatMap(() => ['CreateZoneGroup', 'WaitForZoneGroup']));
    if (group) steps.push('WaitForDiscovery', 'Accept');
  } else if (steps.includes('CreateEndpoint')) job.definition = await definitionOf(r.id);
  Object.assign(job, { steps, planned: steps.length, registration: r.here ? `${registrations(r.here)}/${r.here.id}` : '', registrations: group ? registrations(group) : '' });
}

/**
 * canBeKept reports whether a retry can continue with the endpoint that it finds, because an earlier
 * attempt has created it. It throws if the endpoint is another client's.
 * @param {Job} job
 * @param {import('./store.js').PrivateEndpoint} current
 */
async function canBeKept(job, current) {
  if (await creationTimeOf(job) === job.original.created) {
    job.seen = job.original; // a restart may have restored a moment at which it still worked
    return false;
  }
  await checkDefinition(job);
  return current.provisioningState !== 'Deleting' && mayWork(current.connectionStatus);
}

const nameTaken = () => new Refusal('Another endpoint now has its name.', '', 409);

/** checkDefinition throws if the endpoint in Azure does not have the settings that the job has kept. @param {Job} job */
async function checkDefinition({ id, definition }) {
  if (JSON.stringify((await definitionOf(id)).body) !== JSON.stringify(definition?.body)) throw nameTaken();
}

/** creationTimeOf reads when the endpoint was created, if it exists. @param {Job} job @returns {Promise<string | undefined>} */
async function creationTimeOf(job) {
  const { privateEndpoints } = await command('EndpointTimes');
  return Object.entries(privateEndpoints).find(([id]) => id.toLowerCase() === job.id.toLowerCase())?.[1].createdAt;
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

/**
 * checkStillUnwanted throws if another client has accepted or re-created the endpoint since the user
 * saw it. It reads both clouds again, because the other jobs can take minutes after the snapshot.
 * @param {Job} job
 */
async function checkStillUnwanted(job) {
  const [now, created] = await Promise.all([call('GET', 'snapshot'), creationTimeOf(job)]), { seen } = job;
  const connection = endpointIn(job, now)?.connectionStatus, listed = registrationIn(job, now);
  const sameRegistration = listed?.id === seen.here?.id && listed?.state === seen.here?.state;
  const accepted = ['PENDING', 'ACTIVE'].includes(listed?.state || '') && !sameRegistration;
  const recovered = mayWork(connection) && (accepted || connection !== seen.connection), replaced = created && created !== seen.created;
  if (recovered || replaced) throw new Refusal('It was accepted or re-created after you selected it.', '', 409);
}

/** zoneGroupOf returns the first private DNS zone group that a job has still to wait for. @param {Job} job */
const zoneGroupOf = ({ definition, steps }) => (definition?.zoneGroups || []).slice(-steps.filter((step) => step === 'WaitForZoneGroup').length)[0];

/**
 * requestSteps are the steps that change something. A step is repeated after a lost response, so it
 * skips a change that the snapshot already shows.
 * @type {Record<string, (job: Job, now: Snapshot) => Promise<void>>}
 */
const requestSteps = {
  async DeleteEndpoint(job, now) {
    const state = endpointIn(job, now)?.provisioningState;
    if (!state || state === 'Deleting') return;
    await checkStillUnwanted(job);
    await send('DELETE', azurePath(job.id));
  },
  async Unregister(job, now) {
    const listed = now.connections.find((c) => `${registrations(c)}/${c.id}` === job.registration);
    if (!listed || listed.state === 'DELETING') return;
    await checkStillUnwanted(job);
    await send('DELETE', job.registration);
  },
  async CreateEndpoint(job) {
    const state = endpointIn(job, await call('GET', 'snapshot'))?.provisioningState; // a PUT would overwrite an endpoint that has just appeared
    if (state) await checkDefinition(job);
    if (!state || state === 'Failed') await send('PUT', azurePath(job.id), job.definition?.body);
  },
  async CreateZoneGroup(job) {
    const { path, body } = zoneGroupOf(job);
    await send('PUT', path, body);
  },
  async Accept(job, now) {
    if (registrationIn(job, now)?.state === 'DISCOVERED') await send('POST', job.registrations, { endpointId: job.id, privateIpAddress: endpointIn(job, now)?.privateIpAddress });
  },
};

/** waitSteps report whether a wait is over, and throw if it has failed. @type {Record<string, (job: Job, now: Snapshot) => boolean | Promise<boolean>>} */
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
 */
export async function takeSteps(job, now) {
  while (job.steps.length && await waitSteps[job.steps[0]]?.(job, now)) job.steps.shift();
  const request = requestSteps[job.steps[0]];
  if (!request) return false;
  await request(job, now);
  job.steps.shift();
  return true;
}
