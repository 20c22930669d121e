import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { LocalizedText } from '@etcd-ops/texts';
import { say } from './say.ts';

/**
 * The diagnostics channel on which the core package sends notices for the user. The name is repeated here instead of imported, because some
 * commands do not load that package.
 */
const CHANNEL = 'etcd-ops:notice';

/** Prints each distinct notice of the core to standard error, until the result is disposed. */
export function printNotices(): Disposable {
  const printed = new Set<string>();
  const print = (message: unknown): void => {
    const notice = message as LocalizedText;
    if (!printed.has(notice.en)) say(notice);
    printed.add(notice.en);
  };
  subscribe(CHANNEL, print);
  return { [Symbol.dispose]: () => void unsubscribe(CHANNEL, print) };
}
