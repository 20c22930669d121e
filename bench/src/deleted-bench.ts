/**
 * The cost of looking for deletions in captured rows, and of `etcd-ops deleted` for a day.
 *
 *     bin/bench deleted [--megabytes 3000]
 *
 * A tenth of the rows create a key, and a namespace of 200 objects is deleted every hour. Only the last delta has its rows on disk, because
 * the command should read no other delta. Reading one would fail the run.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { DeltaEncoder, deltaKey, encodeKeyValue, LocalStore, RowBlock, RowBlockBuilder } from '@etcd-ops/core';
import { ChangeScanner, KnownRegistries, listDeletions, putSummary, removalsOf } from '@etcd-ops/undo/deletions';
import { tempDir } from '@etcd-ops/test-kit';
import { timedRun } from './timed-run.ts';

const { values } = parseArgs({ options: { megabytes: { type: 'string', default: '3000' } } });
const ROWS_A_DELTA = 8_000;
const DAY_MS = 86_400_000;
const POSITION = { cluster: 'bench', timeline: 1 };

const field = (number: number, bytes: Buffer): Buffer =>
  Buffer.concat([Buffer.of((number << 3) | 2, (bytes.length & 0x7f) | 0x80, bytes.length >> 7), bytes]);

/** An object of 1 kB as protobuf. */
function objectValue(metadata: Buffer = Buffer.alloc(0)): Buffer {
  const names = [1, 3, 5].map((number) => field(number, Buffer.from(randomBytes(16).toString('hex'))));
  const object = Buffer.concat([field(1, Buffer.concat([...names, metadata])), field(2, randomBytes(850))]);
  return Buffer.concat([Buffer.from('k8s\0'), field(1, field(1, Buffer.from('v1'))), field(2, object)]);
}

function rowsOfDelta(first: number, namespace: string | undefined): RowBlock {
  const builder = new RowBlockBuilder();
  let revision = first;
  const add = (key: string, version: number, value: Buffer): void => {
    const at = version === 0 ? 0 : revision;
    const pair = { key: Buffer.from(key), createRevision: at, modRevision: at, version, value, lease: 0n };
    builder.append(revision++, 0, version === 0, encodeKeyValue(pair));
  };
  if (namespace !== undefined) {
    add(`/registry/namespaces/${namespace}`, 2, objectValue(field(9, Buffer.of(8, 1))));
    for (let index = 0; index < 200; index++) add(`/registry/secrets/${namespace}/s${index}`, 0, Buffer.alloc(0));
    add(`/registry/namespaces/${namespace}`, 0, Buffer.alloc(0));
  }
  const value = objectValue();
  for (let left = first + ROWS_A_DELTA - revision; left > 0; left--) {
    add(`/registry/pods/shop/web-${revision}`, revision % 10 === 0 ? 1 : 2, value);
  }
  return RowBlock.parse(builder.take());
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

const deltas = Math.ceil(Number(values.megabytes) / 8);
await using scratch = tempDir();
const store = new LocalStore(scratch.file('store'));
let scanMs = 0;
for (let index = 0; index < deltas; index++) {
  const [first, last] = [2 + index * ROWS_A_DELTA, 1 + (index + 1) * ROWS_A_DELTA];
  const observedMs = Date.now() - DAY_MS + Math.floor((DAY_MS * (index + 1)) / deltas);
  const rows = rowsOfDelta(first, index % Math.ceil(deltas / 24) === 0 ? `shop-${index}` : undefined);
  const begunMs = cpuMs();
  const scanner = new ChangeScanner({ remembers: false });
  scanner.add(rows, 0, rows.rowCount);
  const times = [first - 1, last].map((revision) => ({ revision, observedMs }));
  const summary = scanner.take(first, last, times);
  await listDeletions(removalsOf([summary], new KnownRegistries()), {
    ...POSITION,
    times: summary.times,
  });
  const isLast = index === deltas - 1;
  if (!isLast) await putSummary(store, summary, POSITION);
  scanMs += cpuMs() - begunMs;
  const encoder = new DeltaEncoder({ clusterId: 1n, timeline: 1, epoch: '0'.repeat(32), codec: 'none' });
  if (isLast) encoder.addRows(rows);
  const key = deltaKey({ ...POSITION, first, last, lastObservedMs: observedMs });
  await store.put(key, isLast ? encoder.finish().bytes : Buffer.alloc(1_024));
}
console.log(`looking for deletions: ${((scanMs * 1e6) / (deltas * ROWS_A_DELTA)).toFixed(0)} ns of CPU for each row`);

const program = join(import.meta.dirname, '..', '..', 'bin', 'etcd-ops');
const command = [program, 'deleted', '--bucket', scratch.file('store'), '--cluster-name', POSITION.cluster];
for (let run = 0; run < 3; run++) {
  const { wallMs, cpuMs: usedMs, stdout } = await timedRun(command);
  assert.match(stdout, /shop-[0-9]/, 'The command lists no deleted namespace');
  console.log(`etcd-ops deleted: ${(wallMs / 1_000).toFixed(2)} s, CPU ${(usedMs / 1_000).toFixed(2)} s`);
}
