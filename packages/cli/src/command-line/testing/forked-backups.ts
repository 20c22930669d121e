import { restorableRanges } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';

/** The text of every value, which an encrypted object must not show. */
export const VALUE = 'clear-text';
const ROWS = rowsOfHistory(Array.from({ length: 31 }, (_, at) => [{ key: `k${at % 3}`, value: Buffer.from(VALUE) }]));
const TIMELINES = [
  { timeline: 1, day: 1, fulls: [2, 12, 22], deltaEnds: [7, 12, 17, 22, 27, 32] },
  { timeline: 2, day: 5, fulls: [22], deltaEnds: [24, 26] },
];

/**
 * Returns backups for commands that run in the process of a test. Timeline 1 has the revisions 2 to 32, and timeline 2 has 22 to 26. A
 * revision is reached at the hour of its number, counted from 2026-01-01 and 2026-01-05 in UTC.
 */
export async function forkedBackups() {
  const scratch = tempDir();
  const bucket = scratch.file('backups');
  const repository = new TestRepository(bucket);
  for (const { timeline, day, fulls, deltaEnds } of TIMELINES) {
    const timeOf = (revision: number): number => Date.UTC(2026, 0, day, revision);
    const rowsOf = (after: number, last: number) => ROWS.filter(({ main }) => main > after && main <= last);
    for (const revision of fulls) {
      const path = scratch.file(`full-${timeline}-${revision}`);
      writeModelStore(path, rowsOf(0, revision), { finished: revision, scheduled: revision });
      await repository.addFull(path, { timeline, createdAtMs: timeOf(revision), cause: 'schedule' });
    }
    for (const [at, last] of deltaEnds.entries()) {
      const rows = rowsOf(deltaEnds[at - 1] ?? fulls[0]!, last);
      await repository.addDelta(rows, { timeline, lastObservedMs: timeOf(last) });
    }
  }
  const flags = ['--bucket', bucket, '--cluster-name', 'test', '-o', 'json'];
  return { scratch, repository, flags, [Symbol.asyncDispose]: () => scratch.remove() };
}

export type ForkedBackups = Awaited<ReturnType<typeof forkedBackups>>;

/** Returns what can be restored: `2-32@1 22-26@2`. */
export async function restorableIn(repository: TestRepository): Promise<string> {
  const ranges = restorableRanges(await repository.inventory());
  return ranges.map(({ from, to, timeline }) => `${from}-${to}@${timeline}`).join(' ');
}

export async function keysIn({ store }: TestRepository): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list('test/')) keys.push(key);
  return keys;
}
