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
  let focusedList: Element | null = null;
  let ancestors: readonly Element[] = [];
  let wasDisabled = false;
  // Record the ancestors now, because a removed element no longer has them.
  addEventListener('focusin', ({ target }) => {
    if (!(target instanceof HTMLElement)) return;
    lastFocused = target;
    focusedList = target.closest(LISTS);
    ancestors = ancestorsOf(target);
    wasDisabled = false;
  });
  addEventListener('focusout', ({ relatedTarget }) => {
    // Nothing is lost if the focus moves to another element or another window.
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
    // Wait while the element is disabled. The focus is lost only if it has fallen back to the body.
    if (isDisabled || document.activeElement !== document.body) return;
    if (lastFocused.isConnected) {
      if (wasDisabled) lastFocused.focus({ preventScroll: true });
      return;
    }
    if (focusedList?.isConnected === true) return;
    const heading = headingNear(ancestors);
    if (heading === undefined) return;
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
  });
  observer.observe(root, { childList: true, subtree: true, attributeFilter: ['disabled'] });
}

/** Returns the ancestors of an element within the page's content, nearest first. */
function ancestorsOf(element: Element): Element[] {
  const ancestors: Element[] = [];
  let parent = element.parentElement;
  while (parent !== null && parent.closest('main') !== null) {
    ancestors.push(parent);
    parent = parent.parentElement;
  }
  return ancestors;
}

/** Finds the heading to focus, and prefers that of an open dialog. */
function headingNear(ancestors: readonly Element[]): HTMLElement | undefined {
  const dialog = document.querySelector<HTMLElement>('dialog[open] h2');
  if (dialog !== null) return dialog;
  const remaining = ancestors.filter(({ isConnected }) => isConnected);
  for (const container of [...remaining, ...document.querySelectorAll('main')]) {
    const heading = container.querySelector<HTMLElement>(HEADINGS);
    if (heading !== null) return heading;
  }
  return undefined;
}
