import { systemClock } from '@etcd-ops/core';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { KeyMapping, MirrorTarget, readLeaseRecords, type StoredRequests } from '@etcd-ops/etcd-client/mirror-records';
import { createMetrics, type Logger } from '@etcd-ops/service-kit';
import { skipFor, eventually, faultProxy, missingServers, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { LiveSource } from './live-source.ts';
import { createMirrorMetrics } from './metrics.ts';
import { Mirror } from './mirror.ts';
import type { MirrorOptions } from './mirror-options.ts';

const reason = missingServers();
const STOPPED = { code: 'MIRROR_RANGE_CHANGED' };

interface Running extends AsyncDisposable {
  /** The outcome of the run, or its error. */
  ended: Promise<unknown>;
  hasEnded: () => boolean;
  state: () => string | undefined;
}

async function put(keys: EtcdKeys, key: string, value: string | undefined, lease = 0n): Promise<number> {
  const write = { key: Buffer.from(key), value: value === undefined ? undefined : Buffer.from(value), lease };
  return (await keys.write([], [write])).revision;
}

describe('a mirror between two running clusters', skipFor(reason), () => {
  let etcds: [TestEtcd, TestEtcd];
  let source: EtcdKeys;
  let target: EtcdKeys;
  beforeAll(async () => {
    etcds = await Promise.all([startEtcd(), startEtcd()]);
    source = new EtcdKeys({ endpoints: etcds[0].endpoints });
    target = new EtcdKeys({ endpoints: etcds[1].endpoints });
  });
  afterAll(async () => {
    for (const keys of [source, target]) keys?.[Symbol.dispose]();
    for (const etcd of etcds ?? []) await etcd[Symbol.asyncDispose]();
  });

  /** Mirrors the keys below `<name>/`. */
  function start(name: string, options: Partial<MirrorOptions> = {}): Running {
    const stop = new AbortController();
    const { mapping = new KeyMapping(`${name}/`, `${name}/`) } = options;
    const metrics = createMirrorMetrics(createMetrics('mirror'), name);
    const mirror = new Mirror({
      name,
      cluster: 'prod',
      mapping,
      keys: target,
      repository: undefined,
      metrics,
      signal: stop.signal,
      live: new LiveSource(source, { mapping, mayBeOther: false, clock: systemClock }),
      leases: 'keep',
      leaseUnknownTtlSeconds: 60,
      foreignWrites: 'refuse',
      replace: false,
      isOtherCluster: false,
      delayMs: 0,
      pollMs: 60_000,
      clock: systemClock,
      logger: { info: () => {}, warn: () => {} } as unknown as Logger,
      ...options,
    });
    let hasEnded = false;
    const ended = mirror
      .run()
      .catch((error: unknown) => error)
      .finally(() => void (hasEnded = true));
    return {
      ended,
      hasEnded: () => hasEnded,
      state: () => metrics.lag().state,
      async [Symbol.asyncDispose]() {
        stop.abort();
        await ended;
        mirror[Symbol.dispose]();
      },
    };
  }

  const found = async (key: string) => (await target.read([Buffer.from(key)]))[0];
  const valueOf = async (key: string): Promise<string | undefined> => (await found(key))?.value.toString();

  async function recordsOf(name: string): Promise<MirrorTarget> {
    const records = new MirrorTarget(target, { name });
    await records.load();
    return records;
  }

  async function writeRequests(name: string, requests: Omit<StoredRequests, 'version'>): Promise<void> {
    await eventually(async () => {
      const records = await recordsOf(name);
      return (await records.writeRequests({ ...records.requests, ...requests })) === 'done';
    });
  }

  /** Starts a mirror of the key `<name>/a`, and waits for the end of its first copy. */
  async function following(name: string, options: Partial<MirrorOptions> = {}): Promise<Running> {
    await put(source, `${name}/a`, 'first');
    const mirror = start(name, options);
    await eventually(async () => (await valueOf(`${name}/a`)) === 'first' && mirror.state() === 'following');
    await eventually(async () => (await recordsOf(name)).checkpoint?.copying !== true);
    return mirror;
  }

  async function paused(name: string, options: Partial<MirrorOptions> = {}): Promise<Running> {
    const mirror = await following(name, options);
    await writeRequests(name, { paused: true });
    await eventually(() => mirror.state() === 'paused');
    return mirror;
  }

  async function expectStopped(mirror: Running, key: string): Promise<void> {
    await eventually(async () => mirror.hasEnded() || (await valueOf(key)) !== 'of a client');
    expect(await valueOf(key)).toBe('of a client');
    expect(await mirror.ended).toMatchObject(STOPPED);
  }

  test('notices a write of a client also during a pause', async () => {
    await using mirror = await paused('pause', { pollMs: 100 });
    await put(target, 'pause/a', 'of a client');
    await expectStopped(mirror, 'pause/a');
  });

  test('does not overwrite what a client wrote while the mirror was cut off and its leases ran out', async () => {
    await put(source, 'cut/leased', '1', await source.grantLease(600));
    await using proxy = await faultProxy(etcds[1].endpoint);
    using keys = new EtcdKeys({ endpoints: [proxy.url] });
    await using mirror = await following('cut', { keys });
    proxy.faults.refuse = true;
    proxy.cut();
    const [lease] = await readLeaseRecords(target, 'cut');
    await etcds[1].etcdctl('lease', 'revoke', lease!.id.toString(16));
    await put(target, 'cut/new', 'of a client');
    await put(source, 'cut/leased', '2', lease!.source);
    proxy.faults.refuse = false;
    await expectStopped(mirror, 'cut/new');
  });

  test('ends when its checkpoint is gone, instead of replacing what the range holds', async () => {
    await using mirror = await following('gone');
    const emptied = { key: Buffer.from('/etcd-ops/mirror/gone/checkpoint'), value: undefined, lease: 0n };
    await target.write([], [emptied, { key: Buffer.from('gone/new'), value: Buffer.from('of a client'), lease: 0n }]);
    // Its next transaction is refused before it looks for other clients.
    await put(source, 'gone/a', 'second');
    await expectStopped(mirror, 'gone/new');
  });

  test('refuses a range that got data while the first copy waited for its source', async () => {
    await using proxy = await faultProxy(etcds[0].endpoint);
    proxy.faults.refuse = true;
    using keys = new EtcdKeys({ endpoints: [proxy.url] });
    const mapping = new KeyMapping('late/', 'late/');
    const live = new LiveSource(keys, { mapping, mayBeOther: false, clock: systemClock });
    await using mirror = start('late', { live });
    await eventually(() => mirror.state() !== undefined);
    await put(target, 'late/new', 'of a client');
    proxy.faults.refuse = false;
    await eventually(async () => mirror.hasEnded() || (await valueOf('late/new')) === undefined);
    expect(await valueOf('late/new')).toBe('of a client');
    expect(await mirror.ended).toMatchObject({ code: 'MIRROR_RANGE_OCCUPIED' });
  });

  test('of two different mirrors that begin under one name, one is refused', async () => {
    await put(source, 'one/a', '1');
    await put(source, 'two/a', '2');
    await using one = start('twice', { mapping: new KeyMapping('one/', 'one/') });
    await using two = start('twice', { mapping: new KeyMapping('two/', 'two/') });
    const copied = async (): Promise<number> =>
      (await target.read(['one/a', 'two/a'].map((key) => Buffer.from(key)))).length;
    await eventually(async () => (await copied()) > 0 && (one.hasEnded() || two.hasEnded()));
    expect(await Promise.race([one.ended, two.ended])).toMatchObject({ code: 'MIRROR_RANGE_OCCUPIED' });
    expect(await copied()).toBe(1);
  });

  test('skips deletions that were made before the request, although it reads them later', async () => {
    await using _mirror = await paused('skip');
    await put(source, 'skip/a', undefined);
    await writeRequests('skip', { skips: [{ deletionsBelow: 'skip/', beforeMs: Date.now() - 1 }], paused: false });
    await put(source, 'skip/b', 'later');
    await eventually(async () => (await valueOf('skip/b')) === 'later');
    expect(await valueOf('skip/a')).toBe('first');
    await put(source, 'skip/b', undefined);
    await eventually(async () => (await valueOf('skip/b')) === undefined);
  });

  test('gives keys their leases when an earlier run wrote them without', async () => {
    await put(source, 'mode/leased', '1', await source.grantLease(600));
    await (await following('mode', { leases: 'none' }))[Symbol.asyncDispose]();
    await using _mirror = start('mode');
    await put(source, 'mode/a', 'second');
    await eventually(async () => (await valueOf('mode/a')) === 'second');
    await eventually(async () => (await recordsOf('mode')).checkpoint?.copying !== true);
    expect(await target.grantedTtl((await found('mode/leased'))!.lease)).toBe(600);
  });

  test('the checkpoint of a quiet prefix follows the source, which then may compact', async () => {
    await using _mirror = await following('quiet');
    const revision = await put(source, 'elsewhere', '1');
    await eventually(async () => (await recordsOf('quiet')).checkpoint?.revision === revision);
  });
});
