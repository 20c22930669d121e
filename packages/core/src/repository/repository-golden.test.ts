import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CODECS } from '../formats/codec/codec.ts';
import { decodeManifest, encodeManifest, type FullManifest } from './full-manifest.ts';
import {
  clusterRecordKey,
  deltaKey,
  fullKey,
  manifestKey,
  parseObjectKey,
  timelineRecordKey,
} from './keys/object-key.ts';
import {
  decodeClusterRecord,
  decodeTimelineRecord,
  encodeClusterRecord,
  encodeTimelineRecord,
} from './repository-records.ts';
import { sampleManifest } from './testing/repository-samples.ts';
import { decodeWriter, encodeWriter, writerKey, type WriterRecord } from './writers/writer-record.ts';

const MANIFEST = {
  ...sampleManifest({ revision: 123_456, compact: 1000, codec: 'zstd' }),
  lastRevisionDigest: '079f5c7837599cdd98ef5b6dd4e6e32bc97af9d73fb262ef23cae1426a1065df',
};

/** Documents and names as written by version 1, and readable for ever. (ETCD_OPS_WRITE_GOLDEN=1 writes files that do not exist yet.) */
async function golden(name: string, bytes: Buffer): Promise<Buffer> {
  const path = join(import.meta.dirname, 'fixtures', name);
  if (process.env['ETCD_OPS_WRITE_GOLDEN'] === '1') await writeFile(path, bytes, { flag: 'wx' });
  const found = await readFile(path);
  expect(bytes.toString()).toBe(found.toString());
  return found;
}

test('a manifest of version 1', async () => {
  const manifest: FullManifest = {
    ...MANIFEST,
    authRevision: 5,
    proof: { kind: 'edge', rows: 12 },
  };
  expect(decodeManifest(await golden('manifest-v1.json', encodeManifest(manifest)))).toEqual(manifest);
});

test('a manifest of version 1 with its task', async () => {
  const manifest: FullManifest = {
    ...MANIFEST,
    taskId: 'full-2026-11-20T06:00:00.000Z',
    tick: '2026-11-20T06:00:00.000Z',
  };
  expect(decodeManifest(await golden('manifest-v1-task.json', encodeManifest(manifest)))).toEqual(manifest);
});

test('a manifest of version 1 of a derived full', async () => {
  const manifest: FullManifest = {
    ...sampleManifest({ revision: 123_456, compact: 123_456, codec: 'zstd' }),
    seenAt: '2026-11-20T06:00:00.000Z',
    cause: 'compact',
    proof: { kind: 'hashkv', hash: 176_618_314, base: 'prod/t00000001/full/x.db.zst', deltas: 3 },
  };
  expect(decodeManifest(await golden('manifest-v1-compact.json', encodeManifest(manifest)))).toEqual(manifest);
});

test('a manifest of version 1 with the checksums of its runs', async () => {
  const manifest: FullManifest = {
    ...MANIFEST,
    plainBytes: 2_100_000,
    plainCrc32: { runBytes: 1_048_576, runs: '0123456789abcdeffedcba98' },
    storedCrc32: '00c0ffee',
  };
  expect(decodeManifest(await golden('manifest-v1-crc32.json', encodeManifest(manifest)))).toEqual(manifest);
});

test('a manifest of version 1 of an encrypted full that was read back', async () => {
  const manifest: FullManifest = {
    ...MANIFEST,
    encryption: { format: 'age', recipients: ['age1dkz87g2keu3rt4ln'] },
    readBack: true,
  };
  expect(decodeManifest(await golden('manifest-v1-read-back.json', encodeManifest(manifest)))).toEqual(manifest);
});

test('timeline.json and cluster.json of version 1', async () => {
  const first = {
    version: 1,
    kind: 'timeline',
    timeline: 1,
    clusterId: 'cdf818194e3a8c32',
    startedAtRevision: 0,
    cause: 'first',
    startedAt: '2026-11-20T06:00:00.000Z',
  } as const;
  const fork = {
    ...first,
    timeline: 2,
    startedAtRevision: 500,
    cause: 'fork',
    previousTimeline: 1,
    previousRevision: 900,
  } as const;
  const cluster = {
    version: 1,
    kind: 'cluster',
    cluster: 'prod/eu.1',
    clusterId: 'cdf818194e3a8c32',
    createdAt: '2026-11-20T06:00:00.000Z',
  } as const;
  expect(decodeTimelineRecord(await golden('timeline-v1-first.json', encodeTimelineRecord(first)))).toEqual(first);
  expect(decodeTimelineRecord(await golden('timeline-v1-fork.json', encodeTimelineRecord(fork)))).toEqual(fork);
  expect(decodeClusterRecord(await golden('cluster-v1.json', encodeClusterRecord(cluster)))).toEqual(cluster);
});

test('a writer record of version 1', async () => {
  const record: WriterRecord = {
    version: 1,
    kind: 'writer',
    cluster: 'prod',
    writer: '0123456789abcdef',
    state: 'writes',
    host: 'db-1',
    process: { place: 'boot pid:[4026531836]', pid: 4711, start: '123456' },
    endpoints: ['http://127.0.0.1:2379'],
    clusterId: 'cdf818194e3a8c32',
    members: [{ name: 'default', id: '8e9e05c52164694d', peerUrls: ['http://localhost:2380'] }],
    timeline: 1,
    since: '2026-11-20T06:00:00.000Z',
    seenAt: '2026-11-20T07:00:00.000Z',
    ttlMs: 180_000,
  };
  expect(decodeWriter(await golden('writer-v1.json', encodeWriter(record)))).toEqual(record);
  expect(parseObjectKey(writerKey(record))).toEqual({ kind: 'writer', cluster: 'prod', writer: record.writer });
});

test('names of version 1', async () => {
  const cluster = 'prod/eu.1';
  const full = CODECS.map((codec) =>
    fullKey({ cluster, timeline: 1, revision: 123_456, createdAtMs: 1_795_154_400_000, codec }),
  );
  const keys = [
    clusterRecordKey(cluster),
    timelineRecordKey(cluster, 12_345_678),
    ...full,
    manifestKey(full[3]!),
    deltaKey({ cluster, timeline: 2, first: 1, last: Number.MAX_SAFE_INTEGER, lastObservedMs: 0 }),
    deltaKey({ cluster, timeline: 2, first: 123_457, last: 123_999, lastObservedMs: 1_795_154_410_123 }),
  ];
  await golden('keys-v1.txt', Buffer.from(`${keys.join('\n')}\n`));
});
