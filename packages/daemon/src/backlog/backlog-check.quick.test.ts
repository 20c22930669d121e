import { mkdirSync, renameSync, utimesSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  EventWriter,
  fleetId,
  isStreamMissing,
  positionKey,
  positions,
  removeEventStream,
  type Bus,
} from '@etcd-ops/bus';
import { writerKey } from '@etcd-ops/core';
import { createLogger } from '@etcd-ops/service-kit';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { FenceFiles } from '@etcd-ops/writer';
import { storedSite } from '@etcd-ops/writer/testing';
import { describe, expect, test } from 'vitest';
import { addFull, captureBacklog, captureRows, rowsOf } from '../roles/testing/backlog.ts';
import { openPrivateBus } from '../run/private-store.ts';
import { readSetAsideProblems } from '../run/set-aside.ts';
import { BacklogCheck } from './backlog-check.ts';
import { hasWaiting } from './judge-backlog.ts';

const logger = createLogger({ level: 'silent', name: 'test' });
const OTHER = '0'.repeat(16);

/** The revisions 3 to 5 of the second timeline wait when the daemon starts. */
interface Scene {
  delta?: Parameters<typeof rowsOf>;
  full?: Parameters<typeof rowsOf>;
  /** The second at which each daemon last renewed its writer record. */
  renewed?: { own?: number; other?: number };
  isDamaged?: boolean;
  /** It is 0 for a host that was lost before its first delta. */
  uploaded?: number;
  /** What the watcher publishes after the start, in order: changes, or the revision from which it resumes. */
  later?: (Parameters<typeof rowsOf> | number)[];
}

async function startWith({ delta, full, renewed = { own: 1, other: 2 }, isDamaged, uploaded = 2, later = [] }: Scene) {
  await using starting = new AsyncDisposableStack();
  const { repository, spec: cluster, files } = starting.use(await storedSite());
  const options = { cluster, stateDir: dirname(files.fencePath), logger };
  const { bus } = starting.use(await openPrivateBus(options));
  await captureBacklog(bus, cluster, { uploaded });
  const renew = async (writer: string, second: number): Promise<void> => {
    await repository.addWriter({ writer, host: writer, endpoints: [] });
    utimesSync(repository.store.localPath(writerKey({ cluster: 'test', writer }))!, second, second);
  };
  if (renewed.own !== undefined) await renew(await fleetId(bus), renewed.own);
  if (renewed.other !== undefined) await renew(OTHER, renewed.other);
  const key = delta && (await repository.addDelta(rowsOf(...delta), { timeline: 2 }));
  if (isDamaged === true) await repository.store.put(key!, Buffer.alloc(4_096));
  // The snapshot is compacted, so that only its digest can be compared.
  if (full !== undefined) await addFull(repository, rowsOf(...full), { compacted: full[1] - 1 });
  const check = await BacklogCheck.open(bus, options);
  for (const step of later) await (typeof step === 'number' ? resume(bus, step) : captureRows(bus, rowsOf(...step)));
  const readFate = async (): Promise<string> => {
    if (await hasWaiting(bus, 'test')) return 'kept';
    return (await readSetAsideProblems(options.stateDir)).length > 0 ? 'set aside' : 'deleted';
  };
  const resources = starting.move();
  return { bus, check, options, repository, renew, readFate, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}

async function resume(bus: Bus, revision: number): Promise<void> {
  const { writer } = await EventWriter.open(bus, 'test');
  const common = { timeline: 2, clusterId: 1n, observedMs: 1, digest: null };
  await writer.publish({ ...common, kind: 'start', cause: 'resume', revision });
}

async function recordUploaded(bus: Bus, sequence: number): Promise<void> {
  const { value, revision } = (await positions(bus).get(positionKey('test')))!;
  await positions(bus).update(positionKey('test'), { ...value, sequence }, revision);
}

describe('the backlog with which a daemon starts', skipFor(missingServers()), () => {
  const other: Scene['delta'] = [3, 9, 'other'];

  test.for<[string, string, Scene]>([
    ['a successor with other rows', 'set aside', { delta: other }],
    ['a successor with these rows', 'deleted', { delta: [3, 9] }],
    ['a successor with a part of them', 'kept', { delta: [3, 4] }],
    ['a successor with only a full of other rows', 'set aside', { full: [2, 4, 'other'] }],
    ['a successor with only a full of a part of them', 'kept', { full: [2, 4] }],
    ['a successor with a damaged delta', 'set aside', { delta: [3, 4], isDamaged: true }],
    ['a successor in the same second', 'set aside', { delta: other, renewed: { own: 1, other: 1 } }],
    ['other rows, and only the record of a successor', 'set aside', { delta: other, renewed: { other: 1 } }],
    ['other rows, and no writer record', 'set aside', { delta: other, renewed: {} }],
    ['no delta and no successor', 'kept', { uploaded: 0, renewed: { own: 1 } }],
    ['its own deltas', 'kept', { delta: [3, 9], renewed: { own: 1 } }],
    ['its own deltas, and a predecessor', 'kept', { delta: [3, 9], renewed: { own: 2, other: 1 } }],
    ['these rows, after it has captured newer ones', 'kept', { delta: [3, 9], later: [[6, 12]] }],
    ['other rows, after it has captured newer ones', 'set aside', { delta: other, later: [[6, 12]] }],
    ['other rows, after it has resumed from them', 'set aside', { delta: other, later: [9, [10, 12]] }],
    ['a part of what follows its uploaded rows', 'kept', { delta: [3, 6], uploaded: 5, later: [5, [6, 8]] }],
    ['a part of them, after it has resumed', 'kept', { delta: [3, 4], later: [5, [6, 12]] }],
  ])('beside %s is %s', async ([, expected, scene], { signal }) => {
    await using site = await startWith(scene);
    expect(await site.check.discardIfReplaced(signal)).toBeUndefined();
    expect(await site.readFate()).toBe(expected);
    expect(await site.check.isReplaced(AbortSignal.abort()).catch(() => 'still due')).toBe(
      expected === 'kept' && scene.renewed !== undefined ? 'still due' : false,
    );
  });

  test('is kept while the store does not respond, and is compared afterwards', async ({ signal }) => {
    await using site = await startWith({ delta: other });
    expect(await site.check.discardIfReplaced(AbortSignal.abort())).toMatchObject({ error: { code: 'CANCELLED' } });
    expect(await site.readFate()).toBe('kept');
    expect([await site.check.isReplaced(signal), await site.check.isReplaced(signal)]).toEqual([true, true]);
  });

  test('is kept while the fence file is unreadable, and stays due for comparison', async ({ signal }) => {
    await using site = await startWith({ delta: other });
    mkdirSync(new FenceFiles(site.options.stateDir, site.options.cluster).fencePath);
    expect(await site.check.discardIfReplaced(signal)).toMatchObject({ error: { code: 'FENCE_UNREADABLE' } });
    expect([await site.readFate(), await site.check.isReplaced(signal)]).toEqual(['kept', true]);
  });

  test('is not judged if the comparison fails for another reason than damage', async ({ signal }) => {
    await using site = await startWith({ delta: [3, 4] });
    await removeEventStream(site.bus, 'test');
    await expect(site.check.isReplaced(signal)).rejects.toSatisfy(isStreamMissing);
  });

  test('is compared when a share is mounted late', async ({ signal }) => {
    await using site = await startWith({ delta: other });
    const { bucket } = site.options.cluster.store;
    renameSync(`${bucket}/test`, `${bucket}/unmounted`);
    expect(await site.check.isReplaced(signal)).toBe(false);
    renameSync(`${bucket}/unmounted`, `${bucket}/test`);
    expect(await site.check.isReplaced(signal)).toBe(true);
  });

  test.for([
    [2, true],
    [3, false],
  ] as const)('after the upload of %i of its 3 messages is compared again: %s', async ([count, isDue], { signal }) => {
    await using site = await startWith({ delta: other, renewed: { own: 1 } });
    await recordUploaded(site.bus, count);
    expect(await site.check.isReplaced(signal)).toBe(false);
    await site.renew(OTHER, 2);
    expect(await site.check.isReplaced(signal)).toBe(isDue);
  });

  test('needs no store if it is empty', async () => {
    await using site = await startWith({ delta: other });
    await recordUploaded(site.bus, 3);
    const check = await BacklogCheck.open(site.bus, site.options);
    expect(await check.isReplaced(AbortSignal.abort())).toBe(false);
  });
});
