import type { Bus } from '@etcd-ops/bus';
import { RowBlockBuilder } from '@etcd-ops/core';
import type { EtcdKeys, KeyWrite } from '@etcd-ops/etcd-client';
import { KeyMapping, MirrorTarget } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { eventFeed } from './follow-events.ts';

const CLUSTER_ID = 'cdf8';
const CHECKPOINT_KEY = Buffer.from('/etcd-ops/mirror/prod/checkpoint');

/** A NATS whose event stream has one event: a put at revision 7. */
function busWith(key: Buffer, value: Buffer, part = '1/1'): Bus {
  // Fields 1 and 5 of a KeyValue, with lengths of two bytes.
  const field = (tag: number, bytes: Buffer): Buffer =>
    Buffer.concat([Buffer.of(tag, (bytes.length & 0x7f) | 0x80, bytes.length >> 7), bytes]);
  const rows = new RowBlockBuilder();
  rows.append(7, 0, false, Buffer.concat([field(0x0a, key), field(0x2a, value)]));
  const block = rows.take();
  const length = Buffer.alloc(4);
  length.writeUInt32LE(block.length);
  const data = Buffer.concat([length, block]);
  const facts = {
    Version: 1,
    Kind: 'rows',
    Epoch: '0'.repeat(32),
    Timeline: 1,
    'Cluster-Id': CLUSTER_ID,
    First: 7,
    Last: 7,
    Rows: 1,
    Leases: 0,
    'Digest-Rows': 0,
    'Observed-Ms': 1,
    Part: part,
    Bytes: data.length,
  };
  const headers = new Map(Object.entries(facts).map(([name, text]) => [`Etcdops-${name}`, [String(text)]]));
  const manager = {
    streams: { info: () => Promise.resolve({ state: { last_seq: 1 } }) },
    consumers: { add: () => Promise.resolve() },
  };
  let receive: (error: null, message: unknown) => void;
  return {
    connected: false,
    requestTimeoutMs: 1_000,
    createInbox: () => 'inbox',
    onStatus: () => () => {},
    whenConnected: () => Promise.resolve(),
    jsm: () => Promise.resolve(manager),
    quickJsm: () => Promise.resolve(manager),
    nc: {
      subscribe: (_: string, { callback }: { callback: typeof receive }) => {
        receive = callback;
        return { isClosed: () => true };
      },
      publish: () => {
        receive(null, { subject: 'events', reply: '$JS.ACK.stream.consumer.1.1.1.0.0', headers, data });
        receive(null, { subject: 'inbox', headers: { code: 404 } });
      },
    },
  } as unknown as Bus;
}

/** A target whose checkpoint an earlier process wrote, and the checkpoint that this process writes. */
async function targetAfter(id: string): Promise<{ target: MirrorTarget; earlier: Buffer; own: Buffer }> {
  const position = { source: { cluster: 'prod', clusterId: CLUSTER_ID, timeline: 1 }, prefix: '', toPrefix: 'copy/' };
  const checkpoint = { ...position, leases: 'keep', revision: 6 } as const;
  const earlier = Buffer.from(JSON.stringify({ version: 1, ...checkpoint, id, writer: 'w' }));
  let own = earlier;
  const keys = {
    readTogether: () =>
      Promise.resolve({ revision: 1, found: [{ key: CHECKPOINT_KEY, value: earlier, modRevision: 1 }] }),
    write: (_: unknown, [{ value }]: [KeyWrite]) => {
      own = Buffer.from(value!);
      return Promise.resolve({ outcome: 'done', revision: 2 });
    },
  } as unknown as EtcdKeys;
  const target = new MirrorTarget(keys, { name: 'prod' });
  await target.load();
  await target.advance([], checkpoint);
  return { target, earlier, own };
}

test('a mirror that follows its own target stops, also when an earlier process wrote there', async () => {
  const { target, earlier, own } = await targetAfter('0123456789abcdef');
  const other = await targetAfter('fedcba9876543210');
  const follow = async (value: Buffer, mapping = new KeyMapping('', 'copy/')): Promise<string> => {
    const stop = new AbortController();
    return await eventFeed(busWith(CHECKPOINT_KEY, value), target, { cluster: 'prod', mapping }).follow({
      from: { timeline: 1, clusterId: CLUSTER_ID, revision: 6 },
      signal: stop.signal,
      onTtl: () => {},
      onRevisions: () => stop.abort(),
    });
  };
  const refusal = {
    code: 'MIRROR_ONTO_SOURCE',
    message: expect.stringContaining('copy the keys that it has just written') as string,
  };
  await expect(follow(own)).rejects.toMatchObject(refusal);
  await expect(follow(earlier)).rejects.toMatchObject(refusal);
  // A source that is itself the target of a mirror with this name, and ranges without common keys.
  expect(await follow(other.own)).toBe('aborted');
  expect(await follow(own, new KeyMapping('a/', 'b/'))).toBe('aborted');
});

test.each([
  { revision: 6, timeline: 1, expected: 'behind' },
  { revision: 9, timeline: 0, expected: 'behind' },
  { revision: 7, timeline: 1, expected: 'aborted' },
])('when a trim left only the last part of revision 7: %j', async ({ revision, timeline, expected }) => {
  const { target } = await targetAfter('0123456789abcdef');
  const bus = busWith(Buffer.from('key'), Buffer.from('value'), '2/2');
  const stop = new AbortController();
  const end = await eventFeed(bus, target, { cluster: 'prod', mapping: new KeyMapping('', 'copy/') }).follow({
    from: { timeline, clusterId: CLUSTER_ID, revision },
    signal: stop.signal,
    onTtl: () => {},
    onRevisions: () => stop.abort(),
  });
  expect(end).toBe(expected);
});
