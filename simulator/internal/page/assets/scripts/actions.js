// Accepting an endpoint, and advancing the clock.
import { call, command, Refusal } from './api.js';
import { sendFor } from './identity.js';
import { reread, say, store } from './store.js';
import { find } from './rows.js';

/** @typedef {import('./rows.js').Row} Row */

/** @param {{clusterId: string, nodeGroupId: string, id?: string}} c */
export const registrations = (c) => `/v1beta1/clusters/${c.clusterId}/tidbNodeGroups/${c.nodeGroupId}/privateEndpointConnections`;

/** advance moves the clock. @param {number} ms */
export const advance = (ms) => command('Advance', { duration: `${Math.max(1, Math.ceil(ms))}ms` });

let stepping = Promise.resolve();

/** nextEvent advances the clock to the next scheduled event. Calls take turns, because each must read the clock that the last has set. */
export const nextEvent = () => stepping = stepping.catch(() => {}).then(async () => {
  const { now: at, next } = await call('GET', 'clock');
  if (next) await advance(Date.parse(next) - Date.parse(at) + 1);
});

/** skip advances the clock one event at a time until done returns true. @param {() => boolean} done */
export async function skip(done) {
  for (let i = 0; i < 100 && !done(); i++) {
    const { next } = await call('GET', 'clock');
    if (!next) return;
    await nextEvent();
    await reread();
  }
}

/** accept registers an endpoint in TiDB Cloud with its Azure IP address. @param {Row} r */
export async function accept(r) {
  if (!r.cluster || !r.group) throw new Refusal(`${r.name} does not point to a TiDB Cloud cluster.`);
  const path = registrations({ clusterId: r.cluster.id, nodeGroupId: r.group.id });
  const request = patiently(() => sendFor({ id: r.id, key: r.key, original: r }, 'POST', path, { endpointId: r.id, privateIpAddress: r.address }));
  await confirmed(request, () => ['PENDING', 'ACTIVE'].includes(find(r.key)?.here?.state || ''));
}

/**
 * confirmed waits for a request. A lost response is not an error if the store shows the request's effect.
 * @param {Promise<unknown>} request
 * @param {() => boolean} tookEffect
 */
export async function confirmed(request, tookEffect) {
  try {
    await request;
  } catch (e) {
    if (!(e instanceof Refusal) || e.status) throw e;
    await reread();
    if (!tookEffect()) throw e;
  }
}

/**
 * patiently retries a request that hit the API key's rate limit, but only twice, because a fault can
 * last indefinitely. It does not retry while the clock is stopped, because the limit would never reset.
 * @param {() => Promise<unknown>} request
 */
async function patiently(request) {
  for (let retries = 2; ; retries--) {
    try {
      return await request();
    } catch (e) {
      const speed = store.status?.clock.speed;
      if (!(e instanceof Refusal) || e.status !== 429 || !speed || !retries) throw e;
      say('Waiting for TiDB Cloud’s rate limit to reset', 'busy');
      await new Promise((done) => { setTimeout(done, Math.min(60000, 61000 / speed)); });
    }
  }
}
