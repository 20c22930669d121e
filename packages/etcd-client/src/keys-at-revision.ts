import { prefixRange } from '@etcd-ops/core';
import type { EtcdMember } from './etcd-member.ts';
import type { CallOptions } from './grpc/connection.ts';
import { encodeRanges } from './wire/key-requests.ts';
import { decodeRange, decodeTransaction, type FoundKey } from './wire/key-responses.ts';
import { encodeRange, LOWEST_KEY } from './wire/requests.ts';
import { decodeRangeCount } from './wire/responses.ts';

/**
 * Reads several keys in one request, each at its own revision. The result is undefined for a key that did not exist at its revision.
 * @throws EtcdOpsError ETCD_COMPACTED if any of the revisions is compacted.
 */
export async function readKeysAtRevisions(
  member: EtcdMember,
  questions: readonly { key: Uint8Array; revision: number }[],
  options: CallOptions,
): Promise<(FoundKey | undefined)[]> {
  const answer = await member.request({ service: 'KV', name: 'Txn' }, encodeRanges(questions), options);
  return decodeTransaction(answer).ranges.map(({ keys }) => keys[0]);
}

/**
 * Counts the keys with a prefix at a revision; 0 is the newest. etcd answers from its index.
 * @throws EtcdOpsError ETCD_COMPACTED.
 */
export async function countKeysAtRevision(
  member: EtcdMember,
  { prefix, revision }: { prefix: Uint8Array; revision: number },
  options: CallOptions,
): Promise<number> {
  const range = { key: prefix.length === 0 ? LOWEST_KEY : prefix, rangeEnd: prefixRange(prefix).to ?? LOWEST_KEY };
  const request = encodeRange({ ...range, countOnly: true, revision });
  return decodeRangeCount(await member.request({ service: 'KV', name: 'Range' }, request, options));
}

/**
 * Returns the first keys with a prefix at a revision.
 * @throws EtcdOpsError ETCD_COMPACTED.
 */
export async function firstKeysAtRevision(
  member: EtcdMember,
  { prefix, revision, limit }: { prefix: Uint8Array; revision: number; limit: number },
  options: CallOptions,
): Promise<Buffer[]> {
  const range = { key: prefix.length === 0 ? LOWEST_KEY : prefix, rangeEnd: prefixRange(prefix).to ?? LOWEST_KEY };
  const request = encodeRange({ ...range, keysOnly: true, limit, revision });
  return decodeRange(await member.request({ service: 'KV', name: 'Range' }, request, options)).keys.map(
    ({ key }) => key,
  );
}
