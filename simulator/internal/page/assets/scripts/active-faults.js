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
 * @typedef {Pick<Fault, 'cloud' | 'method' | 'path' | 'operation'>} Requests
 * Active is a fault that can be stopped. id is the simulator's fault ID or the name of a setting.
 * name is the title, and what describes the effect. overridden reports whether another fault takes
 * all of its requests, and note names an older fault that can take some. lasting reports whether it
 * takes every request that it matches. waiting is the number of requests that stopping it would release.
 * @typedef {{id: string, name: string, what: string, since: number, until: number, fired: number, waiting?: number, end: () => Promise<unknown>, fault?: Fault, overridden?: boolean, lasting?: boolean, note?: string}} Active
 */

/** @param {Requests} requests */
const methodsOf = ({ method = '' }) => method.split(',').map((m) => m.trim());

/** takesAll reports whether a fault applies to all of the requests. @param {Fault} f @param {Requests} requests */
function takesAll(f, requests) {
  const unlimited = f.times < 0 && f.met >= (f.skip || 0) && !f.later && f.kind !== 'expire-credentials';
  const allMethods = !f.method || methodsOf(requests).every((m) => methodsOf(f).includes(m));
  return unlimited && allMethods && /** @type {const} */ (['cloud', 'path', 'operation']).every((field) => !f[field] || f[field] === requests[field]);
}

/** mayOverlap reports whether a request can match both selections. It does not compare path patterns. @param {Requests} a @param {Requests} b */
const mayOverlap = (a, b) => /** @type {const} */ (['cloud', 'method', 'operation']).every((field) =>
  !a[field] || !b[field] || a[field].split(',').some((value) => b[field]?.includes(value.trim())));

/** keepsOut reports whether the cloud never sees a request that meets a fault. @param {Fault} f */
const keepsOut = (f) => f.kind === 'refuse' && !f.later || f.kind === 'reset-before';

/** barrierOf returns the fault that keeps all of the requests from their cloud, unless an older fault lets some through. @param {Requests} requests @param {Fault[]} live */
function barrierOf(requests, live) {
  const first = live.find((f) => keepsOut(f) ? takesAll(f, requests) : mayOverlap(f, requests));
  return first && keepsOut(first) ? first : undefined;
}

/** overriddenBy marks a fault that no request can reach. @param {Active} a @param {Fault} cover @returns {Active} */
const overriddenBy = (a, cover) => ({ ...a, name: `${a.name} (overridden)`, what: `No effect until “${faultName(cover)}” ends`, overridden: true });

/** waitingFor counts the delays that stopping a fault would end. A negative delay lasts until the client gives up. @param {Fault} f */
const waitingFor = (f) => parseFloat(f.delay || '') > 0 ? store.entries.filter((e) => e.Waiting && e.FaultID === f.id).length : 0;

/** @param {Fault} f @param {string} what @returns {Active} */
const activeOf = (f, what) => ({
  id: f.id, name: faultName(f), what, since: Date.parse(f.since || ''), until: Date.parse(f.until || '') || 0, fired: f.fired, waiting: waitingFor(f), fault: f, end: () => call('DELETE', 'faults/' + encodeURIComponent(f.id)),
});

/** describeFault describes a fault that awaits requests. Only the oldest matching fault applies to a request. @param {Fault} f @param {Fault[]} older @returns {Active} */
function describeFault(f, older) {
  const cover = older.find((o) => takesAll(o, f));
  if (cover) return overriddenBy(activeOf(f, ''), cover);
  const rival = older.find((o) => mayOverlap(o, f));
  return { ...activeOf(f, outageOf(f)?.effect || `Applies to ${faultScope(f)}`), lasting: takesAll(f, f), note: rival && `“${faultName(rival)}” overrides it for a request that matches both.` };
}

/** staleRequests returns the reads that a lag affects. @param {import('./store.js').Hindrance} lag @returns {Requests[]} */
const staleRequests = ({ azure, operations, tidbCloud }) => [...azure || operations ? ['azure'] : [], ...tidbCloud ? ['tidbcloud'] : []].map((cloud) => ({ cloud, method: 'GET' }));

/** rankOf orders faults by how surely a client meets them. @param {Active} a */
function rankOf({ overridden, lasting, fault }) {
  if (overridden) return 3;
  // A fault with a count left takes the next requests, like an unlimited one.
  if (fault && takesAll({ ...fault, times: -1 }, { cloud: fault.cloud })) return 0;
  return lasting ? 1 : 2;
}

/** actives returns the active faults, first those that clients meet, and among equals the timed ones. @param {import('./store.js').Faults} [listed] @returns {Active[]} */
export function actives({ faults, failures, settings } = store.faults) {
  const { live = [], spent = [] } = Object.groupBy(faults, (f) => f.over || f.until && Date.parse(f.until) <= now() ? 'spent' : 'live');
  const list = live.map((f, i) => describeFault(f, live.slice(0, i)));
  for (const f of spent.filter(waitingFor)) list.push({ ...activeOf(f, 'Delays no new requests. Stop it to end the current delays'), until: 0 });
  /**
   * add lists a fault inside a cloud, which has an effect only on requests that arrive there.
   * @type {(id: string, name: string, what: string, affected: Requests[], end: () => Promise<unknown>, until?: string) => void}
   */
  const add = (id, name, what, affected, end, until) => {
    const a = { id, name, what, since: 0, until: Date.parse(until || '') || 0, fired: 0, end }, barriers = affected.map((requests) => barrierOf(requests, live));
    list.push(barriers[0] && barriers.every(Boolean) ? overriddenBy(a, barriers[0]) : a);
  };
  if (settings?.readLag) add('readLag', settingNames.readLag, 'Reads lag behind writes', staleRequests(settings.readLag), () => command('SetReadLag'), settings.readLag.until);
  if (settings?.endpointLimit) {
    const { full, most = 0, until } = settings.endpointLimit, name = full ? 'All virtual networks are full' : `Virtual networks are limited to ${many(most, 'endpoint')}`;
    add('endpointLimit', name, 'New endpoints are rejected', [{ cloud: 'azure', method: 'PUT' }], () => command('LimitPrivateEndpoints', { most: 0 }), until);
  }
  for (const f of failures) {
    const [subject, affected] = f.command === 'FailNextAcceptance' ? [clusterName(f.target), { cloud: 'tidbcloud', method: 'POST' }] : [nameOf(f.target), { cloud: 'azure', method: 'PUT,PATCH,DELETE' }];
    add(f.id, failureName(f.id), `Applies to ${subject}`, [affected], () => call('DELETE', 'faults/' + encodeURIComponent(f.id)));
  }
  return list.sort((a, b) => rankOf(a) - rankOf(b) || Math.sign(b.until) - Math.sign(a.until));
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
