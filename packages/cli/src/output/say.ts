import { type LocalizedText, terminalLanguage } from '@etcd-ops/texts';

/** Prints a line for people, in their language. */
export function tell(said: LocalizedText): void {
  process.stderr.write(`${said[terminalLanguage()]}\n`);
}

/** The same, after the name of the program. */
export function say({ en, zh }: LocalizedText): void {
  tell({ en: `etcd-ops: ${en}`, zh: `etcd-ops: ${zh}` });
}
