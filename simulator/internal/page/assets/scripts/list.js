// Shared list behavior: the filter bar, stable row order and keyboard navigation.
import { html, useRef } from '../preact-htm.js';
import { go, link, read, within } from './routing.js';
import { phone } from './components.js';
import { leaveField } from './focus.js';
import { selectRows } from './picks.js';
import { store } from './store.js';

/** @typedef {import('./routing.js').Address} Address */

/** refilter returns the current URL fragment with a different filter. @param {Address} at @param {{only?: string, text?: string}} filter */
const refilter = (at, filter) => link(at.panel, at.parts, { ...at, ...filter });

/**
 * Bar shows a list's categories with their counts, and the filter field.
 * @param {{at: Address, label: string, choices: [string, string, number | '', unknown?][], fresh?: unknown, more?: unknown}} props
 */
export function Bar({ at, label, choices, fresh, more }) {
  return html`<div class="bar"><nav class="counts" aria-label="Show">${choices.map(([only, name, n, mark]) => html`<a key=${only} href=${refilter(at, { only })}
      aria-label=${`${name} ${n}`.trim()} aria-current=${at.only === only ? 'true' : undefined}>${mark}<span class=${mark ? 'word' : ''}>${name}</span>${n !== '' && html` <b class=${n === 0 ? 'soft' : ''} style=${{ minWidth: `${String(choices[0][2]).length}ch` }}>${n}</b>`}</a>`)}</nav>${fresh}
    <label class="filter push"><span class="hidden">${label}</span><input id="filter" type="search" placeholder="Filter" value=${at.text}
      onInput=${(/** @type {{target: HTMLInputElement}} */ e) => go(refilter(at, { text: e.target.value }), true)}/><kbd aria-hidden="true">/</kbd></label>${more}</div>`;
}

/** inUse reports whether the list's rows have the pointer or the focus. @param {HTMLElement | null} list */
const inUse = (list) => !!list?.querySelector('table')?.matches(':hover, :focus-within');

/**
 * useOrder keeps rows where they are while the pointer or the focus is in the list.
 * @template {{key: string}} T
 * @param {T[]} rows
 * @param {{current: HTMLElement | null}} list
 * @returns {T[]}
 */
export function useOrder(rows, list) {
  const last = useRef(/** @type {Map<string, number>} */ (new Map()));
  const held = inUse(list.current), order = last.current;
  const sorted = held ? rows.map((r, i) => /** @type {[T, number]} */ ([r, order.get(r.key) ?? order.size + i])).sort((a, b) => a[1] - b[1]).map(([r]) => r) : rows;
  if (sorted.some((r, i) => order.get(r.key) !== i) || order.size !== sorted.length) last.current = new Map(sorted.map((r, i) => [r.key, i]));
  return sorted;
}

/**
 * useLatest withholds new rows while the list has the pointer or the focus. It returns the rows to
 * show, the number of withheld rows, and a function that reveals them.
 * @template {{number: number}} T
 * @param {T[]} rows the latest first
 * @param {{current: HTMLElement | null}} list
 * @returns {[T[], number, () => void]}
 */
export function useLatest(rows, list) {
  const top = useRef(0);
  if (!inUse(list.current) || !top.current) top.current = rows[0]?.number || 0;
  const newer = rows.findIndex((r) => r.number <= top.current);
  return [newer > 0 ? rows.slice(newer) : rows, Math.max(newer, 0), () => { top.current = rows[0].number; }];
}

/** onKey handles the keyboard shortcuts to move, select, filter and close. @param {KeyboardEvent} event */
export function onKey(event) {
  const target = /** @type {HTMLElement} */ (event.target), filter = /** @type {HTMLInputElement | null} */ (document.querySelector('#filter'));
  const at = read(location.hash);
  if (event.key === 'Escape') {
    if (target !== filter && target.matches('input:not([type=checkbox]), select')) {
      leaveField(target);
      return;
    }
    if (target === filter) leaveField(target);
    const open = at.panel !== at.view || at.parts.length > 0;
    if ((at.text || at.only) && (target === filter || !open)) {
      go(refilter(at, { text: '', only: '' }), true);
    } else if (open) {
      if (target.closest('.panel')) /** @type {HTMLElement | null} */ (document.querySelector('.rows .name a[aria-current]'))?.focus();
      go(within());
    } else selectRows([]);
    return;
  }
  if (event.metaKey || event.ctrlKey || event.altKey || target.matches('input:not([type=checkbox]), select, textarea, pre')) return;
  if (event.key === '/') {
    event.preventDefault();
    filter?.focus();
    return;
  }
  const links = /** @type {HTMLAnchorElement[]} */ (Array.from(document.querySelectorAll('.rows .name a')));
  if (event.key === 'Enter' && target.matches('.rows .name a')) {
    event.preventDefault();
    go(/** @type {HTMLAnchorElement} */ (target).hash);
    /** @type {HTMLElement | null} */ (document.querySelector('.panel'))?.focus();
    return;
  }
  if (event.key === 'x') (target.closest('.rows tr') || document.querySelector('.rows tr.chosen'))?.querySelector('input')?.click();
  const step = { j: 1, ArrowDown: 1, k: -1, ArrowUp: -1 }[event.key];
  if (!step || !links.length || target.closest('.panel') && event.key.startsWith('Arrow')) return; // arrows scroll the panel
  event.preventDefault();
  const focused = links.findIndex((a) => a.closest('tr')?.contains(target)), from = focused < 0 ? links.findIndex((a) => a.ariaCurrent) : focused;
  const next = links[Math.max(0, Math.min(links.length - 1, from + step))];
  next.focus();
  // The panel follows, unless it would cover the list or end a selection.
  if (!phone() && !store.picked.size && at.panel !== 'clean') go(next.hash, true);
}
