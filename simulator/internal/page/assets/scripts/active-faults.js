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
 * Active is a fault that is in effect. id is the simulator's fault ID or the name of a setting.
 * name is the title, and what describes the effect.
 * @typedef {{id: string, name: string, what: string, since: number, until: number, fired: number, end: () => Promise<unknown>, fault?: import('./store.js').Fault}} Active
 */

/** actives returns the active faults, timed faults first. @param {import('./store.js').Faults} [listed] @returns {Active[]} */
export function actives({ faults, failures, settings } = store.faults) {
  /** @type {Active[]} */
  const list = faults.filter((f) => !f.over && !(f.until && Date.parse(f.until) <= now())).map((f) => {
    const name = faultName(f), what = outageOf(f)?.effect || `Applies to ${faultScope(f)}`;
    return { id: f.id, name, what, since: Date.parse(f.since || ''), until: Date.parse(f.until || '') || 0, fired: f.fired, fault: f, end: () => call('DELETE', 'faults/' + encodeURIComponent(f.id)) };
  });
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
  return list.sort((a, b) => Number(b.until > 0) - Number(a.until > 0));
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
