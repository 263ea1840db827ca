// The form for a custom fault.
import { html, useState } from '../preact-htm.js';
import { call, Refusal } from './api.js';
import { kinds } from './commands.js';
import { Do, Input, pressOnEnter, Select } from './components.js';
import { persons, say } from './store.js';

/** longDelay exceeds the client's timeout of one minute, so that the two do not race. It is in real milliseconds. */
export const longDelay = 90000;

const methods = ['', 'GET', 'PUT', 'POST', 'PATCH', 'DELETE'];

/** numberProblem returns a hint unless a text is a whole number in a range. @param {string} text @param {number} least @param {number} [largest] */
function numberProblem(text, least, largest = 1e6) {
  const valid = /^\d+$/.test(text) && Number(text) >= least && Number(text) <= largest;
  return valid ? '' : `Enter a whole number from ${least} to ${largest.toLocaleString('en')}.`;
}

export function CustomFault() {
  const [f, set] = useState({ kind: 'refuse', status: '409', method: 'PUT', path: 'privateEndpoints/*', skip: '0', times: '1' });
  const [pathProblem, setPathProblem] = useState(''); // only the server knows its routes
  const change = (/** @type {string} */ name) => (/** @type {string} */ value) => {
    set({ ...f, [name]: value });
    if (name === 'path' || name === 'method') setPathProblem('');
  };
  const refuses = f.kind === 'refuse';
  const wrong = { status: refuses && numberProblem(f.status, 400, 599), path: pathProblem, skip: numberProblem(f.skip, 0), times: numberProblem(f.times, 1) };
  const add = async () => {
    try {
      await call('POST', 'faults', { kind: f.kind, method: f.method, path: f.path.trim(), skip: Number(f.skip), times: Number(f.times), mayMiss: true,
        ...(refuses && { status: Number(f.status) }), ...(f.kind === 'delay-reply' && { delay: `${persons(longDelay)}ms` }) });
      say('Added the fault');
    } catch (e) {
      if (!(e instanceof Refusal) || e.status !== 400) throw e;
      setPathProblem(e.message);
    }
  };
  const calls = `${f.method ? f.method + ' ' : ''}${f.times === '1' ? 'request' : 'requests'}${f.path ? ` to ${f.path}` : ''}`;
  return html`<section onKeyDown=${pressOnEnter('section', 'button')}><h3>Custom fault</h3><div class="two-columns">
    <${Select} label="Effect" value=${f.kind} set=${change('kind')} options=${Object.entries(kinds)}/>
    <${Input} label="Status code" type="number" min="400" max="599" value=${f.status} set=${change('status')} hint=${wrong.status} disabled=${!refuses}/>
    <${Select} label="Method" value=${f.method} set=${change('method')} options=${methods.map((m) => [m, m || 'any'])}/>
    <${Input} label="Path" value=${f.path} set=${change('path')} hint=${wrong.path} placeholder="any"/>
    <${Input} label="Requests to skip" type="number" min="0" value=${f.skip} set=${change('skip')} hint=${wrong.skip}/>
    <${Input} label="Requests to fail" type="number" min="1" value=${f.times} set=${change('times')} hint=${wrong.times}/></div>
    <${Do} does=${add} why=${Object.values(wrong).some(Boolean) && 'Correct the marked fields.'}
      note=${`Affects the next ${f.times === '1' ? '' : f.times + ' '}${calls}${f.skip !== '0' ? `, after skipping ${f.skip}. TiDB Cloud’s Digest challenge counts as a request` : ''}.${f.kind === 'delay-reply' ? ` The delay is ${longDelay / 1000} seconds.` : ''}`}>Add fault<//></section>`;
}
