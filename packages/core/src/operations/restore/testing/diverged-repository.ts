import { rowsOfHistory, writeModelStore, type ModelRow } from '../../../formats/mvcc/testing/model-store.ts';
import { CREATED_MS, TestRepository } from './repository-of.ts';

/** The last revision that all histories share. */
export const SHARED_TO = 6;
const NAMES = ['old', 'new', 'third'];
export const WRITER_IDS: Readonly<Record<string, string>> = {
  old: 'a'.repeat(16),
  new: 'b'.repeat(16),
  third: 'c'.repeat(16),
};

/** Each revision writes one key: `both-5` up to `SHARED_TO`, and then a key that names the history, such as `old-7`. */
export function keysOfHistory(name: string, revision: number): string[] {
  return Array.from({ length: revision - 1 }, (_, index) => `${index + 2 <= SHARED_TO ? 'both' : name}-${index + 2}`);
}

export function rowsOf(name: string, first: number, last: number): ModelRow[] {
  return rowsOfHistory(keysOfHistory(name, last).map((key) => [{ key }])).filter(({ main }) => main >= first);
}

/** Returns the time of the backup at an index of the list. The backups are a minute apart. */
export function timeAt(index: number): number {
  return CREATED_MS + index * 60_000;
}

/**
 * Builds a repository from a list of backups in the order of their times, such as `old 3, old 4-6, new 7-9, new 9 compacted`. A range is
 * a delta, and a single revision is a full snapshot. Every history but `old` began with a restore, and so has a new raft log.
 */
export async function divergedRepository(newPath: () => string, backups: string): Promise<TestRepository> {
  const repository = new TestRepository(newPath());
  for (const [index, backup] of backups.split(', ').entries()) {
    const [name = '', range = '', remark] = backup.split(' ');
    const [first = 0, last] = range.split('-').map(Number);
    if (last !== undefined) {
      const epoch = String(remark === 'restarted' ? 9 : NAMES.indexOf(name)).repeat(32);
      await repository.addDelta(rowsOf(name, first, last), { lastObservedMs: timeAt(index), epoch });
      continue;
    }
    const path = newPath();
    writeModelStore(path, rowsOf(name, 2, first), remark === 'compacted' ? { finished: first } : {});
    const manifest = { raftIndex: name === 'old' ? 100 + first : first, capturedBy: WRITER_IDS[name]! };
    await repository.addFull(path, { createdAtMs: timeAt(index), manifest });
  }
  return repository;
}
