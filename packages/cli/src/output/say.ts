import { type LocalizedText, terminalLanguage, visible, withCommandPrefix } from '@etcd-ops/texts';

/** Writes to standard error with control characters escaped, because names in the text may come from a cluster or a file. */
export function writeStderr(text: string): void {
  process.stderr.write(visible(withCommandPrefix(text)));
}

/** Prints a line to standard error in the user's language. */
export function tell(said: LocalizedText): void {
  writeStderr(`${said[terminalLanguage()]}\n`);
}

/** Prints a message as `tell` does, with `etcd-ops:` in front. */
export function say({ en, zh }: LocalizedText): void {
  tell({ en: `etcd-ops: ${en}`, zh: `etcd-ops: ${zh}` });
}
