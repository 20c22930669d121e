import { ERROR_CODES, type ErrorCode } from '@etcd-ops/core';
import { EXIT_CODES } from '@etcd-ops/cli';

const BEGIN = '<!-- made by tools/docs/src/write-docs.ts -->';
const END = '<!-- end of what is made -->';

/** Names and remedies of these do not tell what is wrong. */
const WITH_CAUSE: ReadonlySet<ErrorCode> = new Set([
  'NEWEST_NOT_RESTORABLE',
  'HOST_FILES_MISSING',
  'MIRROR_RANGE_CHANGED',
  'MEMBER_ALONE',
  'ETCD_NO_LOGIN',
  'STORE_UNSAFE',
  'KEYS_LOST',
  'BACKUP_OF_OTHERS',
  'BUS_FENCED',
]);

/** Returns the part of docs/operations/failures.md that lists exit codes, each with its failures. */
export function failureTables(): string {
  const codes = Object.entries(ERROR_CODES) as [ErrorCode, (typeof ERROR_CODES)[ErrorCode]][];
  return [
    BEGIN,
    '',
    'An error says what failed and why, and what to do, often in more detail than here. ↻: may disappear by itself, so the daemon repeats the work. A process killed by a signal returns 128 plus its number.',
    '',
    ...Object.entries(EXIT_CODES).flatMap(([exitCode, meaning]) => [
      `- **${exitCode}**: ${meaning.en}`,
      ...failureList(codes.filter(([, { exit }]) => String(exit) === exitCode)),
    ]),
    '',
    END,
  ].join('\n');
}

/** Failures with the same remedy share an item. */
function failureList(codes: readonly [ErrorCode, (typeof ERROR_CODES)[ErrorCode]][]): string[] {
  const byRemedy = Map.groupBy(
    codes,
    ([code, { cause, remedy, retriable }]) =>
      `${WITH_CAUSE.has(code) ? `${cause} ` : ''}${remedy}${retriable ? ' ↻' : ''}`,
  );
  return [...byRemedy].map(([what, members]) => `  - \`${members.map(([code]) => code).join(', ')}\`: ${what}`);
}

/**
 * Replaces the list in the page.
 * @throws Error when the page has no place for them.
 */
export function withFailureTables(page: string): string {
  const begin = page.indexOf(BEGIN);
  const end = page.indexOf(END);
  if (begin < 0 || end < begin) {
    throw new Error(`docs/operations/failures.md has no part between "${BEGIN}" and "${END}"`);
  }
  return page.slice(0, begin) + failureTables() + page.slice(end + END.length);
}
