// The settings that a re-creation keeps.
import { azurePath, look, lookAll, Refusal } from './api.js';
import { nameOf } from './rows.js';

/** definitionOf returns the requests that create an endpoint as it is now. @param {string} id @returns {Promise<import('./store.js').Definition>} */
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
