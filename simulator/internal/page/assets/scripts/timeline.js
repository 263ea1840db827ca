// The timeline of requests and commands, each with its effects nested below it.
import { html, useRef, useState } from '../preact-htm.js';
import { link, within } from './routing.js';
import { brokenStates, deeds, failed, folded, shownDeeds } from './entries.js';
import { Bar, useLatest } from './list.js';
import { Icon } from './components.js';
import { many } from './rows.js';
import { store, useStore } from './store.js';
import { clockTime, dayName, span } from './time.js';
import { Sentence } from './summary.js';

const page = 100; // number of entries shown initially

/** @param {{at: import('./routing.js').Address}} props */
export function Timeline({ at }) {
  useStore();
  const [n, more] = useState(page);
  const shown = shownDeeds(at), wrong = deeds().filter(failed);
  const ref = useRef(/** @type {HTMLElement | null} */ (null));
  const [found, newer, letIn] = useLatest(at.only === 'all' ? shown : folded(shown), ref);
  const chosen = Number(at.parts[0]);
  const first = store.entries[0]?.Number || 1;
  if (!store.snapshot) return html`<div class="list"><p class="empty">Connecting…</p></div>`;
  /** @type {[string, import('./entries.js').Deed[]][]} */
  const days = [];
  for (const d of found.slice(0, n)) {
    const day = dayName(d.at) + (d.replayed ? ', rebuilt from a state file' : '');
    if (days.at(-1)?.[0] !== day) days.push([day, []]);
    days.at(-1)?.[1].push(d);
  }
  const [heading, hint] = whyEmpty(at);
  const fresh = newer > 0 && html`<button type="button" class="small" onClick=${() => { letIn(); more((/** @type {number} */ m) => m + 1); }}>${newer} new</button>`;
  return html`<div class="list" ref=${ref}><${Bar} at=${at} label="Filter the timeline" fresh=${fresh} more=${html`<a class="button phone" href=${within('timeline', ['export'])}>Export</a>`}
    choices=${[['', 'Changes', ''], ['failed', 'Failed requests', wrong.length], ['all', 'All requests', '']]}/>
    ${found.length ? html`<table class="rows time"><caption class="hidden">Timeline, newest first</caption>${days.map(([day, of]) => html`<tbody key=${day}>
      <tr class="day"><th scope="rowgroup" colspan="4">${day}</th></tr>${of.map((d) => html`<${Happened} key=${d.number} d=${d} at=${at} chosen=${d.number === chosen}/>`)}</tbody>`)}</table>`
      : html`<div class="empty"><h2>${heading}</h2><p>${hint}</p></div>`}
    ${found.length > n && html`<p class="end"><button type="button" onClick=${() => more(n + 4 * page)}>Show earlier entries</button></p>`}
    ${found.length <= n && first > 1 && html`<p class="end soft">The journal has dropped ${many(first - 1, 'earlier entry', 'earlier entries')}.</p>`}</div>`;
}

/** whyEmpty returns the heading and the hint for an empty timeline. @param {import('./routing.js').Address} at */
function whyEmpty(at) {
  if (at.text) return [`No entries match “${at.text}”`, 'You can filter by client, endpoint, subnet, cluster or state.'];
  if (at.only === 'failed') return ['No failed requests', 'Endpoints that have failed are in the Endpoints view.'];
  return ['No activity yet', 'Connect a client to the simulator, or create an endpoint.'];
}

/** @param {{d: import('./entries.js').Deed, at: import('./routing.js').Address, chosen: boolean}} props */
const Happened = ({ d, at, chosen }) => html`<tr class=${chosen ? 'chosen' : undefined}><td class="soft">${clockTime(d.at)}</td><td class="who"><${Icon} name=${d.icon}/><span>${d.who}</span></td>
    <td class="name"><a href=${link('timeline', [String(d.number)], at)} aria-current=${chosen ? 'true' : undefined}><${Sentence} d=${d} who=${false}/></a></td><td class="to ${d.bad && !d.challenge ? 'bad' : 'soft'}">${d.result}</td></tr>
  ${d.effects.filter((f) => !f.minor && f.at > d.at).map((f) => html`<tr class="fx" key=${f.number}><td>+${span(f.at - d.at, true)}</td><td>${f.who}</td><td class="cut">${f.what}</td><td class=${f.word === 'Active' ? 'good' : brokenStates.includes(f.word) ? 'bad' : undefined}>${f.word}</td></tr>`)}`;
