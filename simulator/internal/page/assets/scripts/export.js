// Exports the entries that the timeline shows.
import { html } from '../preact-htm.js';
import { copyResponse } from './clipboard.js';
import { Do } from './components.js';
import { shownDeeds } from './entries.js';
import { many } from './rows.js';
import { say } from './store.js';

const mermaidLimit = 50000; // characters, the default of Mermaid's maxTextSize

/** rangesOf formats entry numbers for the control API, such as 3,7-9. The number 0 selects nothing. @param {number[]} numbers */
function rangesOf(numbers) {
  const set = new Set(numbers);
  return [...set].filter((n) => !set.has(n - 1)).map((first) => {
    let last = first;
    while (set.has(last + 1)) last++;
    return last > first ? `${first}-${last}` : first;
  }).join() || '0';
}

/** copyDiagram copies a Mermaid diagram, and warns if Mermaid would not draw it. @param {string} path */
async function copyDiagram(path) {
  const { length } = await copyResponse(path);
  if (length <= mermaidLimit) say('Copied the diagram');
  else say(`Copied the diagram, but it exceeds Mermaid’s default limit of ${mermaidLimit.toLocaleString('en')} characters. Filter the timeline to shorten it.`, 'bad');
}

/** contentsOf describes what an export contains. @param {number} entries @param {number} requests among the entries */
function contentsOf(entries, requests) {
  if (!entries) return 'The timeline shows no entries to export.';
  const all = `An export contains the ${many(entries, 'entry', 'entries')} that the timeline shows.`;
  if (!requests) return `${all} A HAR file has only requests, so it would be empty.`;
  return requests < entries ? `${all} A HAR file has only the ${many(requests, 'request')} among them.` : all;
}

/** @param {{at: import('./routing.js').Address}} props */
export function Export({ at }) {
  const shown = shownDeeds(at), entries = rangesOf(shown.flatMap((d) => [d.number, ...d.effects.filter((f) => !f.minor).map((f) => f.number)]));
  const requests = shown.filter((d) => d.action).length;
  const path = (/** @type {string} */ format) => `journal?format=${format}&entries=${entries}`;
  return html`<section><h3>Export</h3><p class="cause">${contentsOf(shown.length, requests)}</p><div class="group-buttons">
    <a class="button small" href=${'/_sim/' + path('har')} download="privatelinksim.har">HAR file</a>
    <a class="button small" href=${'/_sim/' + path('text')} download="privatelinksim.txt">Text</a>
    <${Do} repeatable kind="small" does=${() => copyDiagram(path('mermaid'))}>Copy Mermaid diagram<//></div></section>`;
}
