/** Selects the virtualized lists, which manage their own focus. */
const LISTS = '[role="tree"], [role="table"]';
const HEADINGS = 'h1, h2, h3';

/**
 * Preserves the keyboard focus when the focused element is removed or disabled. Browsers drop the focus in that case, so the next Tab would
 * start at the top of the page. A disabled element gets the focus back when it is enabled again. If the element was removed, the nearest
 * remaining heading gets the focus.
 */
export function keepFocus(root: HTMLElement): void {
  let last: HTMLElement | undefined;
  let list: Element | null = null;
  let around: readonly Element[] = [];
  let wasDisabled = false;
  addEventListener('focusin', ({ target }) => {
    if (!(target instanceof HTMLElement)) return;
    last = target;
    list = target.closest(LISTS);
    around = partsAround(target);
    wasDisabled = false;
  });
  addEventListener('focusout', ({ relatedTarget }) => {
    if (relatedTarget !== null || !document.hasFocus()) return;
    const left = last;
    // Check again later, because browsers also send this event when an element is about to be removed. If the element still exists at that
    // time, it lost the focus because the user clicked the background.
    setTimeout(() => {
      const stays = left?.isConnected === true && !left.matches(':disabled') && document.activeElement !== left;
      if (stays && last === left) last = undefined;
    });
  });
  const observer = new MutationObserver(() => {
    if (last === undefined) return;
    const isDisabled = last.isConnected && last.matches(':disabled');
    wasDisabled ||= isDisabled;
    if (isDisabled || document.activeElement !== document.body) return;
    if (last.isConnected) {
      if (wasDisabled) last.focus({ preventScroll: true });
      return;
    }
    if (list?.isConnected === true) return;
    const heading = headingNear(around);
    if (heading === undefined) return;
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
  });
  observer.observe(root, { childList: true, subtree: true, attributeFilter: ['disabled'] });
}

/** Returns the ancestors of an element within the page's content, nearest first. */
function partsAround(element: Element): Element[] {
  const parts: Element[] = [];
  let part = element.parentElement;
  while (part !== null && part.closest('main') !== null) {
    parts.push(part);
    part = part.parentElement;
  }
  return parts;
}

/** Finds the heading to focus, and prefers that of an open dialog. */
function headingNear(around: readonly Element[]): HTMLElement | undefined {
  const dialog = document.querySelector<HTMLElement>('dialog[open] h2');
  if (dialog !== null) return dialog;
  const parts = around.filter(({ isConnected }) => isConnected);
  for (const part of [...parts, ...document.querySelectorAll('main')]) {
    const heading = part.querySelector<HTMLElement>(HEADINGS);
    if (heading !== null) return heading;
  }
  return undefined;
}
