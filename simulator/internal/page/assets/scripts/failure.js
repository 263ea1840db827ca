// Finds out why the last Azure operation on an endpoint failed.
import { html, useState, useEffect } from '../preact-htm.js';
import { call, look, pathOf } from './api.js';
import { deeds } from './entries.js';
import { link } from './routing.js';

/** operationError reads the error of the operation that a request started, or "". @param {number} number of the journal entry @returns {Promise<string>} */
async function operationError(number) {
  /** @type {{name: string, value: string}[]} */
  const headers = (await call('GET', `journal/${number}`)).Exchange?.ResponseHeader || [];
  const operation = headers.find((h) => h.name.toLowerCase() === 'azure-asyncoperation');
  if (!operation) return '';
  return (await look(pathOf(operation.value)))?.error?.message || '';
}

/** FailureReason shows Azure's error, and links to the request that failed. @param {{r: import('./rows.js').Row}} props */
export function FailureReason({ r }) {
  const number = deeds().find((d) => d.effects.some((f) => f.key === r.key && f.word === 'Failed'))?.number;
  const [reason, set] = useState('');
  useEffect(() => {
    let gone = false;
    set('');
    if (number) operationError(number).then((text) => gone || set(text), () => {}); // the link still helps
    return () => { gone = true; };
  }, [number]);
  if (!number) return 'The request that failed is no longer in the journal.';
  return html`<span>${reason && html`Reason: <b>${reason}</b> `}<a class="inline" href=${link('timeline', [String(number)])}>View the request</a></span>`;
}
