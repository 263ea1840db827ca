// Bulk actions on the selected endpoints, and the "Clean up" panel.
import { html } from '../preact-htm.js';
import { go, within } from './routing.js';
import { act, discardJobs } from './jobs.js';
import { Do, Head, Mark, pretty, Text } from './components.js';
import { selectableRows, selectRows, useSelection } from './picks.js';
import { now, store, useStore } from './store.js';
import { actionLabels, endpoints, many, namesOf, renewable, repairable, shownBy } from './rows.js';
import { addressChange, loss } from './verdict.js';

/**
 * @typedef {import('./rows.js').Row} Row
 * @typedef {import('./routing.js').Address} Address
 */

function closeSelection() {
  selectRows([]);
  go(within('endpoints'));
}

/** subjectOf returns the name of a single row, or else the count. @param {Row[]} rows */
const subjectOf = (rows) => rows.length === 1 ? rows[0].name : many(rows.length, 'endpoint');

/** begin returns a handler that starts an action for the rows and closes the panel. @param {import('./store.js').Action} action @param {Row[]} rows */
const begin = (action, rows) => async () => {
  const { picked } = store;
  await act(action, rows, `Started ${actionLabels[action].toLowerCase()} ${subjectOf(rows)}`);
  if (store.picked === picked) closeSelection(); // the user may have moved on during a slow request
};

/** Removal is the delete button. @param {{rows: Row[], more?: unknown}} props */
const Removal = ({ rows, more }) => html`<${Do} kind="main danger" more=${more} does=${begin('delete', rows)}>Delete ${subjectOf(rows)}<//>`;

/** @param {() => void} [onClick] */
const cancel = (onClick) => html`<a class="button" href=${within('endpoints')} onClick=${onClick}>Cancel</a>`;

/** ownersNote reports whose endpoints an action changes, if any of them has an owner. @param {Row[]} rows */
function ownersNote(rows) {
  if (!rows.some((r) => r.owner)) return null;
  const owners = [...Map.groupBy(rows, (r) => r.owner)].map(([owner, owned]) => ({ name: `${owner || 'no owner'}${rows.length > 1 ? ` (${owned.length})` : ''}` }));
  return html`<p class="cause">${owners.length > 1 ? 'Owners' : 'Owner'}: <b>${namesOf(owners)}</b></p>`;
}

/** listOf lists endpoints with their owners and states. @param {Row[]} rows */
const listOf = (rows) => html`<ul class="todo">${rows.map((r) => html`<li key=${r.key}><${Mark} tone=${r.tone}/>
  <span><b>${r.label}</b>${r.owner && html`<span class="soft">${r.owner}</span>`}</span><span class="soft">${r.word}</span></li>`)}</ul>`;

/** hiddenNote reports how many endpoints an action skips because of the filter. @param {number} n */
const hiddenNote = (n) => n > 0 && html`<p class="cause">The filter hides ${many(n, 'more endpoint')}, which will not be changed.</p>`;

/** eligible report whether an action of the route can succeed for a row. @type {Record<string, (r: Row) => boolean>} */
const eligible = { accept: (r) => r.tone === 'wait', repair: repairable, again: renewable };

/** appliesTo reports whether the route's action covers a row. @param {string} what @param {Row} r */
const appliesTo = (what, r) => what === 'discard' ? r.task?.error : !r.task && (eligible[what]?.(r) ?? true);

/**
 * Selection offers actions for the selected rows that the filter shows. If the route names an action,
 * it asks to confirm that action.
 * @param {{at: Address}} props
 */
export function Selection({ at }) {
  const { picked } = useStore(), what = at.parts[0] || '';
  useSelection([]);
  const chosen = endpoints().filter((r) => picked.has(r.key)), selected = chosen.filter((r) => appliesTo(what, r)), rows = selected.filter((r) => shownBy(at, r));
  const unfit = chosen.filter((r) => !r.task && !appliesTo(what, r));
  const scope = html`${ownersNote(rows)}${unfit.length > 0 && html`<p class="cause">This action is not possible for ${namesOf(unfit)}, which will not be changed.</p>`}${hiddenNote(selected.length - rows.length)}`;
  const one = rows.length === 1, them = subjectOf(rows);
  const list = html`<section>${listOf(rows)}</section>`;
  const all = selectableRows(at);
  const selectAll = !what && all.length > rows.length && html`<button type="button" class="plain small" onClick=${() => selectRows(all)}>Select all ${all.length}</button>`;
  const head = html`<${Head} back=${within('endpoints')} more=${selectAll}>Selection<//>`;
  if (!rows.length) return html`${head}<h2 class="verdict">No endpoints selected</h2><p class="cause">Select endpoints in the list with the checkboxes or the <kbd>x</kbd> key.</p>${scope}`;
  if (what === 'accept') {
    return html`${head}<h2 class="verdict">Accept ${them}?</h2><p class="cause">Each endpoint is registered in TiDB Cloud with its Azure IP address. It becomes Active about 5 minutes later.</p>${scope}
      <${Do} kind="main" more=${cancel()} does=${begin('accept', rows)}>Accept ${them}<//>${list}`;
  }
  if (what === 'repair') {
    return html`${head}<h2 class="verdict">Repair ${them}?</h2><p class="cause">Each private endpoint is kept and accepted. An old registration is deleted first, and its host name stops working.</p>${scope}
      <${Do} kind="main" more=${cancel()} does=${begin('repair', rows)}>Repair ${them}<//>${list}`;
  }
  if (what === 'again') {
    return html`${head}<h2 class="verdict">Re-create ${them}?</h2><p class="cause">${one ? 'The endpoint' : 'The endpoints'} will be deleted from both clouds, created again and accepted. This takes about 6 minutes. ${rows.some((r) => r.here?.host) && (one ? 'Its host name changes.' : 'Their host names change.')} ${addressChange} ${loss(rows)}</p>${scope}
      <${Do} kind="main" more=${cancel()} does=${begin('re-create', rows)}>Re-create ${them}<//>${list}`;
  }
  if (what === 'discard') {
    return html`${head}<h2 class="verdict">Discard the settings of ${them}?</h2><p class="cause">This tab may have the only copy of the tags, owner, static IP address and DNS settings. Without them, you cannot retry the re-creation.</p>${scope}
      <${Do} kind="main danger" more=${cancel()} does=${() => { discardJobs(rows); closeSelection(); }} done=${`Discarded the settings of ${namesOf(rows)}`}>Discard settings<//>
      ${rows.map((r) => html`<${Text} key=${r.key} label=${`Settings of ${r.label}`} text=${pretty(r.task?.definition)}/>`)}`;
  }
  const recreateLink = rows.some(renewable) && html`<a class="button" href=${within('selected', ['again'])}>Re-create…</a>`;
  return html`${head}<h2 class="verdict">${what ? `Delete ${them}?` : `${many(rows.length, 'endpoint')} selected`}</h2><p class="cause">${loss(rows)} ${what && 'This cannot be undone.'}</p>${scope}
    <${Removal} rows=${rows} more=${what ? cancel() : recreateLink || cancel(() => selectRows([]))}/>${list}`;
}

const hour = 36e5;
/** forgotten are the categories of endpoints that "Clean up" offers to delete. @type {[string, (r: Row) => boolean][]} */
const forgotten = [
  ['Deleted in Azure', (r) => r.word === 'Deleted in Azure'],
  ['Rejected or disconnected', (r) => ['Rejected', 'Disconnected', 'Removed'].includes(r.word)],
  ['Not accepted for over an hour', (r) => r.word === 'Discovered' && now() - Date.parse(r.created || '') > hour],
  ['Failed, replaced or wrong IP address', (r) => ['Failed', 'Wrong address', 'Replaced'].includes(r.word)],
];

/** CleanUp selects orphaned and broken endpoints for deletion, among those that the filter shows. @param {{at: Address}} props */
export function CleanUp({ at }) {
  const { picked } = useStore(), all = endpoints().filter((r) => shownBy(at, r)), rows = all.filter((r) => picked.has(r.key) && !r.task);
  const categories = forgotten.map(([, fits]) => all.filter((r) => fits(r) && !r.task));
  const unused = categories.slice(0, -1).flat(); // the last category may still serve clients, so it never joins the others unasked
  useSelection(unused.length ? unused : categories.flat());
  return html`<${Head} back=${within('endpoints')}>Clean up<//>
    <h2 class="verdict">${rows.length ? `Delete ${many(rows.length, 'endpoint')}?` : 'No endpoints selected'}</h2>
    <p class="cause">${rows.length ? html`${loss(rows)} The ${rows.length === 1 ? 'endpoint' : 'endpoints'} will be deleted from Azure and TiDB Cloud.` : 'Choose a category below, or select endpoints in the list.'}</p>${ownersNote(rows)}${hiddenNote(endpoints().length - all.length)}
    ${rows.length > 0 && html`<${Removal} rows=${rows} more=${cancel()}/>`}
    <section><h3>Endpoints to include</h3><ul class="todo">${forgotten.map(([title], i) => {
      const found = categories[i], included = found.filter((r) => picked.has(r.key)), n = included.length;
      const whole = n > 0 && n === found.length, partly = n > 0 && !whole;
      const names = partly ? `${namesOf(included)} (not selected: ${namesOf(found.filter((r) => !picked.has(r.key)))})` : namesOf(found);
      const toggle = () => selectRows(whole ? rows.filter((r) => !forgotten[i][1](r)) : [...rows, ...found]);
      return html`<li key=${title}><input type="checkbox" id=${'set' + i} checked=${whole} indeterminate=${partly} disabled=${!found.length} onChange=${toggle}/>
        <label for=${'set' + i}><b>${title}</b><span class="soft">${names || 'none'}</span></label><span class="soft">${partly && `${n} of `}${found.length}</span></li>`;
    })}</ul></section>
    ${rows.some((r) => r.owner) && html`<section><h3>Endpoints with an owner</h3>${listOf(rows.filter((r) => r.owner))}</section>`}`;
}
