import type { EventRead } from '@etcd-ops/bus';
import { BoltFile, readStoreInfo, rowsAbove } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { eventually } from '@etcd-ops/test-kit';
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { expect } from 'vitest';
import type { WatcherFixture } from './watcher-fixture.ts';

/** Rows of the stream by their keys: the newest history of each timeline. */
export function rowsOf(events: readonly EventRead[], timeline: number): Map<string, string> {
  const rows = new Map<string, string>();
  for (const event of events) {
    if (event.kind !== 'rows' || event.timeline !== timeline) continue;
    for (let row = 0; row < event.rows!.rowCount; row++) {
      rows.set(event.rows!.key(row).toString('hex'), event.rows!.value(row).toString('base64'));
    }
  }
  return rows;
}

export async function takeSnapshot(endpoint: string, path: string): Promise<void> {
  await using cluster = await EtcdCluster.connect({ endpoints: [endpoint] });
  const [member] = cluster.members();
  await member!.linearizableRead();
  await pipeline(Readable.from(member!.snapshot()), createWriteStream(path));
}

/** Every row of the database above `after` is captured byte for byte, and what is captured beyond was compacted since. */
export async function expectSameRows(
  fixture: WatcherFixture,
  endpoint: string,
  options: { after: number; timeline: number; dir: string },
): Promise<number> {
  const path = join(options.dir, `check-${Date.now()}.db`);
  await takeSnapshot(endpoint, path);
  using file = BoltFile.open(path);
  const { compactRevision, revision } = readStoreInfo(file);
  await eventually(async () => (await fixture.capturedRevision()) >= revision);
  const { events, skipped } = await fixture.events();
  expect(skipped.filter(({ reason }) => reason !== 'overlap' && reason !== 'incomplete')).toEqual([]);
  const captured = rowsOf(events, options.timeline);
  let compared = 0;
  const onlyInFile: string[] = [];
  for (const block of rowsAbove(file, options.after)) {
    for (let row = 0; row < block.rowCount; row++) {
      const key = block.key(row).toString('hex');
      if (captured.get(key) !== block.value(row).toString('base64')) onlyInFile.push(key);
      captured.delete(key);
      compared++;
    }
  }
  expect(onlyInFile).toEqual([]);
  // Leases also expire after the snapshot, so rows that are newer than the snapshot cannot be compared.
  const mains = [...captured.keys()].map((key) => Number.parseInt(key.slice(0, 16), 16));
  expect(mains.filter((main) => main > Math.max(options.after, compactRevision) && main <= revision)).toEqual([]);
  return compared;
}
