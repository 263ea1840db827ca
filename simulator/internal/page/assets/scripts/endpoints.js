// The endpoint list, grouped by cluster. Endpoints that need attention come first.
import { html, useState, useRef } from '../preact-htm.js';
import { go, link, within } from './routing.js';
import { Icon, Mark, phone, Until } from './components.js';
import { selectableRows, selectRows } from './picks.js';
import { store, useStore } from './store.js';
import { ageOf } from './time.js';
import { count, endpoints, find, many, others, shortHostOf, shownBy, tones } from './rows.js';
import { Bar, useOrder } from './list.js';

/** @typedef {import('./rows.js').Row} Row */

const manyRows = 60, manyInCluster = 20; // above these counts, groups start collapsed
const longName = 19; // longer names take the place of the Host column
const letterWidth = 8; // in pixels; the ch unit would differ between the header and the rows

/** pick selects or deselects an endpoint. @param {Row} r */
function pick(r) {
  const rest = [...store.picked.values()].filter((p) => p.key !== r.key);
  showSelection(store.picked.has(r.key) ? rest : [...rest, r]);
}

/** SelectAll selects the rows that the filter shows, or clears the selection. @param {{at: import('./routing.js').Address}} props */
function SelectAll({ at }) {
  const rows = selectableRows(at), n = rows.filter((r) => store.picked.has(r.key)).length, whole = n > 0 && n === rows.length;
  const toggle = () => showSelection(whole ? [] : rows);
  return html`<input type="checkbox" aria-label="Select all" checked=${whole} indeterminate=${n > 0 && !whole} disabled=${!rows.length} onChange=${toggle}/>`;
}

/** showSelection selects rows, and opens or closes their panel. @param {Row[]} rows */
function showSelection(rows) {
  const panel = location.hash.slice(2);
  // On a phone the panel would cover the list, so a button opens it.
  if (!panel.startsWith('clean') && !phone()) go(within(rows.length ? 'selected' : 'endpoints'), panel.startsWith('selected'));
  selectRows(rows);
}

/** opened records which clusters the user expanded or collapsed, by ID. @type {Map<string, boolean>} */
const opened = new Map();
/** unfolded are the clusters whose working endpoints are shown. @type {Set<string>} */
const unfolded = new Set();

/** @param {{at: import('./routing.js').Address}} props */
export function Endpoints({ at }) {
  const { snapshot, picked } = useStore();
  const [, draw] = useState(0);
  const ref = useRef(/** @type {HTMLElement | null} */ (null));
  const all = useOrder(endpoints(), ref);
  if (!snapshot) return html`<div class="list"><p class="empty">Connecting…</p></div>`;
  const again = () => draw((/** @type {number} */ n) => n + 1);
  const chosen = find(at.panel === 'new' ? at.parts[1] : at.panel === 'endpoints' ? at.parts[0] : undefined)?.key;
  const found = all.filter((r) => shownBy(at, r));
  const longest = all.reduce((most, r) => Math.max(most, r.label.length), 0);
  const of = Map.groupBy(found, (r) => r.cluster?.id || '');
  const clusters = [...snapshot.clusters.map((c) => ({ id: c.id, name: c.displayName })), { id: '', name: others }].filter((c) => of.has(c.id)).map((c) => ({ ...c, rows: of.get(c.id) || [] }));
  const total = /** @type {(tone: string) => number} */ ((tone) => count(all, tone));
  if (!all.length) {
    return html`<div class="list" ref=${ref}><div class="empty"><h2>No endpoints yet</h2><p>Create an endpoint here, or connect a client to the simulator.</p>
      <a class="button main phone" href=${link('new')}>Create an endpoint</a></div></div>`;
  }
  return html`<div class="list ${picked.size ? 'picking' : ''}" ref=${ref}>
    <${Bar} at=${at} label="Filter endpoints" more=${html`<a class="button phone" href=${within(picked.size ? 'selected' : 'todo')}>${picked.size ? `${picked.size} selected` : 'Summary'}</a>`} choices=${[
      ['', 'All', all.length], ...Object.entries(tones).map(([t, name]) => [t, name, total(t), html`<${Mark} tone=${t}/>`])]}/>
    ${found.length ? html`<table class="rows ${longest > longName ? 'long' : ''}" style=${{ '--name': `${longest * letterWidth}px` }}><caption class="hidden">Endpoints by cluster</caption>
      <thead><tr><td><${SelectAll} at=${at}/></td>${['Name', 'State', 'Subnet', 'IP address', 'Host', 'Age'].map((h) => html`<th scope="col">${h}</th>`)}</tr></thead>
      ${clusters.map((c, i) => html`<${Cluster} key=${c.id} c=${c} chosen=${chosen} at=${at} first=${all.length <= manyRows || i === 0} again=${again}/>`)}</table>`
      : html`<div class="empty"><h2>No endpoint matches “${at.text || tones[/** @type {keyof typeof tones} */ (at.only)]}”</h2><p>You can filter by name, state, subnet, IP address, host, cluster or owner.</p></div>`}</div>`;
}

/** @param {{c: {id: string, name: string, rows: Row[]}, chosen?: string, at: import('./routing.js').Address, first: boolean, again: () => void}} props */
function Cluster({ c, chosen, at, first, again }) {
  const marked = (/** @type {Row} */ r) => r.key === chosen || store.picked.has(r.key);
  const { rows } = c, filtered = Boolean(at.only || at.text), open = filtered || (opened.get(c.id) ?? (first || rows.some(marked)));
  const broken = count(rows, 'bad');
  const fold = !filtered && rows.length > manyInCluster && !unfolded.has(c.id);
  const shown = !open ? [] : fold ? rows.filter((r) => r.tone !== 'good' || marked(r)) : rows;
  const toggle = () => { opened.set(c.id, !open); again(); };
  return html`<tbody>
    <tr class="group"><th scope="rowgroup" colspan="7"><button type="button" aria-expanded=${String(open)} disabled=${filtered} onClick=${toggle}><${Icon} name="more"/><bdi class="cut">${c.name}</bdi></button>
      <span class=${broken ? 'bad' : 'soft'}>${broken ? `${broken} of ${rows.length} broken` : many(rows.length, 'endpoint')}</span>
      <span class="cells" aria-hidden="true">${rows.map((r) => html`<i class=${r.tone}></i>`)}</span></th></tr>
    ${shown.map((r) => html`<${Line} key=${r.key} r=${r} at=${at} chosen=${r.key === chosen} picked=${store.picked.has(r.key)}/>`)}
    ${open && fold && shown.length < rows.length && html`<tr class="rest"><td class="mark"><${Mark} tone="good"/></td>
      <td class="name" colspan="6"><button type="button" onClick=${() => { unfolded.add(c.id); again(); }}>Show ${many(rows.length - shown.length, 'working endpoint')}</button></td></tr>`}</tbody>`;
}

/** @param {{r: Row, at: import('./routing.js').Address, chosen: boolean, picked: boolean}} props */
const Line = ({ r, at, chosen, picked }) => html`<tr class=${chosen ? 'chosen' : undefined} data-key=${r.key}>
  <td class="mark"><${Mark} tone=${r.tone}/><input type="checkbox" aria-label=${`Select ${r.label}`} checked=${picked} disabled=${Boolean(r.task)} onChange=${() => pick(r)}/></td>
  <td class="name"><a href=${link('endpoints', [r.ref], at)} aria-current=${chosen ? 'true' : undefined}>${r.label}</a></td>
  <td class="state"><b class=${r.tone === 'good' ? 'soft' : r.tone}>${r.word}</b><span class="soft cut">${r.due ? html`<${Until} at=${r.due} before=${r.word === 'Deleting' ? 'deleted in ' : undefined}/>` : r.why}</span></td>
  <td class="net soft cut" title=${r.net}>${r.net || '–'}</td><td class="at soft">${r.address || '–'}</td>
  <td class="host soft cut" title=${r.here?.host}>${shortHostOf(r) || '–'}</td><td class="age soft">${ageOf(r.created)}</td></tr>`;
