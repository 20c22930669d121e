// Fills an etcd with random values below /bulk/<folder>/. It runs on the node, because only that reaches the pods.
//   node fill-etcd-main.ts ENDPOINT DATABASE_BYTES VALUE_BYTES KEYS_PER_FOLDER
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { EtcdKeys, EtcdMember } from '@etcd-ops/etcd-client';

const [endpoint = '', ...numbers] = process.argv.slice(2);
const [databaseBytes = 0, valueBytes = 0, keysPerFolder = 0] = numbers.map(Number);
const access = { endpoints: [endpoint], requestTimeoutMs: 120_000 };
using keys = new EtcdKeys(access);
using member = new EtcdMember(endpoint, access);

for (let folder = 0; (await member.status()).dbBytes < databaseBytes; folder++) {
  const values = randomBytes(valueBytes * keysPerFolder);
  const writes = Array.from({ length: keysPerFolder }, (_, index) => ({
    key: Buffer.from(`/bulk/${folder}/an-object-of-a-tenant-${index}`),
    value: values.subarray(index * valueBytes, (index + 1) * valueBytes),
    lease: 0n,
  }));
  assert.equal((await keys.write([], writes)).outcome, 'done');
}
