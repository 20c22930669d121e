import { useState, type ReactNode } from 'react';
import { useTexts } from '../base/preferences.ts';
import { Icon } from './icon.tsx';
import { useShortcuts } from './shortcuts.tsx';

/** @param props `shortcut`: a letter that presses it. */
export function CopyButton({ text, shortcut }: { text: string; shortcut?: string }): ReactNode {
  const texts = useTexts();
  const [copied, setCopied] = useState<string>();
  const copy = (): void => {
    void navigator.clipboard.writeText(text).then(() => setCopied(text));
  };
  useShortcuts(shortcut === undefined ? {} : { [shortcut]: copy });
  return (
    <button type="button" className="button bare" onClick={copy}>
      <Icon sign={copied === text ? 'check' : 'copy'} />
      <span aria-live="polite">{copied === text ? texts.copied : texts.copy}</span>
    </button>
  );
}
