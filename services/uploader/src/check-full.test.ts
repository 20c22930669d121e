import { BoltFile, digestOfRevision, isEtcdOpsError, orError } from '@etcd-ops/core';
import { rowsOfHistory, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { HistoryAnchor } from './anchor.ts';
import { checkFull, checkFullAgain, type FullCheckOptions } from './check-full.ts';

const scratch = tempDir();
const [path, cluster] = [scratch.file('full'), 'prod'];
const { signal } = new AbortController();
const REVISIONS = [2, 3, 4, 5, 6];
/** The full snapshot ends at revision 5, and is compacted at revision 2. */
const rows = rowsOfHistory(['a', 'b', 'c', 'd'].map((key) => [{ key, valueBytes: 1 }]));
beforeAll(() => writeModelStore(path, rows, { scheduled: 2, finished: 2 }));
afterAll(() => scratch.remove());

function anchorAt(revision: number, history: 'same' | 'other'): HistoryAnchor {
  using file = BoltFile.open(path);
  const own = history === 'same' ? digestOfRevision(file, revision)?.digest : undefined;
  return { timeline: 1, revision, digest: own ?? 'ab'.repeat(32), clusterId: undefined };
}

const check = (anchor: HistoryAnchor | undefined, more: Partial<FullCheckOptions> = {}) =>
  checkFull({ path, cluster, anchor, runs: undefined, headRevision: 5, clusterId: 1n, stale: false, signal, ...more });

/** Returns the error code for each of the revisions that is refused. */
async function failuresByRevision(run: (revision: number) => Promise<unknown>): Promise<Record<number, string>> {
  const failures: Record<number, string> = {};
  for (const revision of REVISIONS) {
    const outcome = await orError(() => run(revision));
    if (isEtcdOpsError(outcome)) failures[revision] = outcome.code;
  }
  return failures;
}

test('a full must hold the captured rows, unless they are compacted, or it is stale and ends before them', async () => {
  expect(await failuresByRevision((at) => check(anchorAt(at, 'same')))).toEqual({ 6: 'CLUSTER_FORKED' });
  expect(await failuresByRevision((at) => check(anchorAt(at, 'other'), { stale: true }))).toEqual({
    3: 'CLUSTER_FORKED',
    4: 'CLUSTER_FORKED',
    5: 'CLUSTER_FORKED',
  });
});

test('a full must reach the revision that was read before it', async () => {
  expect(await failuresByRevision((headRevision) => check(undefined, { headRevision }))).toEqual({
    6: 'SNAPSHOT_INCOMPLETE',
  });
});

test('rows that were captured during the transfer are compared, up to the last revision of the full', async () => {
  const before = anchorAt(3, 'same');
  const checked = await check(before);
  const again = (history: 'same' | 'other') =>
    failuresByRevision(async (at) => checkFullAgain(path, checked, { cluster, before, now: anchorAt(at, history) }));
  expect(await again('same')).toEqual({});
  expect(await again('other')).toEqual({ 4: 'CLUSTER_FORKED', 5: 'CLUSTER_FORKED' });
});
