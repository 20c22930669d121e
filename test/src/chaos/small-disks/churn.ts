import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Keys, S3Bucket } from '../../fixture/index.ts';

/** With these, etcd removes old WAL files within half a minute, as it does over hours with its defaults. */
export const SHORT_WAL_FLAGS = ['--snapshot-count=20', '--max-wals=1'];
const VALUE_BYTES = 250_000;
const KEYS = 20;

/** Overwrites a few keys at up to 3 MB a second, and compacts their history. No write is repeated if it fails. */
export async function churn(keys: Keys, isEnough: () => boolean | Promise<boolean>): Promise<number> {
  let bytes = 0;
  for (; !(await isEnough()); bytes += KEYS * VALUE_BYTES) {
    const before = await keys.put('round', String(bytes));
    for (let key = 0; key < KEYS; key++) {
      await Promise.all([keys.put(`churn/${key}`, randomBytes(VALUE_BYTES)), delay(80)]);
    }
    await keys.compact(before);
  }
  return bytes;
}

/** Returns a condition that holds from this many seconds on. */
export function after(seconds: number): () => boolean {
  const endMs = performance.now() + seconds * 1_000;
  return () => performance.now() >= endMs;
}

/** Lets a bucket deny all writes, as one does whose quota is used up, until its faults are cleared. */
export function refuseWrites({ server }: S3Bucket): void {
  for (const operation of ['PutObject', 'CreateMultipartUpload']) {
    server.faults.add({ operation, times: Infinity, effect: { kind: 'refuse', status: 403, code: 'QuotaExceeded' } });
  }
}
