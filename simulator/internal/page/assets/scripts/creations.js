// Tells creations from updates in the journal. Both are PUT requests, and only some responses show which it was.
import { store } from './store.js';
import { networkOf } from './rows.js';

/** @typedef {import('./store.js').Entry} Entry */

/**
 * existenceIn returns whether an entry's resource existed before and after it, if the entry shows that.
 * @param {Entry} e
 * @returns {[boolean, boolean] | undefined}
 */
function existenceIn(e) {
  if (e.Resource) return [Boolean(e.From), e.To !== 'deleted'];
  return ['PUT', 'GET'].includes(e.Method) && [200, 201].includes(e.Status) ? [e.Status === 200, true] : undefined;
}

/** creationsIn returns the PUT requests for resources that did not exist. @param {Entry[]} entries */
export function creationsIn(entries) {
  const keyOf = (/** @type {Entry} */ e) => (e.Resource || e.Path).toLowerCase();
  const { subnetIds = [], privateEndpoints = [] } = store.snapshot || {};
  // A resource that the journal never mentions has always been as it is now.
  const current = [...subnetIds.flatMap((id) => [id, networkOf(id), id.split(/\/providers\//i)[0]]), ...privateEndpoints.map((e) => e.id)];
  const exists = new Map(current.map((id) => [id.toLowerCase(), true]));
  for (const e of entries.toReversed()) {
    const existence = existenceIn(e);
    if (existence) exists.set(keyOf(e), existence[0]);
  }
  return new Set(entries.filter((e) => {
    const existence = existenceIn(e), existed = existence ? existence[0] : exists.get(keyOf(e));
    if (existence) exists.set(keyOf(e), existence[1]);
    return e.Method === 'PUT' && !existed;
  }));
}
