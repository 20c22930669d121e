import { expect, test, vi } from 'vitest';
import { EtcdKeys } from './etcd-keys.ts';
import { EtcdConnection } from './grpc/connection.ts';
import { liveCluster } from './live-cluster.ts';
import { ByteReader } from './wire/byte-reader.ts';
import { ByteWriter } from './wire/byte-writer.ts';

const ANSWER_MS = 3;

/** An etcd in which each key has a value of 100 kB, and whose answers take 3 ms. */
function slowEtcd() {
  const seen = { requests: [] as number[], rests: [] as number[] };
  let now = 1_000;
  const clock = {
    now: () => now,
    sleep: async (ms: number) => {
      seen.rests.push(ms);
      now += ms;
    },
  };
  const value = Buffer.alloc(100_000, 'v');
  const unary = vi.spyOn(EtcdConnection.prototype, 'unary').mockImplementation(async (_method, request) => {
    now += ANSWER_MS;
    const answer = new ByteWriter();
    let keys = 0;
    for (const reader = new ByteReader(request); !reader.done; keys++) {
      reader.skip(reader.tag());
      const pair = new ByteWriter().bytes(1, `key ${seen.requests.length}/${keys}`).bytes(5, value).finish();
      answer.message(3, new ByteWriter().message(1, new ByteWriter().message(2, pair).finish()).finish());
    }
    seen.requests.push(keys);
    return answer.finish();
  });
  return { seen, clock, [Symbol.dispose]: () => unary.mockRestore() };
}

test('undelete reads large values in small parts, and rests between them', async () => {
  using etcd = slowEtcd();
  using keys = new EtcdKeys({ endpoints: ['http://127.0.0.1:1'] });
  const wanted = Array.from({ length: 125 }, (_, index) => Buffer.from(String(index)));
  const found = await liveCluster(keys, etcd.clock).read(wanted);
  expect(found.size).toBe(125);
  expect(etcd.seen.requests).toEqual([100, 10, 10, 5]);
  expect(etcd.seen.rests).toEqual([ANSWER_MS, ANSWER_MS, ANSWER_MS, ANSWER_MS]);
});
