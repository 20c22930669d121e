import { randomUUID } from 'node:crypto';
import { inspect } from 'node:util';
import { ensureEventStream, eventsStream, EventWriter } from '@etcd-ops/bus';
import { RowBlockBuilder } from '@etcd-ops/core';
import { rowsOfHistory } from '@etcd-ops/core/testing';
import { KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventFeed } from './follow-events.ts';

const [ROW] = rowsOfHistory([[{ key: 'app/a' }]]);

/** A start at the revision `from`, and one message for each revision after it up to `to`. */
interface Stretch {
  from: number;
  to: number;
  timeline?: number;
  clusterId?: bigint;
}

describe('what a mirror at revision 6 gets from the event stream, and how that ends', skipFor(missingServers()), () => {
  let fixture: ServiceFixture;
  beforeAll(
    async () => void (fixture = await ServiceFixture.start({ spec: { name: 'prod', endpoints: ['127.0.0.1:1'] } })),
  );
  afterAll(() => fixture[Symbol.asyncDispose]());

  /** Returns the name of a cluster with this stream. */
  async function streamOf(stretches: readonly Stretch[], lost: readonly number[]): Promise<string> {
    const { bus } = fixture;
    const cluster = randomUUID();
    await ensureEventStream(bus, cluster, { bytesMax: 2 ** 20 });
    const { writer } = await EventWriter.open(bus, cluster);
    for (const { from, to, timeline = 1, clusterId = 7n } of stretches) {
      const facts = { timeline, clusterId, observedMs: 1, digest: null };
      await writer.publish({ ...facts, kind: 'start', revision: from, cause: timeline === 1 ? 'gap' : 'fork' });
      for (let revision = from + 1; revision <= to; revision++) {
        const rows = new RowBlockBuilder();
        rows.append(revision, 0, false, ROW!.value);
        const content = { first: revision, last: revision, rowBlock: rows.take(), leases: [], digestRows: 0 };
        await writer.publish({ ...facts, kind: 'rows', ...content });
      }
    }
    for (const sequence of lost) await (await bus.jsm()).streams.deleteMessage(eventsStream(cluster), sequence);
    return cluster;
  }

  const WHOLE = { from: 4, to: 8 };
  test.for<[string, { stretches: Stretch[]; lost?: number[] }]>([
    ['7 8 aborted', { stretches: [WHOLE] }],
    ['7 8 aborted', { stretches: [WHOLE], lost: [1, 2, 3] }],
    ['7 8 9 aborted', { stretches: [WHOLE, { from: 8, to: 9 }] }],
    ['behind', { stretches: [WHOLE], lost: [1, 2, 3, 4] }],
    ['behind', { stretches: [WHOLE], lost: [4] }],
    ['behind', { stretches: [{ from: 7, to: 8 }] }],
    ['behind', { stretches: [{ ...WHOLE, clusterId: 8n }] }],
    ['behind', { stretches: [{ ...WHOLE, timeline: 2 }], lost: [1] }],
    ['7 8 behind', { stretches: [WHOLE, { from: 9, to: 10 }] }],
    ['7 8 behind', { stretches: [WHOLE, { from: 5, to: 9, timeline: 2 }] }],
  ])('%s', async ([expected, { stretches, lost = [] }]) => {
    const source = { cluster: await streamOf(stretches, lost), mapping: new KeyMapping('app/', 'copy/') };
    const stop = new AbortController();
    const given: number[] = [];
    const end = await eventFeed(fixture.bus, { isOwnCheckpoint: () => false }, source).follow({
      from: { timeline: 1, clusterId: '7', revision: 6 },
      signal: stop.signal,
      onTtl: () => undefined,
      onRevisions: (revisions, pending) => {
        // The writer leaves out what the target has.
        given.push(...revisions.map(({ revision }) => revision).filter((revision) => revision > 6));
        if (pending === 0) stop.abort();
      },
    });
    expect([...given, end].join(' '), inspect({ stretches, lost })).toBe(expected);
  });
});
