/** Lists that are partly in the document. They move the focus themselves. */
const LISTS = '[role="tree"], [role="table"]';
const HEADINGS = 'h1, h2, h3';

/**
 * Keeps the place of keyboards and screen readers when the focused element disappears or is disabled: browsers then forget the focus, and
 * the next Tab would begin at the top of the page. An element that is enabled again gets the focus back; for one that is gone, the closest
 * heading that is left gets the focus.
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
    // Browsers also send this event for an element that is about to disappear. One that stays was left by a click beside everything.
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

/** Returns the elements of the page's content that contain this one, the closest first. */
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
