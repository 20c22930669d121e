import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { RepositorySource } from '../repository-source.ts';
import { TTLS, type Change } from './mirror-pair.ts';

/** The source reaches one revision a minute, and a later timeline a day later. */
export const timeOf = (revision: number, timeline = 1): number => Date.UTC(2026, 0, timeline, 0, revision);

/** Adds a put to each transaction, so that one that deletes only absent keys makes a revision, too. The first is revision 2. */
export function asRevisions(transactions: readonly (readonly Change[])[]): Change[][] {
  return transactions.map((changes) => [{ key: 'z', value: 'z', lease: 0n }, ...changes]);
}

/** A repository to which a test adds chosen parts of histories. */
export function modelBackups() {
  const scratch = tempDir();
  const backups = new TestRepository(scratch.file('backups'));
  const cache = { directory: scratch.file('cache'), bytesMax: 0, ageMsMax: 0 };
  const repository = new RepositorySource({ store: backups.store, readInventory: () => backups.inventory(), cache });
  const of = (history: readonly (readonly Change[])[], timeline = 1) => {
    const rows = rowsOfHistory(
      history.map((changes) =>
        changes.map(({ key, value, lease }) =>
          value === undefined ? { key, deleted: true } : { key, value: Buffer.from(value), lease },
        ),
      ),
    );
    const last = history.length + 1;
    return {
      last,
      addFull: async (revision: number): Promise<void> => {
        const path = scratch.file(`full-${timeline}-${revision}`);
        writeModelStore(
          path,
          rows.filter(({ main }) => main <= revision),
          { finished: revision, scheduled: revision },
        );
        await backups.addFull(path, { timeline, createdAtMs: timeOf(revision, timeline) });
      },
      addDelta: async (first: number, end = last): Promise<void> => {
        const leases = [...TTLS].map(([id, grantedTtlSeconds]) => ({
          id,
          grantedTtlSeconds,
          askedAtRevision: first,
          source: 'file' as const,
        }));
        const own = rows.filter(({ main }) => main >= first && main <= end);
        await backups.addDelta(own, { timeline, leases, lastObservedMs: timeOf(own.at(-1)!.main, timeline) });
      },
    };
  };
  return { options: { repository }, stored: backups, of, [Symbol.asyncDispose]: () => scratch.remove() };
}
