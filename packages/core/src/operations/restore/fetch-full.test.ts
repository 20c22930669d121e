import { randomBytes } from 'node:crypto';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zstdCompressSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { encryptBuffer } from '../../formats/encryption/age-buffer.ts';
import { Identities } from '../../formats/encryption/identities.ts';
import { checkRecipients } from '../../formats/encryption/recipients.ts';
import type { FullEntry } from '../../repository/inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { fetchFull } from './fetch-full.ts';

const PLAIN = randomBytes(5 * 2 ** 20 + 512);

test.each([
  ['none', false],
  ['none', true],
  ['zstd', false],
  ['zstd', true],
])('a full arrives whole from a store that reuses its chunks (codec %s, encrypted: %s)', async (codec, isEncrypted) => {
  const directory = await mkdtemp(join(tmpdir(), 'etcd-ops-fetch-full-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const identities = await Identities.generate();
  const packed = codec === 'zstd' ? zstdCompressSync(PLAIN) : PLAIN;
  const stored = isEncrypted ? await encryptBuffer(packed, await checkRecipients(identities.recipients)) : packed;
  async function* stream(): AsyncGenerator<Buffer> {
    const chunk = Buffer.alloc(100_003);
    for (let at = 0; at < stored.length; at += chunk.length) yield chunk.subarray(0, stored.copy(chunk, 0, at));
  }
  const sizes = { storedBytes: stored.length, plainBytes: PLAIN.length };
  const full = { key: 'full', manifest: { codec, ...sizes, ...(isEncrypted && { encryption: {} }) } } as FullEntry;
  const store: Partial<ObjectStore> = { stream };
  const path = join(directory, 'db');
  await fetchFull({
    store: store as ObjectStore,
    full,
    path,
    identities,
    verify: false,
    skipHashCheck: true,
    isDurable: false,
  });
  expect((await readFile(path)).equals(PLAIN)).toBe(true);
});
