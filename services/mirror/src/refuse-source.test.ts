import { EtcdOpsError } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import {
  checkpointKey,
  KeyMapping,
  MirrorTarget,
  type ReadableState,
  type SourceState,
} from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { refuseSource } from './refuse-source.ts';

/** Create revision by key. */
type Rows = Record<string, number>;

interface Sides {
  source: Rows;
  target: Rows;
  /** Of the target; that of the source is `a`. */
  clusterId?: bigint;
  mapping?: KeyMapping;
  /** Prefix that the user of the target may read. */
  readable?: string;
  isOtherCluster?: boolean;
}

/** The state of the source is that of revision 100. */
async function copyOnto(sides: Sides): Promise<void> {
  const { source, target: there, clusterId = 0xbn, mapping = new KeyMapping('', ''), readable = '' } = sides;
  const rowsOf = (rows: Rows) =>
    Object.entries(rows).map(([key, createRevision]) => ({
      key: Buffer.from(key),
      value: Buffer.from(key),
      createRevision,
      lease: 0n,
    }));
  const keys = {
    readTogether: () => Promise.resolve({ clusterId, revision: 200, found: [] }),
    async *scan(prefix: Buffer) {
      if (!String(prefix).startsWith(readable)) throw new EtcdOpsError('ETCD_AUTH', { message: 'denied' });
      yield rowsOf(there).filter(({ key }) => String(key).startsWith(String(prefix)));
    },
  } as unknown as EtcdKeys;
  const target = new MirrorTarget(keys, { name: 'm' });
  await target.load();
  const opened = {
    get: (key: Buffer) => Promise.resolve(rowsOf(source).find((one) => one.key.equals(key))),
  } as unknown as ReadableState;
  const state = { clusterId: 'a', revision: 100 } as SourceState;
  const { isOtherCluster = false } = sides;
  await refuseSource(state, opened, { name: 'm', cluster: 'prod', mapping, keys, target, isOtherCluster });
}

const HISTORY: Rows = { a: 2, b: 3, c: 50 };
const SELF: Pick<Sides, 'source' | 'target'> = {
  source: HISTORY,
  target: { ...HISTORY, new: 110 },
};

test.each<[string, Sides]>([
  ['the source has moved on', SELF],
  ['it was restored to an earlier revision', { source: HISTORY, target: { a: 2, b: 3, c: 45 } }],
  ['all keys are newer than the backup', { source: {}, target: { a: 110 }, clusterId: 0xan }],
  ['its keys lie beside the mirrored ones', { ...SELF, mapping: new KeyMapping('c', '') }],
  ['copies would lie among the originals', { ...SELF, mapping: new KeyMapping('', 'copy/') }],
  [
    'the user may read only a part',
    { source: { 'a/1': 2 }, target: { 'a/1': 2 }, mapping: new KeyMapping('', 'a/'), readable: 'a/' },
  ],
])('a target that can be the source is refused: %s', async (_, sides) => {
  await expect(copyOnto(sides)).rejects.toMatchObject({ code: 'MIRROR_ONTO_SOURCE' });
  await copyOnto({ ...sides, isOtherCluster: true });
});

test.each<[string, Sides]>([
  ['an empty one with the same ID', { source: HISTORY, target: {}, clusterId: 0xan }],
  ['the same names from another history', { source: HISTORY, target: { a: 9, b: 2 }, clusterId: 0xan }],
  ['other names', { source: HISTORY, target: { x: 2 }, clusterId: 0xan }],
  ['only newer keys, and another ID', { source: {}, target: { a: 110 } }],
])('another cluster is accepted: %s', async (_, sides) => {
  await copyOnto(sides);
});

test('a backup with the checkpoint of this target is one of the target, whatever an operator says', async () => {
  const key = checkpointKey('m');
  let written = Buffer.alloc(0);
  const keys = {
    write: (_: unknown, [{ value }]: [{ value: Uint8Array }]) => {
      written = Buffer.from(value);
      return Promise.resolve({ outcome: 'done', revision: 2 });
    },
  } as unknown as EtcdKeys;
  const target = new MirrorTarget(keys, { name: 'm' });
  const source = { cluster: 'prod', clusterId: 'a', timeline: 1 };
  await target.advance([], { source, prefix: '', toPrefix: '', leases: 'keep', revision: 5 });
  const opened = {
    get: (asked: Buffer) => Promise.resolve(asked.equals(key) ? { value: written } : undefined),
  } as unknown as ReadableState;
  const onto = { name: 'm', cluster: 'prod', mapping: new KeyMapping('', ''), keys, target, isOtherCluster: true };
  const state = { clusterId: 'a', revision: 100 } as SourceState;
  await expect(refuseSource(state, opened, onto)).rejects.toMatchObject({ code: 'MIRROR_ONTO_SOURCE' });
});
