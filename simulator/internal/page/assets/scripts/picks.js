// The selected endpoints.
import { useLayoutEffect } from '../preact-htm.js';
import { go, link, read, within } from './routing.js';
import { changed, say, store } from './store.js';
import { endpoints, find, isBroken, isSameAcceptance, namesOf, shownBy } from './rows.js';

/** @typedef {import('./rows.js').Row} Row */

/** selectRows replaces the selection. @param {Row[]} rows */
export function selectRows(rows) {
  store.picked = new Map(rows.map((r) => [r.key, r]));
  changed();
}

/** lastSelection is what was selected when the user left a panel that acts on the selection. @type {Row[]} */
let lastSelection = [];

/**
 * useSelection restores a panel's selection when the user returns to it with the browser's Back button.
 * @param {Row[]} [initial] the rows to select on a first visit
 */
export function useSelection(initial) {
  useLayoutEffect(() => {
    const returned = history.state && !store.picked.size && lastSelection.length > 0, rows = returned ? lastSelection : initial;
    if (rows) selectRows(rows);
    return () => { lastSelection = [...store.picked.values()]; };
  }, []);
  useLayoutEffect(() => { if (!history.state) history.replaceState('visited', ''); }); // a change of the filter replaces the entry
}

/** selectableRows returns the rows that a filter shows and that have no job. @param {{only: string, text: string}} filter */
export const selectableRows = (filter) => endpoints().filter((r) => shownBy(filter, r) && !r.task);

/** choose selects rows and opens the confirmation for an action. @param {Row[]} rows @param {string} what */
export function choose(rows, what) {
  const at = read(location.hash);
  selectRows(rows);
  go((rows.every((r) => shownBy(at, r)) ? within : link)('selected', [what]));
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
