import { randomBytes, scrypt, scryptSync, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';

/** The base-2 logarithm of scrypt's cost parameter N. One guess takes 8 MiB and about 20 ms. The parameters r and p are fixed. */
const COST_LOG2 = 13;
/** The highest scrypt cost that a reader accepts. One comparison at this cost takes 128 MiB. */
const COST_LOG2_MAX = 17;
const SALT_BYTES = 16;
const SEALED_BYTES = 32;
const BLOCK_SIZE = 8;

/** Matches a sealed digest: `scrypt:<log2 N>:<salt>:<hash>`. The salt and the hash are in hex. */
export const SEALED_DIGEST = /^scrypt:(1[0-7]):([0-9a-f]{32}):([0-9a-f]{64})$/;
const PLAIN_DIGEST = /^[0-9a-f]{64}$/;

const scryptAsync = promisify(scrypt) as (
  secret: string,
  salt: Buffer,
  bytes: number,
  options: object,
) => Promise<Buffer>;

/**
 * Seals a digest (64 hex digits) with a salted scrypt hash, so that it can be stored unencrypted next to encrypted data. A reader that has
 * the digest can check that it matches, but guessing the content costs one scrypt per guess. Sealing the same digest twice gives different
 * results.
 */
export async function sealDigest(digest: string): Promise<string> {
  const salt = randomBytes(SALT_BYTES);
  const sealed = await scryptAsync(digest, salt, SEALED_BYTES, costOf(COST_LOG2));
  return `scrypt:${COST_LOG2}:${salt.toString('hex')}:${sealed.toString('hex')}`;
}

/** Returns whether a recorded digest matches the plain digest `found`. If the recorded digest is sealed, this takes about 20 ms. */
export function digestFits(recorded: string, found: string): boolean {
  const [, costLog2, salt, sealed] = SEALED_DIGEST.exec(recorded) ?? [];
  if (costLog2 === undefined || salt === undefined || sealed === undefined) return recorded === found;
  const expected = Buffer.from(sealed, 'hex');
  return timingSafeEqual(scryptSync(found, Buffer.from(salt, 'hex'), SEALED_BYTES, costOf(Number(costLog2))), expected);
}

/** Returns a recorded digest if it is a plain digest. Returns null if it is unknown, or if it is sealed. */
export function plainDigest(recorded: string | null): string | null {
  return recorded !== null && PLAIN_DIGEST.test(recorded) ? recorded : null;
}

function costOf(costLog2: number): { N: number; r: number; p: number; maxmem: number } {
  const N = 2 ** Math.min(costLog2, COST_LOG2_MAX);
  return { N, r: BLOCK_SIZE, p: 1, maxmem: 256 * N * BLOCK_SIZE };
}
