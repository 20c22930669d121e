import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setImmediate as turn } from 'node:timers/promises';
import { zstdDecompressSync } from 'node:zlib';
import { Readable } from 'node:stream';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { EtcdOpsError } from '../base/errors.ts';
import { Random } from '../base/random.ts';
import { RunSummer, type RunChecksums } from '../base/run-checksums.ts';
import { decryptStage } from '../formats/encryption/age-stream.ts';
import { sampleIdentities, sampleRecipients } from '../formats/encryption/testing/encryption-samples.ts';
import { LocalStore } from '../storage/local/local-store.ts';
import { PackBehind } from './pack-behind.ts';
import { putPacked, type Packing } from './packing.ts';
import { SpaceGuard } from '../disk/space-guard.ts';

const MIB = 1024 * 1024;
const directory = mkdtempSync(join(tmpdir(), 'etcd-ops-pack-behind-'));
afterAll(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

let files = 0;
function start(packing: Packing, signal = new AbortController().signal) {
  const path = join(directory, `${files++}`);
  writeFileSync(path, '');
  const target = `${path}.packed`;
  return { path, target, packer: new PackBehind(path, { target, packing, signal }) };
}

/** Every word differs, so a chunk that was overwritten too early shows. */
function numbered(bytes: number): Buffer {
  return Buffer.from(Uint32Array.from({ length: Math.ceil(bytes / 4) }, (_, index) => index).buffer, 0, bytes);
}

function runsOf(bytes: Buffer): RunChecksums {
  const sums = new RunSummer();
  sums.update(bytes);
  return sums.finish();
}

async function grow({ path, packer }: ReturnType<typeof start>, plain: Buffer): Promise<void> {
  const random = new Random(plain.length);
  for (let written = 0; written < plain.length;) {
    const part = plain.subarray(written, written + random.integer(1, 300_000));
    appendFileSync(path, part);
    packer.reached((written += part.length));
    for (let turns = random.integer(0, 20); turns > 0; turns--) await turn();
  }
}

test.each([77, MIB, 3 * MIB + 77])('a file that grows to %i bytes is compressed whole', async (bytes) => {
  const [plain, started] = [numbered(bytes), start({ codec: 'zstd' })];
  await using packer = started.packer;
  await grow(started, plain);
  const packed = await packer.finish(runsOf(plain));
  const stored = readFileSync(started.target);
  expect(packed).toMatchObject({ bytes: stored.length, crc32: expect.any(String) as string });
  expect(zstdDecompressSync(stored)).toEqual(plain);
});

test('a growing file is encrypted whole', async () => {
  const [plain, started] = [numbered(3 * MIB + 77), start({ codec: 'none', recipients: await sampleRecipients(0) })];
  await using packer = started.packer;
  await grow(started, plain);
  await packer.finish(runsOf(plain));
  const decrypt = decryptStage('x', await sampleIdentities(0));
  expect(await buffer(decrypt(Readable.from([readFileSync(started.target)])))).toEqual(plain);
});

test('other bytes on the disk than were written are blamed on the spool', async () => {
  const [plain, started] = [numbered(2 * MIB), start({ codec: 'zstd' })];
  await using packer = started.packer;
  await grow(started, Buffer.from(plain).fill(0xff, MIB, MIB + 1));
  await expect(packer.finish(runsOf(plain))).rejects.toMatchObject({
    code: 'SPOOL_DAMAGED',
    facts: { path: started.path },
  });
});

test('a failure while the file grows is reported at its end', async () => {
  const [plain, started] = [numbered(2 * MIB), start({ codec: 'zstd' })];
  await using packer = started.packer;
  writeFileSync(started.target, 'taken');
  await grow(started, plain);
  await expect(packer.finish(runsOf(plain))).rejects.toMatchObject({ code: 'EEXIST' });
});

test.each([true, false])('it stops when the file never becomes whole (cancelled: %s)', async (isCancelled) => {
  const controller = new AbortController();
  const [plain, started] = [numbered(MIB + 5), start({ codec: 'zstd' }, controller.signal)];
  await grow(started, plain);
  if (isCancelled) controller.abort();
  await started.packer[Symbol.asyncDispose]();
  await expect(started.packer.finish(runsOf(plain))).rejects.toMatchObject({ name: 'AbortError' });
});

test('a damaged file that is packed during its upload leaves nothing in the store', async () => {
  const [plain, path, store] = [
    numbered(3 * MIB),
    join(directory, 'damaged'),
    new LocalStore(join(directory, 'store')),
  ];
  writeFileSync(path, Buffer.from(plain).fill(0xff, 3 * MIB - 1));
  const file = { path, bytes: plain.length, sha256: '', runs: runsOf(plain) };
  const options = {
    packing: { codec: 'zstd' },
    signal: new AbortController().signal,
    onPlainBytes: () => undefined,
  } as const;
  await expect(putPacked(store, 'full', file, options)).rejects.toMatchObject({ code: 'SPOOL_DAMAGED' });
  expect(await store.stat('full')).toBeUndefined();
});

test('a packed copy that would take from the reserve is given up, unless it is needed', async () => {
  vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', '9'.repeat(15));
  onTestFinished(() => void vi.unstubAllEnvs());
  const plain = numbered(77);
  const path = join(directory, 'without-room');
  const target = `${path}.packed`;
  writeFileSync(path, plain);
  using _spaceGuard = new SpaceGuard(target, () => new EtcdOpsError('SPOOL_FULL', { message: 'full' }));
  const options = { target, packing: { codec: 'zstd' }, signal: new AbortController().signal } as const;
  await using optional = new PackBehind(path, { ...options, shareMax: 0.25 });
  expect([await optional.finish(runsOf(plain)), existsSync(target)]).toEqual([undefined, false]);
  await using needed = new PackBehind(path, options);
  await expect(needed.finish(runsOf(plain))).rejects.toMatchObject({ code: 'SPOOL_FULL' });
});

test.for([
  [0.25, 5, true],
  [0.25, 7, false],
  [undefined, 7, true],
] as const)(
  'with the share %s, a copy that keeps %i of 8 MiB stays in the spool: %s',
  async ([shareMax, randomMib, expected], { signal }) => {
    const plain = Buffer.concat([randomBytes(randomMib * MIB)], 8 * MIB);
    const path = join(directory, `${files++}`);
    const target = `${path}.packed`;
    writeFileSync(path, plain);
    await using packer = new PackBehind(path, { target, packing: { codec: 'zstd' }, signal, shareMax });
    expect([(await packer.finish(runsOf(plain))) !== undefined, existsSync(target)]).toEqual([expected, expected]);
  },
);
