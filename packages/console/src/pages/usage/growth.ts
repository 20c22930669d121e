import { formatBytes } from '@etcd-ops/texts';
import type { UsageAmounts } from '@etcd-ops/http-api';

/** Returns the bytes that were added since the earlier point in time. The number is negative if the size has shrunk. */
export function growthOf({ bytes, bytesBefore = bytes }: UsageAmounts): number {
  return bytes - bytesBefore;
}

/** Formats a change of size as `+1.2 MB` or `−300 kB`. */
export function signedBytes(bytes: number): string {
  return bytes === 0 ? '0' : `${bytes > 0 ? '+' : '−'}${formatBytes(Math.abs(bytes))}`;
}
