import { ensureEventStream, streamFacts } from '@etcd-ops/bus';
import { HARD_LOAD_FLAGS } from '@etcd-ops/etcd-client/testing';
import { eventually, findBinary, missingBinary, startEtcd, tempDir, useRealTimeouts } from '@etcd-ops/test-kit';
import { openEtcd3 } from '@etcd-ops/etcd-client';
import { describe, expect, it } from 'vitest';
import { burst, CLUSTER, headOf, IMPATIENT, put, WatcherFixture } from '../testing/watcher-fixture.ts';
import { expectSameRows } from '../testing/same-rows.ts';

const MIB = 2 ** 20;

describe('flow control', () => {
  const need = (ctx: { skip: (reason: string) => void }): void => {
    if (findBinary('etcd') === undefined) ctx.skip(missingBinary('etcd'));
    if (findBinary('nats-server') === undefined) ctx.skip(missingBinary('nats-server'));
  };

  it('cancels a watch that is paused for long, shows the lag, and catches up completely later', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd, { eventBytesMax: 2 * MIB });
    await using watcher = await fixture.startWatcher({ stalledMsMax: 300, gatheredBytesMax: MIB });
    await watcher.watching();
    // No uploader stores and trims: the stream is full after 2 MiB, and the watcher holds 1 MiB more.
    await burst(etcd, 120, { valueBytes: 50_000 });
    const head = await headOf(etcd);
    await eventually(async () => (await watcher.metric('watcher_lag_revisions')) > 30);
    await eventually(async () => (await watcher.metric('watcher_lag_seconds')) > 1);
    await ensureEventStream(fixture.bus, CLUSTER, { bytesMax: 256 * MIB });
    await eventually(async () => (await fixture.capturedRevision()) === head);
    await eventually(async () => (await watcher.metric('watcher_lag_revisions')) === 0);
    // The cancelled watch may have delivered everything, and the next session begins after a pause.
    await eventually(async () => (await watcher.metric('watcher_sessions_total')) > 1);
    expect(await watcher.metric('watcher_blocked_seconds_total')).toBeGreaterThan(0);
    await expectSameRows(fixture, etcd.endpoint, { after: 1, timeline: 1, dir: dir.path });
    expect((await fixture.starts()).map(({ cause }) => cause)).toEqual(['first']);
  });

  it('shows a growing lag while NATS is down, and catches up afterwards', async (ctx) => {
    useRealTimeouts();
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd);
    await using watcher = await fixture.startWatcher({}, IMPATIENT);
    await watcher.watching();
    await put(etcd, 3);
    await eventually(async () => (await fixture.capturedRevision()) === 4);
    await fixture.nats.kill();
    await burst(etcd, 1_000, { valueBytes: 1_000 });
    await eventually(async () => (await watcher.metric('watcher_lag_revisions')) >= 1_000);
    expect(await watcher.metric('watcher_watching')).toBe(0);
    await fixture.nats.start();
    const head = await headOf(etcd);
    await eventually(async () => (await fixture.capturedRevision()) === head);
    await eventually(async () => (await watcher.metric('watcher_lag_revisions')) === 0);
    await expectSameRows(fixture, etcd.endpoint, { after: 1, timeline: 1, dir: dir.path });
  });

  it('captures one revision of 10,000 operations, and consecutive values of 1.4 MB', async (ctx) => {
    need(ctx);
    await using dir = tempDir();
    await using etcd = await startEtcd({ extraFlags: HARD_LOAD_FLAGS });
    await using fixture = await WatcherFixture.open(etcd);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    const client = await openEtcd3({ endpoints: etcd.endpoints });
    const value = Buffer.alloc(100, 'v');
    const success = Array.from({ length: 10_000 }, (_, index) => ({
      request_put: { key: Buffer.from(`wide/${index}`), value },
    }));
    await client.kv.txn({ success });
    client.close();
    // Few writers, because etcd gives up a write that has waited behind others for 7 s.
    await burst(etcd, 40, { valueBytes: 1_400_000, writers: 4 });
    expect(await expectSameRows(fixture, etcd.endpoint, { after: 1, timeline: 1, dir: dir.path })).toBe(10_040);
  });

  it('requests the first full, and captures nothing, when deltas are off', async (ctx) => {
    need(ctx);
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd, { snapshots: { deltaPeriodMs: 0 } });
    await using _watcher = await fixture.startWatcher();
    await using _second = await fixture.startWatcher();
    await eventually(async () => (await fixture.fullCauses()).includes('first'));
    expect((await streamFacts(fixture.bus, CLUSTER)).messages).toBe(0);
  });
});
