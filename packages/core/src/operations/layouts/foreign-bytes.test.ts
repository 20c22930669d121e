import { readdirSync, statSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { STORED_PLAIN } from '../../repository/packing.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import { adoptDelta } from './adopt-delta.ts';
import { adoptFull, type ForeignFull } from './adopt-full.ts';
import type { ForeignObject } from './foreign-repository.ts';

const MIB = 1024 * 1024;

test.for([
  ['a full of zeros', adoptFull, 0, /does not begin like an etcd snapshot/],
  ['a delta of zeros', adoptDelta, 0, /zero bytes/],
  ['a delta of blanks', adoptDelta, ' ', /its SHA-256 is/],
] as const)('%s from another tool is refused, and never unpacked onto the disk', async ([, adopt, fill, reason]) => {
  await using scratch = tempDir();
  const member = gzipSync(Buffer.alloc(MIB, fill));
  let largest = 0;
  async function* stream(): AsyncGenerator<Buffer> {
    for (let count = 0; count < 20; count++) {
      largest = Math.max(largest, ...readdirSync(scratch.path).map((name) => statSync(scratch.file(name)).size));
      yield member;
    }
  }
  const object = { key: 'packed.gz', codec: 'gzip', timeline: 1, first: 2, last: 3 } as ForeignObject & ForeignFull;
  const store = new LocalStore(scratch.file('store'));
  const target = { store, cluster: 'prod', clusterId: 1n, packing: STORED_PLAIN, scratchDir: scratch.path };
  await expect(adopt({ stream }, object, target)).rejects.toMatchObject({
    objectKey: 'packed.gz',
    rule: expect.stringMatching(reason),
  });
  expect(largest).toBeLessThan(MIB);
});
