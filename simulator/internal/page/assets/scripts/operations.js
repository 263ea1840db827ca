// Reads the progress of a long-running operation from a state change in the journal.

/** @typedef {import('./store.js').Entry} Change */

/** isUnderWay reports whether an operation continues. Both clouds use states such as Updating and PENDING for that. @param {Change} change */
export const isUnderWay = ({ To }) => /ing$|^accepted$/i.test(To);

/** hasFailed reports whether an operation has failed. A deletion has also failed if the resource remains. @param {Change} change */
export const hasFailed = ({ From, To }) => /^failed$/i.test(To) || /^deleting$/i.test(From) && To !== 'deleted';
