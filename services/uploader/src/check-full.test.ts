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
/** The full ends at revision 5, and is compacted at 2. */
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

async function outcomesOf(run: (revision: number) => Promise<unknown>): Promise<string> {
  const outcomes = await Promise.all(REVISIONS.map((revision) => orError(() => run(revision))));
  return outcomes.map((outcome) => (isEtcdOpsError(outcome) ? outcome.code : 'ok')).join(' ');
}

test('a full must hold the captured rows, unless they are compacted, or it is stale and ends before them', async () => {
  expect(await outcomesOf((at) => check(anchorAt(at, 'same')))).toBe('ok ok ok ok CLUSTER_FORKED');
  expect(await outcomesOf((at) => check(anchorAt(at, 'other'), { stale: true }))).toBe(
    'ok CLUSTER_FORKED CLUSTER_FORKED CLUSTER_FORKED ok',
  );
});

test('a full must reach the revision that was read before it', async () => {
  expect(await outcomesOf((headRevision) => check(undefined, { headRevision }))).toBe(
    'ok ok ok ok SNAPSHOT_INCOMPLETE',
  );
});

test('rows that were captured during the transfer are compared, up to the last revision of the full', async () => {
  const before = anchorAt(3, 'same');
  const checked = await check(before);
  const again = (history: 'same' | 'other') =>
    outcomesOf(async (at) => checkFullAgain(path, checked, { cluster, before, now: anchorAt(at, history) }));
  expect([await again('same'), await again('other')]).toEqual([
    'ok ok ok ok ok',
    'ok ok CLUSTER_FORKED CLUSTER_FORKED ok',
  ]);
});
