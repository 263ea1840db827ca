// The selected endpoints.
import { useLayoutEffect } from '../preact-htm.js';
import { phone } from './components.js';
import { go, link, onNavigation, read, within } from './routing.js';
import { changed, say, store } from './store.js';
import { endpoints, find, isBroken, isSameAcceptance, namesOf, shownBy } from './rows.js';

/**
 * @typedef {import('./rows.js').Row} Row
 * @typedef {import('./routing.js').Address} Address
 */

/** selectRows replaces the selection. The current history entry stores it for the browser's Back button. @param {Row[]} rows */
export function selectRows(rows) {
  store.picked = new Map(rows.map((r) => [r.key, r]));
  history.replaceState({ rows }, '');
  changed();
}

/** useSelection selects rows when a panel opens, unless its history entry has a selection. @param {Row[]} initial */
export function useSelection(initial) {
  useLayoutEffect(() => selectRows(history.state?.rows || initial), []);
}

/** carriesSelection reports whether a navigation keeps the selection. @param {Address} from @param {Address} to */
function carriesSelection(from, to) {
  const uncoversList = phone() && from.panel === 'selected' && !from.parts.length && to.panel === 'endpoints';
  return from.panel === to.panel || to.panel === 'selected' || uncoversList;
}

/** followHistory gives each history entry its own selection. deselectChanged removes the restored rows that are outdated. */
export function followHistory() {
  onNavigation((from, to) => {
    if (history.state?.rows) selectRows(history.state.rows);
    else if (store.picked.size && carriesSelection(from, to)) selectRows([...store.picked.values()]);
    else store.picked = new Map(); // the entry stays without a selection, so that its panel can choose one
  });
}

/** selectableRows returns the rows that a filter shows and that have no job. @param {{only: string, text: string}} filter */
export const selectableRows = (filter) => endpoints().filter((r) => shownBy(filter, r) && !r.task);

/** choose selects rows and opens the confirmation for an action. @param {Row[]} rows @param {string} what */
export function choose(rows, what) {
  const at = read(location.hash);
  go((rows.every((r) => shownBy(at, r)) ? within : link)('selected', [what]));
  selectRows(rows);
}

/** stillMeant reports whether the reason to select an endpoint still holds. @param {Row} seen @param {Row} r */
function stillMeant(seen, r) {
  const sameEndpoint = !r.created || r.created === seen.created;
  const progressed = r.word === 'Active' ? isSameAcceptance(seen, r.here) : seen.tone === 'busy' && ['Pending', 'Discovered'].includes(r.word);
  return sameEndpoint && (r.word === seen.word || progressed || isBroken(r));
}

/** deselectChanged keeps a confirmation from covering an endpoint that has since recovered or been replaced. */
export function deselectChanged() {
  const outdated = [...store.picked.values()].flatMap((seen) => {
    const r = find(seen.key);
    if (r && stillMeant(seen, r)) return [];
    store.picked.delete(seen.key);
    return r && !r.task && r.word !== 'Deleting' ? [r] : [];
  });
  if (outdated.length) say(`Deselected ${namesOf(outdated)} after a change of state`);
}
