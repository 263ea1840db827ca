// Saving, loading and resetting the simulator state.
import { html, useState } from '../preact-htm.js';
import { actives } from './active-faults.js';
import { ask, call, messageOf, Refusal } from './api.js';
import { Do, Head } from './components.js';
import { CopyEnvironment, outdatedVariables, variables } from './connect.js';
import { jobs } from './jobs.js';
import { go, within } from './routing.js';
import { endpoints, many } from './rows.js';
import { changed, say, store, useStore } from './store.js';

/**
 * Report is what a load did. faults are the names of those that the file kept active.
 * @typedef {{name: string, faults: string[], variables: string[], resumed: boolean}} Report
 */

/** save downloads the simulator state as a file. */
export async function save() {
  const file = document.createElement('a'), text = await ask('GET', 'state').catch((e) => {
    throw e instanceof Refusal ? new Refusal(`Could not save the state. ${e.message}`) : e;
  });
  file.href = URL.createObjectURL(new Blob([text], { type: 'application/json' }));
  file.download = 'privatelinksim.json';
  file.click();
  setTimeout(() => URL.revokeObjectURL(file.href), 60000);
}

/** chooseFile opens the confirmation for the selected state file. @param {HTMLInputElement} input */
export function chooseFile(input) {
  store.file = input.files?.[0] || null;
  input.value = '';
  say(''); // an error is about the previous file
  if (store.file) go(within('load'));
}

/** replaceState sends a request that replaces the simulator state, and reports whether a paused clock has resumed. @param {() => Promise<unknown>} request */
async function replaceState(request) {
  const before = await variables(), wasPaused = store.status?.clock.paused;
  store.replacing = true;
  await request().catch((e) => {
    store.replacing = false;
    changed();
    throw e;
  });
  store.oldVariables ??= before; // clients may still have those from before an earlier load
  changed();
  return Boolean(wasPaused && !(await call('GET', 'clock')).paused);
}

/** loadError returns the message without the name of the Go function. @param {unknown} e */
const loadError = (e) => messageOf(e).replace(/: simulator: load(: not a saved state)?/, '');

/** load replaces the simulator state with a file. @param {File} file @param {(report: Report) => void} show */
async function load(file, show) {
  const resumed = await replaceState(() => call('PUT', 'state', file)).catch((e) => {
    throw new Error(`Could not load ${file.name}. ${loadError(e)}`);
  });
  show({ name: file.name, faults: actives(await call('GET', 'faults')).map((a) => a.name), variables: await outdatedVariables(), resumed });
  store.file = null;
  changed();
}

/** reset restores the initial state. If that cancels jobs, their message stays. */
async function reset() {
  const cancels = jobs().length > 0, resumed = await replaceState(() => call('POST', 'reset'));
  if (!cancels) say(`The simulator was reset${resumed ? ', and its clock has resumed' : ''}.`);
  go('#/endpoints');
}

/** replaced describes what a reset or a load removes. */
const replaced = () => `${many(endpoints().length, 'endpoint')}, the timeline and all other simulator state. ${
  jobs().length ? `It also cancels this tab’s unfinished changes to ${many(jobs().length, 'endpoint')}. ` : ''}Client credentials remain valid, but the IDs in your environment variables can change.${
  store.status?.clock.paused ? ' The paused clock will resume.' : ''}`;

const saveFirst = () => html`<${Do} does=${save} done="Saved privatelinksim.json">Save first<//>`;

/** Loaded reports what a load did. It uses the past tense for what can change while it is open. @param {Report} result */
function Loaded({ name, faults, variables: names, resumed }) {
  const effects = [
    ['Variables', names.length ? `Changed: ${names.join(', ')}.` : 'No variables have changed.'],
    ['Faults', faults.length ? `Request faults were cleared. The file kept these active: ${faults.join('; ')}.` : 'All faults were cleared.'],
    ['Clock', `The clock was set to the saved time.${resumed ? ' It was paused, and the load resumed it.' : ''}`],
    ['Timing', store.status?.instant ? 'Operations now finish instantly, even while the clock is paused.' : `Operations now take simulated time. The clock runs at ${store.status?.pace} × real time.`],
    ['Timeline', 'The timeline was rebuilt from the file. It has only the changes, and does not show what clients received.'],
  ];
  return html`<h2 class="verdict">Loaded ${name}</h2><p class="cause">${names.length ? 'Values that your clients use have changed. Their old credentials remain valid.' : 'The IDs and credentials have not changed.'}</p>
    ${names.length > 0 && html`<${CopyEnvironment}/>`}
    <section><ul class="todo">${effects.map(([title, text]) => html`<li key=${title} class="one"><span><b>${title}</b><span class="soft">${text}</span></span></li>`)}</ul></section>`;
}

/** Load asks for confirmation before it replaces the simulator state, and then reports the result. */
export function Load() {
  const { file } = useStore(), head = html`<${Head} back=${within()}>Load<//>`;
  const [loaded, show] = useState(/** @type {Report | null} */ (null)); // it is outdated once the user has left the panel
  if (loaded && !file) return html`${head}<div role="status">${!store.replacing && html`<${Loaded} ...${loaded}/>`}</div>`; // the report needs the new status
  if (!file) return html`${head}<h2 class="verdict">No file selected</h2><p class="cause">Select Load in the bottom bar to choose a state file.</p>`;
  return html`${head}<h2 class="verdict">Load ${file.name}?</h2>
    <p class="cause">This replaces ${replaced()}</p>
    <${Do} about=${file} kind="main danger" does=${() => load(file, show)} more=${saveFirst()}>Replace state<//>`;
}

/** Reset asks for confirmation before it resets the simulator. */
export const Reset = () => html`<${Head} back=${within()}>Reset<//><h2 class="verdict">Reset the simulator?</h2>
  <p class="cause">This deletes ${replaced()}</p>
  <${Do} kind="main danger" does=${reset} more=${saveFirst()}>Reset simulator<//>`;
