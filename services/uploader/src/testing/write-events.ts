import { EventWriter, type Bus } from '@etcd-ops/bus';
import { RowBlockBuilder } from '@etcd-ops/core';
import { CLUSTER } from './uploader-fixture.ts';

/** Writes a stream as a watcher does, without an etcd: `count` revisions after revision 10. */
export async function writeEvents(bus: Bus, count: number, first = 11, clusterId = 7n): Promise<void> {
  const { writer, last } = await EventWriter.open(bus, CLUSTER);
  const base = { timeline: 1, clusterId, observedMs: 1_000 } as const;
  if (last === undefined) {
    await writer.publish({ ...base, kind: 'start', revision: first - 1, digest: null, cause: 'first' });
  } else if (first !== last.last + 1) {
    // Writes a repetition or a gap, because the existing events are not checked first.
    writer.writeFor({ timeline: 1, clusterId, revision: first });
  }
  for (let revision = first; revision < first + count; revision++) {
    const builder = new RowBlockBuilder();
    builder.append(revision, 0, false, Buffer.alloc(900, revision));
    const leases =
      revision % 3 === 0
        ? [{ id: BigInt(revision), grantedTtlSeconds: 60, askedAtRevision: revision, source: 'ttl' as const }]
        : [];
    const rows = { first: revision, last: revision, rowBlock: builder.take(), leases, digest: null, digestRows: 1 };
    await writer.publish({ ...base, kind: 'rows', ...rows, observedMs: 1_000 + revision });
  }
  writer.close();
}

/** Writes a lease record as a watcher does when it reads the lease after the rows that name it are gone. */
export async function writeLease(bus: Bus, id: bigint): Promise<void> {
  const { writer, last } = await EventWriter.open(bus, CLUSTER);
  const leases = [{ id, grantedTtlSeconds: 60, askedAtRevision: last!.last, source: 'ttl' as const }];
  const facts = { timeline: 1, clusterId: 7n, observedMs: 2_000, first: last!.last + 1, last: last!.last };
  await writer.publish({
    ...facts,
    kind: 'rows',
    rowBlock: new RowBlockBuilder().take(),
    leases,
    digest: null,
    digestRows: 0,
  });
  writer.close();
}
