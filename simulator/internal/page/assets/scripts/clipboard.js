// Writes text to the clipboard.
import { ask } from './api.js';

const blocked = 'The browser blocked clipboard access.';

/** copyText copies a text that the page shows. @param {string} text */
export async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text);
  } catch { // plain HTTP has no clipboard API, except on localhost
    throw new Error(`${blocked} Select the text and copy it manually.`);
  }
}

/**
 * copyResponse copies and returns a response of the control API. Call it during the click. Safari allows no later
 * write, so the clipboard gets a promise of the response.
 * @param {string} path
 */
export async function copyResponse(path) {
  const content = ask('GET', path).then((text) => new Blob([text], { type: 'text/plain' }));
  try {
    if (window.ClipboardItem) await navigator.clipboard.write([new ClipboardItem({ 'text/plain': content })]);
    else await navigator.clipboard.writeText(await (await content).text());
  } catch {
    await content; // throws the request's own error, if it failed
    throw new Error(`${blocked} Open ${location.origin}/_sim/${path} and copy the text manually.`);
  }
  return (await content).text();
}
