import { type LocalizedText, ownText, terminalLanguage, warningTexts, withShownTimes } from '@etcd-ops/texts';
import type { Warning } from '@etcd-ops/core';
import { TERMINAL } from './reach-flags.ts';
import { writeStderr } from './say.ts';

/** Returns warnings about a restore point in the user's language, for text output. Warnings in JSON are always in English. */
export function ownWarnings(warnings: readonly (Warning | string)[]): string[] {
  const language = terminalLanguage();
  return warnings.map((warning) =>
    typeof warning === 'string' ? withShownTimes(warning) : warningTexts(warning, TERMINAL)[language],
  );
}

/** Prints warnings to standard error, for a command whose output has no place for them. */
export function sayWarnings(warnings: readonly Warning[]): void {
  for (const warning of ownWarnings(warnings)) writeStderr(`etcd-ops: ${warning}\n`);
}

/** Returns warnings as the last rows of a table of names and values. */
export function noteRows(warnings: readonly (Warning | string)[]): string[][] {
  return ownWarnings(warnings).map((warning) => [ownText({ en: 'note', zh: '注意' }), warning]);
}

/** Keeps only the English text of each warning, because JSON output is not translated. */
export function withEnglishWarnings<Item extends { warnings: readonly LocalizedText[] }>(
  item: Item,
): Omit<Item, 'warnings'> & { warnings: string[] } {
  return { ...item, warnings: item.warnings.map(({ en }) => en) };
}
