import { type LocalizedText, terminalLanguage, visible } from '@etcd-ops/texts';

/** Names in a text may come from a cluster or a file, so none of their control characters reaches the terminal. */
export function writeStderr(text: string): void {
  process.stderr.write(visible(text));
}

/** Prints a line for people, in their language. */
export function tell(said: LocalizedText): void {
  writeStderr(`${said[terminalLanguage()]}\n`);
}

/** Prints a message as `tell` does, with `etcd-ops:` in front. */
export function say({ en, zh }: LocalizedText): void {
  tell({ en: `etcd-ops: ${en}`, zh: `etcd-ops: ${zh}` });
}
