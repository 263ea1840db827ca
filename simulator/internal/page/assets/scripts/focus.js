// Keeps the keyboard focus in the panel when the focused control is disabled or removed.

/**
 * keepFocus moves a lost focus to the wizard's current step, or else to the panel. A button that
 * was disabled while it was busy gets the focus back. It returns a function that stops watching.
 * @param {HTMLElement} panel
 */
export function keepFocus(panel) {
  /** @type {HTMLElement | null} */
  let focused = null;
  let wasDisabled = false;
  const listening = new AbortController(), { signal } = listening;
  addEventListener('focusin', ({ target }) => {
    focused = target instanceof HTMLElement && panel.contains(target) ? target : null;
    wasDisabled = false;
  }, { signal });
  addEventListener('pointerdown', () => { focused = null; }, { signal });
  const observer = new MutationObserver(() => {
    if (!focused) return;
    if (!focused.isConnected || focused.matches('.steps > li:not(.now)')) {
      /** @type {HTMLElement} */ (panel.querySelector('.steps > .now') || panel).focus({ preventScroll: true });
    } else if (focused.matches(':disabled')) {
      wasDisabled = true;
    } else if (wasDisabled) {
      focused.focus({ preventScroll: true });
    }
  });
  observer.observe(panel, { subtree: true, childList: true, attributeFilter: ['disabled', 'class'] });
  return () => {
    listening.abort();
    observer.disconnect();
  };
}
