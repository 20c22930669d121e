import { useEffect, useRef, type ReactNode } from 'react';
import { prefer, preferences, usePreferences, useTexts } from '../base/preferences.ts';

/** Binds actions to single keys, or to two-key sequences such as `g t`. It ignores keys that are typed into a field. */
export function useShortcuts(actions: Readonly<Record<string, () => void>>): void {
  // The ref lets the listener be added only once, and still call the actions of the latest render.
  const latestActions = useRef(actions);
  latestActions.current = actions;
  useEffect(() => {
    let pendingPrefix = '';
    const onKey = (event: KeyboardEvent): void => {
      // The editor is in a shadow tree, so `event.target` would only be its host element.
      const [target] = event.composedPath();
      const isTyping = target instanceof HTMLElement && target.matches('input, textarea, select, [contenteditable]');
      if (isTyping || event.isComposing || event.ctrlKey || event.metaKey || event.altKey) return;
      if (!preferences().shortcuts || event.defaultPrevented) return;
      // Ignore shortcuts while a dialog is open.
      if (document.querySelector('dialog[open]') !== null) return;
      const sequence = `${pendingPrefix} ${event.key}`;
      const action = latestActions.current[sequence] ?? latestActions.current[event.key];
      // Every two-key sequence begins with `g`.
      pendingPrefix = event.key === 'g' ? 'g' : '';
      if (action === undefined) return;
      event.preventDefault();
      action();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
}

export function ShortcutList(props: {
  dialog: React.RefObject<HTMLDialogElement | null>;
  isFleet: boolean;
  canRestore: boolean;
}): ReactNode {
  const { dialog, isFleet, canRestore } = props;
  const texts = useTexts();
  const { shortcuts } = usePreferences();
  const entries = [
    ...(isFleet ? [texts.fleetShortcut] : []),
    ...(canRestore ? [texts.restoreShortcut] : []),
    ...texts.shortcutList,
  ];
  return (
    <dialog ref={dialog} aria-labelledby="shortcuts">
      <h2 id="shortcuts">{texts.shortcuts}</h2>
      <dl className="shortcuts">
        {entries.map(([keys, meaning]) => (
          <div key={meaning}>
            <dt>
              {keys.split(' ').map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
      <label className="check">
        <input type="checkbox" checked={shortcuts} onChange={() => prefer({ shortcuts: !shortcuts })} />
        {texts.shortcutsOn}
      </label>
      <button type="button" className="button" onClick={() => dialog.current?.close()}>
        {texts.close}
      </button>
    </dialog>
  );
}
