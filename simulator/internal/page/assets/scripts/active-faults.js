// Active faults, whether they were injected in the web UI or by another client.
import { html } from '../preact-htm.js';
import { call, command } from './api.js';
import { failureName, faultName, faultScope, outageOf, settingNames } from './commands.js';
import { Do } from './components.js';
import { link } from './routing.js';
import { now, persons, store } from './store.js';
import { countdown, useTick } from './time.js';
import { clusterName, many, nameOf } from './rows.js';

/**
 * @typedef {import('./store.js').Fault} Fault
 * Active is a fault that can be stopped. id is the simulator's fault ID or the name of a setting.
 * name is the title, and what describes the effect. overridden reports whether an older fault takes
 * all of its requests, and note names an older fault that can take some.
 * @typedef {{id: string, name: string, what: string, since: number, until: number, fired: number, end: () => Promise<unknown>, fault?: Fault, overridden?: boolean, note?: string}} Active
 */

/** takesAll reports whether an older fault applies to every request that a newer one matches. @param {Fault} older @param {Fault} f */
function takesAll(older, f) {
  const unlimited = older.times < 0 && older.met >= (older.skip || 0) && !older.later && older.kind !== 'expire-credentials';
  return unlimited && /** @type {const} */ (['cloud', 'method', 'path', 'operation']).every((field) => !older[field] || older[field] === f[field]);
}

/** mayOverlap reports whether two faults can match the same request. It does not compare path patterns. @param {Fault} a @param {Fault} b */
const mayOverlap = (a, b) => /** @type {const} */ (['cloud', 'method', 'operation']).every((field) =>
  !a[field] || !b[field] || a[field].split(',').some((value) => b[field]?.includes(value.trim())));

/** @param {Fault} f @param {string} what @returns {Active} */
const activeOf = (f, what) => ({
  id: f.id, name: faultName(f), what, since: Date.parse(f.since || ''), until: Date.parse(f.until || '') || 0, fired: f.fired, fault: f, end: () => call('DELETE', 'faults/' + encodeURIComponent(f.id)),
});

/** describeFault describes a fault that awaits requests. Only the oldest matching fault applies to a request. @param {Fault} f @param {Fault[]} older @returns {Active} */
function describeFault(f, older) {
  const cover = older.find((o) => takesAll(o, f));
  if (cover) return { ...activeOf(f, `No effect until “${faultName(cover)}” ends`), name: `${faultName(f)} (overridden)`, overridden: true };
  const rival = older.find((o) => mayOverlap(o, f));
  return { ...activeOf(f, outageOf(f)?.effect || `Applies to ${faultScope(f)}`), note: rival && `“${faultName(rival)}” overrides it for a request that matches both.` };
}

/** holdsRequests reports whether stopping a fault would end a delay. A negative delay lasts until the client gives up. @param {Fault} f */
const holdsRequests = (f) => parseFloat(f.delay || '') > 0 && store.entries.some((e) => e.Waiting && e.FaultID === f.id);

/** actives returns the active faults, timed faults first and overridden faults last. @param {import('./store.js').Faults} [listed] @returns {Active[]} */
export function actives({ faults, failures, settings } = store.faults) {
  const { live = [], spent = [] } = Object.groupBy(faults, (f) => f.over || f.until && Date.parse(f.until) <= now() ? 'spent' : 'live');
  const list = live.map((f, i) => describeFault(f, live.slice(0, i)));
  for (const f of spent.filter(holdsRequests)) list.push({ ...activeOf(f, 'Delays no new requests. Stop it to end the current delays'), until: 0 });
  /** @type {(id: string, name: string, what: string, end: () => Promise<unknown>, until?: string) => void} */
  const add = (id, name, what, end, until) => { list.push({ id, name, what, since: 0, until: Date.parse(until || '') || 0, fired: 0, end }); };
  if (settings?.readLag) add('readLag', settingNames.readLag, 'Reads lag behind writes', () => command('SetReadLag'), settings.readLag.until);
  if (settings?.endpointLimit) {
    const { full, most = 0, until } = settings.endpointLimit;
    add('endpointLimit', full ? 'All virtual networks are full' : `Virtual networks are limited to ${many(most, 'endpoint')}`, 'New endpoints are rejected', () => command('LimitPrivateEndpoints', { most: 0 }), until);
  }
  for (const f of failures) {
    const acceptance = f.command === 'FailNextAcceptance';
    add(f.id, failureName(f.id), `Applies to ${acceptance ? clusterName(f.target) : nameOf(f.target)}`, () => call('DELETE', 'faults/' + encodeURIComponent(f.id)));
  }
  const rank = (/** @type {Active} */ a) => a.overridden ? 2 : a.until ? 0 : 1;
  return list.sort((a, b) => rank(a) - rank(b));
}

/** Alarm shows the first active fault in the top bar, and counts the others. */
export function Alarm() {
  const [first, ...rest] = actives();
  if (!first) return null;
  const details = link('faults', ['now']);
  return html`<span class="alarm"><b class="wide">Fault:</b><a class="cut" href=${details} title=${first.what}>${first.name} ${first.until > 0 && html`<${Left} a=${first}/>`}</a>
    ${rest.length ? html`<a class="others" href=${details}>+${rest.length} more</a>` : html`<${Do} key=${first.id} aria-label=${`Stop: ${first.name}`} does=${first.end}>Stop<//>`}</span>`;
}

/** leftOf returns the real time until a fault ends. @param {Active} a */
const leftOf = (a) => (a.until - now()) / persons(1000) * 1000;

/** Left counts down to the end of a fault. @param {{a: Active}} props */
export function Left({ a }) {
  useTick(250);
  return html`<span class="left">${countdown(leftOf(a))}</span>`;
}
