/**
 * Saves a snapshot of a running etcd to a file, as `etcdctl snapshot save` does: stream, SHA-256, sync.
 *
 *     node bench/src/engine-save.ts ENDPOINT FILE
 */
import { createHash } from 'node:crypto';
import { open } from 'node:fs/promises';
import { EtcdMember } from '@etcd-ops/etcd-client';

const [endpoint, path] = process.argv.slice(2);
if (endpoint === undefined || path === undefined) throw new Error('usage: node bench/src/engine-save.ts ENDPOINT FILE');
using member = new EtcdMember(endpoint, { endpoints: [endpoint] });
const file = await open(path, 'wx', 0o600);
const hash = createHash('sha256');
let tail: Buffer = Buffer.alloc(0);
let bytes = 0;
for await (const block of member.snapshot({ recycle: true })) {
  const written = file.write(block, 0, block.length, bytes);
  // Keep back the last 32 bytes, because the stream ends with a hash of the preceding data.
  const ready = Math.max(0, tail.length + block.length - 32);
  const ofTail = Math.min(ready, tail.length);
  hash.update(tail.subarray(0, ofTail)).update(block.subarray(0, ready - ofTail));
  tail = Buffer.concat([tail.subarray(ofTail), block.subarray(ready - ofTail)]);
  bytes += block.length;
  const { bytesWritten } = await written;
  if (bytesWritten !== block.length) throw new Error('the disk took only a part');
}
if (!hash.digest().equals(tail)) throw new Error('the SHA-256 of the snapshot is wrong');
await file.sync();
await file.close();
console.log(JSON.stringify({ bytes }));
