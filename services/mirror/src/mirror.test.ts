import { EtcdOpsError, systemClock, type RestoreTarget } from '@etcd-ops/core';
import type { KeyWrite } from '@etcd-ops/etcd-client';
import {
  checkpointKey,
  KeyMapping,
  MirrorTarget,
  type NewCheckpoint,
  type Skip,
} from '@etcd-ops/etcd-client/mirror-records';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import type { Logger } from '@etcd-ops/service-kit';
import { expect, test } from 'vitest';
import { claimRange } from './claim-range.ts';
import { LiveSource } from './live-source.ts';
import type { MirrorMetrics } from './metrics.ts';
import { Mirror } from './mirror.ts';
import type { MirrorOptions } from './mirror-options.ts';
import type { MirrorLeases } from './mirror-leases.ts';
import { RangeGuard } from './range-guard.ts';
import { RepositorySource } from './repository-source.ts';
import { RequestsChanged, StateCopier } from './state-copier.ts';

const CHECKPOINT: NewCheckpoint = {
  source: { cluster: 'prod', clusterId: 'cdf8', timeline: 1 },
  prefix: '',
  toPrefix: 'copy/',
  leases: 'keep',
  revision: 5,
};
const mapping = new KeyMapping('', 'copy/');
const writeOf = (key: string): KeyWrite => ({ key: Buffer.from(key), value: Buffer.from('1'), lease: 0n });

test('what another run of the same mirror wrote is not taken for a write of another client', async () => {
  const { keys } = new MemoryEtcd();
  const other = new MirrorTarget(keys, { name: 'prod' });
  const target = new MirrorTarget(keys, { name: 'prod', onWritten: (revision) => guard.claim(revision) });
  const metrics = { foreign: () => {} } as unknown as MirrorMetrics;
  const logger = { warn: () => {} } as unknown as Logger;
  const hasLostLeases = (): Promise<boolean> => Promise.resolve(false);
  using guard = new RangeGuard(target, {
    keys,
    mapping,
    clock: systemClock,
    logger,
    metrics,
    hasLostLeases,
    foreignWrites: 'refuse',
  });
  await target.load();
  await target.advance([writeOf('copy/a')], CHECKPOINT);
  guard.watch();
  await other.load();
  await other.advance([writeOf('copy/a')], { ...CHECKPOINT, revision: 6 });
  await expect(guard.judge()).rejects.toThrow(RequestsChanged);
  expect(await guard.reload()).toBe('equal');
  expect(await guard.judge()).toBe('equal');
  // Now a refused write shows it first.
  await other.advance([writeOf('copy/b')], { ...CHECKPOINT, revision: 7 });
  expect(await target.advance([writeOf('copy/b')], { ...CHECKPOINT, revision: 7 })).toBe('changed');
  expect(await guard.reload()).toBe('equal');
  expect(await guard.judge()).toBe('equal');
  await target.advance([writeOf('copy/b')], { ...CHECKPOINT, revision: 8 });
  expect(await guard.judge()).toBe('equal');

  await keys.write([], [writeOf('copy/a')]);
  await expect(guard.judge()).rejects.toMatchObject({ code: 'MIRROR_RANGE_CHANGED' });
  await other.load();
  expect(other.checkpoint).toMatchObject({ revision: 8, changedKey: 'copy/a' });
});

test.each([
  ['overwrite', 'changed'],
  ['report', 'equal'],
] as const)('a write of another client is counted, and with %s the mirror goes on', async (foreignWrites, outcome) => {
  const { keys } = new MemoryEtcd();
  const target = new MirrorTarget(keys, { name: 'prod', onWritten: (revision) => guard.claim(revision) });
  let count = 0;
  const metrics = { foreign: (found: number) => void (count += found) } as unknown as MirrorMetrics;
  const logger = { warn: () => {} } as unknown as Logger;
  const hasLostLeases = (): Promise<boolean> => Promise.resolve(false);
  using guard = new RangeGuard(target, {
    keys,
    mapping,
    clock: systemClock,
    logger,
    metrics,
    hasLostLeases,
    foreignWrites,
  });
  await target.load();
  await target.advance([writeOf('copy/a')], CHECKPOINT);
  guard.watch();
  await keys.write([], [writeOf('copy/a')]);
  await keys.write([], [writeOf('elsewhere')]);
  expect(await guard.judge()).toBe(outcome);
  expect(await guard.judge()).toBe('equal');
  expect(count).toBe(1);
});

test('lost leases do not hide what other clients put while no mirror ran', async () => {
  const { keys } = new MemoryEtcd();
  const target = new MirrorTarget(keys, { name: 'prod' });
  const metrics = { foreign: () => {} } as unknown as MirrorMetrics;
  const logger = { warn: () => {} } as unknown as Logger;
  const hasLostLeases = (): Promise<boolean> => Promise.resolve(true);
  using guard = new RangeGuard(target, {
    keys,
    mapping,
    clock: systemClock,
    logger,
    metrics,
    hasLostLeases,
    foreignWrites: 'refuse',
  });
  await target.load();
  await target.advance([writeOf('copy/a'), writeOf('copy/b')], CHECKPOINT);
  await keys.write([], [{ ...writeOf('copy/a'), value: undefined }]);
  expect(await guard.begin(await target.load(), { replace: false })).toBe('changed');
  await keys.write([], [writeOf('copy/b')]);
  expect(await guard.begin(await target.load(), { replace: true })).toBe('equal');
  const begun = guard.begin(await target.load(), { replace: false });
  await expect(begun).rejects.toMatchObject({ code: 'MIRROR_RANGE_CHANGED', facts: { key: 'copy/b' } });
});

test('a write of another client is found before the next transaction, also when the watch lags', async () => {
  const memory = new MemoryEtcd();
  const { keys } = memory;
  const target = new MirrorTarget(keys, { name: 'prod', onWritten: (revision) => guard.claim(revision) });
  const metrics = { foreign: () => {} } as unknown as MirrorMetrics;
  const logger = { warn: () => {} } as unknown as Logger;
  const hasLostLeases = (): Promise<boolean> => Promise.resolve(false);
  using guard = new RangeGuard(target, {
    keys,
    mapping,
    clock: systemClock,
    logger,
    metrics,
    hasLostLeases,
    foreignWrites: 'refuse',
  });
  await target.advance([writeOf('copy/a')], CHECKPOINT);
  guard.watch();
  const deliver = memory.keys.delayWatches();
  await keys.write([], [writeOf('copy/b')]);
  await target.advance([writeOf('copy/a')], { ...CHECKPOINT, revision: 6 });
  setImmediate(deliver);
  await expect(guard.judge()).rejects.toMatchObject({ code: 'MIRROR_RANGE_CHANGED', facts: { key: 'copy/b' } });
});

test('a cluster is not copied into its own range', async () => {
  const { keys } = new MemoryEtcd();
  await keys.write([], [writeOf('a')]);
  const target = new MirrorTarget(keys, { name: 'prod' });
  const copier = new StateCopier({
    name: 'prod',
    cluster: 'prod',
    mapping,
    keys,
    target,
    leases: {} as unknown as MirrorLeases,
    leaseMode: 'none',
    leaseUnknownTtlSeconds: 60,
    signal: new AbortController().signal,
    onBegun: () => {},
    isOtherCluster: false,
    beforeBegin: () => Promise.resolve(),
  });
  const source = new LiveSource(keys, { mapping, mayBeOther: false, clock: systemClock });
  await expect(copier.copy(await source.newest(undefined))).rejects.toMatchObject({ code: 'MIRROR_ONTO_SOURCE' });
  // Nor does the checkpoint stay, with which a copy from an older backup would pass for one that goes on.
  expect(await keys.read([Buffer.from('copy/a'), checkpointKey('prod')])).toEqual([]);
});

function mirrorOf(options: Pick<MirrorOptions, 'keys' | 'repository' | 'foreignWrites'>, said: string[] = []): Mirror {
  return new Mirror({
    ...options,
    name: 'prod',
    cluster: 'prod',
    mapping,
    leases: 'none',
    leaseUnknownTtlSeconds: 60,
    replace: false,
    isOtherCluster: false,
    delayMs: 0,
    pollMs: 1_000,
    clock: systemClock,
    logger: {
      info: (_event: string, { reason }: { reason?: string }) => reason !== undefined && said.push(reason),
      warn: (event: string) => said.push(event),
    } as unknown as Logger,
    metrics: { state: () => {}, reached: () => {} } as unknown as MirrorMetrics,
    signal: new AbortController().signal,
  });
}

test('the next process still compares the range when one ended before it could', async () => {
  const { keys } = new MemoryEtcd();
  const target = new MirrorTarget(keys, { name: 'prod' });
  await target.advance([writeOf('copy/a')], { ...CHECKPOINT, changedKey: 'copy/a' });
  const repository = { find: () => Promise.reject(new Error('the process ends')) } as unknown as RepositorySource;
  using mirror = mirrorOf({ keys, repository, foreignWrites: 'overwrite' });
  await expect(mirror.bringTo({ kind: 'latest' })).rejects.toThrow('the process ends');
  await target.load();
  expect(target.checkpoint).not.toHaveProperty('changedKey');
  const next = { name: 'prod', cluster: 'prod', keys, mapping, foreignWrites: 'refuse', replace: false } as const;
  expect(await claimRange(target, next)).toEqual({ mustCompare: true });
});

test.each<[string, Skip, boolean]>([
  ['a skipped transaction', { revision: 7 }, true],
  ['skipped deletions', { deletionsBelow: 'b', beforeMs: 1 }, true],
  ['a transaction that is still to come', { revision: 10 }, false],
])('warns when missing deltas leave the skipped keys in doubt: %s', async (_, skip, isSaid) => {
  const { keys } = new MemoryEtcd();
  const target = new MirrorTarget(keys, { name: 'prod' });
  await target.advance([writeOf('copy/a')], CHECKPOINT);
  await target.writeRequests({ version: 1, skips: [skip] });
  const said: string[] = [];
  const point = { plan: { timeline: 1, revision: 9 }, inventory: { timelines: [] }, clusterId: 'cdf8' };
  const moment = {
    get: () => Promise.resolve(undefined),
    async *range() {
      yield { key: Buffer.from('a'), value: Buffer.from('new'), lease: 0n };
    },
    async *versions() {
      yield { revision: 8, put: {} };
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  const repository = Object.assign(new RepositorySource({} as never), {
    find: ({ kind }: RestoreTarget) =>
      kind === 'latest'
        ? Promise.resolve(point)
        : Promise.reject(new EtcdOpsError('REVISION_NOT_RESTORABLE', { message: 'removed' })),
    open: () => Promise.resolve(moment),
    deltasFrom: () => undefined,
  }) as unknown as RepositorySource;
  using mirror = mirrorOf({ keys, repository, foreignWrites: 'refuse' }, said);
  expect(await mirror.bringTo({ kind: 'latest' })).toBe(true);
  expect(String((await keys.read([Buffer.from('copy/a')]))[0]!.value)).toBe('new');
  expect(said).toEqual(['deltas-missing', ...(isSaid ? ['mirror-keys-kept'] : [])]);
});
