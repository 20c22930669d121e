/** Selects the virtualized lists, which manage their own focus. */
const LISTS = '[role="tree"], [role="table"]';
const HEADINGS = 'h1, h2, h3';

/**
 * Preserves the keyboard focus when the focused element is removed or disabled. Browsers drop the focus in that case, so the next Tab would
 * start at the top of the page. A disabled element gets the focus back when it is enabled again. If the element was removed, the nearest
 * remaining heading gets the focus.
 */
export function keepFocus(root: HTMLElement): void {
  let lastFocused: HTMLElement | undefined;
  let list: Element | null = null;
  let ancestors: readonly Element[] = [];
  let wasDisabled = false;
  addEventListener('focusin', ({ target }) => {
    if (!(target instanceof HTMLElement)) return;
    lastFocused = target;
    list = target.closest(LISTS);
    ancestors = ancestorsOf(target);
    wasDisabled = false;
  });
  addEventListener('focusout', ({ relatedTarget }) => {
    if (relatedTarget !== null || !document.hasFocus()) return;
    const blurred = lastFocused;
    // Check again later, because browsers also send this event when an element is about to be removed. If the element still exists at that
    // time, it lost the focus because the user clicked the background.
    setTimeout(() => {
      const wasBlurredByUser =
        blurred?.isConnected === true && !blurred.matches(':disabled') && document.activeElement !== blurred;
      if (wasBlurredByUser && lastFocused === blurred) lastFocused = undefined;
    });
  });
  const observer = new MutationObserver(() => {
    if (lastFocused === undefined) return;
    const isDisabled = lastFocused.isConnected && lastFocused.matches(':disabled');
    wasDisabled ||= isDisabled;
    if (isDisabled || document.activeElement !== document.body) return;
    if (lastFocused.isConnected) {
      if (wasDisabled) lastFocused.focus({ preventScroll: true });
      return;
    }
    if (list?.isConnected === true) return;
    const heading = headingNear(ancestors);
    if (heading === undefined) return;
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
  });
  observer.observe(root, { childList: true, subtree: true, attributeFilter: ['disabled'] });
}

/** Returns the ancestors of an element within the page's content, nearest first. */
function ancestorsOf(element: Element): Element[] {
  const parts: Element[] = [];
  let part = element.parentElement;
  while (part !== null && part.closest('main') !== null) {
    parts.push(part);
    part = part.parentElement;
  }
  return parts;
}

/** Finds the heading to focus, and prefers that of an open dialog. */
function headingNear(ancestors: readonly Element[]): HTMLElement | undefined {
  const dialog = document.querySelector<HTMLElement>('dialog[open] h2');
  if (dialog !== null) return dialog;
  const parts = ancestors.filter(({ isConnected }) => isConnected);
  for (const part of [...parts, ...document.querySelectorAll('main')]) {
    const heading = part.querySelector<HTMLElement>(HEADINGS);
    if (heading !== null) return heading;
  }
  return undefined;
}
