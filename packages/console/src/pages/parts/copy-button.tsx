import { useState, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Icon } from './icon.tsx';
import { useShortcuts } from './shortcuts.tsx';

/**
 * A button that copies text to the clipboard.
 * @param props `shortcut` is a letter that presses the button. `isMain` marks copying as the main action of the page.
 */
export function CopyButton(props: { text: string; shortcut?: string; isMain?: boolean }): ReactNode {
  const { text, shortcut, isMain = false } = props;
  const texts = useTexts();
  const [copied, setCopied] = useState<string>();
  const copy = (): void => {
    void navigator.clipboard.writeText(text).then(() => setCopied(text));
  };
  useShortcuts(shortcut === undefined ? {} : { [shortcut]: copy });
  return (
    <button type="button" className={isMain ? 'button main' : 'button bare'} onClick={copy}>
      <Icon sign={copied === text ? 'check' : 'copy'} />
      <span aria-live="polite">{copied === text ? texts.copied : isMain ? texts.copyCommand : texts.copy}</span>
    </button>
  );
}
