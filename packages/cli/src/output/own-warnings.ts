import { terminalLanguage, warningIn } from '@etcd-ops/messages';

/** Returns warnings about a restore point in the user's language. Only for text: in JSON they are always English. */
export function ownWarnings(warnings: readonly string[]): string[] {
  const language = terminalLanguage();
  return warnings.map((warning) => warningIn(language, warning));
}
