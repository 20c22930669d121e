import { EventWriter, lastEvent, type StartEvent } from '@etcd-ops/bus';
import { eventually, missingServers, skipFor, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CLUSTER, compact, put, WatcherFixture } from '../testing/watcher-fixture.ts';

const [COMPACTED, CAPTURED, HEAD] = [3, 5, 8];
const OTHER_ROWS = 'ab'.repeat(32);

describe('a watcher that finds a stream', skipFor(missingServers()), () => {
  let etcd: TestEtcd;
  /** The start of a real capture at `CAPTURED`. */
  let captured: StartEvent;

  beforeAll(async () => {
    etcd = await startEtcd();
    await put(etcd, CAPTURED - 1, 'a');
    await using fixture = await WatcherFixture.open(etcd);
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    const { timeline, revision, digest, clusterId, observedMs } = (await fixture.starts())[0]!;
    captured = { kind: 'start', cause: 'first', timeline, revision, digest, clusterId, observedMs };
    await put(etcd, HEAD - CAPTURED, 'b');
    await compact(etcd, COMPACTED);
  });
  afterAll(() => etcd[Symbol.asyncDispose]());

  test.for<[string, Partial<StartEvent>, object?]>([
    ['that the cluster continues', {}],
    ['with other rows', { digest: OTHER_ROWS }, { cause: 'fork', timeline: 2, after: CAPTURED }],
    ['of another cluster', { clusterId: 7n }, { cause: 'fork', timeline: 2, after: CAPTURED }],
    ['beyond the head', { revision: HEAD + 1, digest: null }, { cause: 'fork', timeline: 2, after: HEAD + 1 }],
    ['that ends at the compaction', { revision: COMPACTED }, { cause: 'gap', timeline: 1, after: COMPACTED }],
    ['that ends before it', { revision: 2 }, { cause: 'gap', timeline: 1, after: 2, compacted: COMPACTED }],
  ])('%s', async ([, end, begun]) => {
    await using fixture = await WatcherFixture.open(etcd);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    await writer.publish({ ...captured, ...end });
    writer.close();
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await eventually(async () => (await lastEvent(fixture.bus, CLUSTER))?.last === HEAD);
    const [, ...added] = (await fixture.events()).events;
    if (begun === undefined) {
      expect(added[0]).toMatchObject({ kind: 'rows', timeline: 1, first: CAPTURED + 1 });
    } else {
      expect(added).toMatchObject([{ kind: 'start', ...begun, revision: HEAD, digest: expect.any(String) }]);
    }
    await eventually(async () => (await fixture.fullCauses()).length > 0);
  });
});
