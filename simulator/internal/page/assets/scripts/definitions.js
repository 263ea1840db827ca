// The settings that a re-creation keeps, and whether an endpoint in Azure is the one that it has created.
import { azurePath, call, command, look, lookAll, Refusal } from './api.js';
import { reread, store } from './store.js';
import { nameOf } from './rows.js';

/**
 * @typedef {import('./job-steps.js').Job} Job
 * @typedef {import('./store.js').Definition} Definition
 */

/**
 * definitionOf returns the requests that create an endpoint as it is now.
 * @param {string} id
 * @returns {Promise<Definition>}
 */
export async function definitionOf(id) {
  const [old, zoneGroups] = await Promise.all([look(azurePath(id)), lookAll(azurePath(`${id}/privateDnsZoneGroups`))]);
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
    zoneGroups: zoneGroups.map((/** @type {{id: string, properties: any}} */ g) =>
      ({ path: azurePath(g.id), body: { properties: { privateDnsZoneConfigs: only(g.properties.privateDnsZoneConfigs, 'privateDnsZoneId') } } })),
  };
}

/** creationTimeOf reads when the endpoint was created, if it exists. @param {Job} job @returns {Promise<string | undefined>} */
export async function creationTimeOf(job) {
  const { privateEndpoints } = await command('EndpointTimes');
  return Object.entries(privateEndpoints).find(([id]) => id.toLowerCase() === job.key)?.[1].createdAt;
}

/** creationBodyOf reads the body of the request that created a job's endpoint, if the journal has it. @param {Job} job @param {string} created */
async function creationBodyOf(job, created) {
  await reread();
  const request = store.entries.findLast((e) => e.Status === 201 && e.Time === created && e.Path.toLowerCase() === job.key);
  return request && (await call('GET', `journal/${request.Number}`)).Exchange?.RequestBody;
}

/**
 * recognizeEndpoint reports whether the endpoint in Azure was created with the job's settings. The job
 * remembers such an endpoint, because its settings can change. If they have changed before the job could
 * read them, for example during a delayed response, only the journal has the first ones.
 * @param {Job} job
 */
export async function recognizeEndpoint(job) {
  const created = await creationTimeOf(job), kept = JSON.stringify(job.definition?.body);
  if (!created) return false;
  const isOwn = created === job.replacement || kept === JSON.stringify((await definitionOf(job.id)).body) || kept === await creationBodyOf(job, created);
  if (isOwn) job.replacement = created;
  return isOwn;
}

export const nameTaken = () => new Refusal('Another endpoint now has its name.', '', 409);

/**
 * ownDefinition returns the current settings of the endpoint that a job has created, so that a later
 * request undoes no change. It throws if the endpoint is another client's.
 * @param {Job} job
 * @returns {Promise<Definition>}
 */
export async function ownDefinition(job) {
  const { body, zoneGroups } = await definitionOf(job.id);
  if (!await recognizeEndpoint(job)) throw nameTaken();
  return { body, zoneGroups: zoneGroups.length ? zoneGroups : job.definition?.zoneGroups || [] }; // the job may have stopped before the zone group
}
