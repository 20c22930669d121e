import { setTimeout as delay } from 'node:timers/promises';
import { openStore, readInventory, restorableRanges } from '@etcd-ops/core';
import { eventually, missingServers, NIGHTLY_ONLY, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, runCliOk, startS3Bucket } from '../fixture/index.ts';

/**
 * Takes the first backup of a busy etcd. The capture waits for its lease, which the store delays until a full snapshot is stored, or for
 * `delayMsMax`. A snapshot that the same run takes after the first one is never stored.
 */
async function backUpWithLateCapture(delayMsMax: number) {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  await using s3 = await startS3Bucket();
  await using store = await openStore(s3.spec);
  const fulls = async () => (await readInventory(store, 'prod')).timelines.flatMap((one) => one.fulls);
  const lease = Promise.withResolvers<void>();
  const isPut = (part: string) => s3.server.seen.some(({ method, url }) => method === 'PUT' && url.includes(part));
  s3.server.faults.add({
    operation: 'PutObject',
    matches: ({ key }) => key?.includes('/writer/') === true,
    effect: { kind: 'hold', until: lease.promise },
  });
  let firstRevision: string | undefined;
  s3.server.faults.add({
    operation: 'PutObject',
    matches: ({ key = '' }) => {
      const revision = /\/full\/(\d+)/.exec(key)?.[1];
      return revision !== undefined && revision !== (firstRevision ??= revision);
    },
    effect: { kind: 'hold', until: new Promise(() => undefined) },
  });
  const where = ['--cluster-name', 'prod', '--endpoints', etcd.endpoint, '--state-dir', scratch.file('state')];
  const ended = new AbortController();
  const backup = runCliOk(['snapshot', '--once', ...s3.flags, ...where]).finally(() => ended.abort());
  const write = async (): Promise<void> => {
    await eventually(() => expect(isPut('/writer/')).toBe(true));
    const startedMs = performance.now();
    for (const keys = new Keys(etcd); !ended.signal.aborted; await delay(50)) {
      await keys.put('busy', 'yes');
      if (performance.now() - startedMs > delayMsMax || (await fulls()).length > 0) lease.resolve();
    }
  };
  await Promise.all([backup, write()]);
  const inventory = await readInventory(store, 'prod');
  const { deltas } = inventory.timelines.at(-1)!;
  return { ranges: restorableRanges(inventory), lastCaptured: deltas.at(-1)?.last ?? 0 };
}

test('a first backup waits for a late capture, and leaves no gap', skipFor(missingServers()), async () => {
  const { ranges, lastCaptured } = await backUpWithLateCapture(12_000);
  expect(ranges).toHaveLength(1);
  expect(ranges[0]!.to).toBeGreaterThanOrEqual(lastCaptured);
});

test(
  'a capture that begins after the snapshot gets another snapshot',
  skipFor(missingServers() ?? NIGHTLY_ONLY),
  async () => {
    const { ranges, lastCaptured } = await backUpWithLateCapture(Infinity);
    expect(ranges.at(-1)!.to).toBeGreaterThanOrEqual(lastCaptured);
  },
);
