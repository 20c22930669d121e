import { z } from 'zod';
import type { EtcdKeys } from '../etcd-keys.ts';
import type { KeyWrite } from '../wire/key-requests.ts';
import { leasePrefix } from './checkpoint.ts';

const leaseSchema = z.object({ id: z.string(), ttlSeconds: z.number().int().min(1) });
const recordSchema = leaseSchema.extend({ before: leaseSchema.exactOptional() });

/** A lease in the target cluster of a mirror. */
export interface TargetLease {
  id: bigint;
  ttlSeconds: number;
}

/** Maps a lease of the source cluster to its counterpart at the target. */
export interface LeaseRecord extends TargetLease {
  source: bigint;
  /** If the source lease's TTL has changed, this is the target lease with the old TTL. It is kept while keys are still attached to it. */
  before?: TargetLease | undefined;
}

/** Builds the put that records, in the target etcd, which target lease corresponds to a source lease. */
export function recordOf(
  mirror: string,
  { source, id, ttlSeconds, before }: LeaseRecord,
): KeyWrite & { value: Buffer } {
  const fields = {
    id: hex(id),
    ttlSeconds,
    ...(before === undefined ? {} : { before: { ...before, id: hex(before.id) } }),
  };
  return { key: recordKey(mirror, source), value: Buffer.from(JSON.stringify(fields)), lease: 0n };
}

export function recordKey(mirror: string, source: bigint): Buffer {
  return Buffer.concat([leasePrefix(mirror), Buffer.from(hex(source))]);
}

/** Reads the mapping from source leases to target leases that a mirror has stored, either now or at a given revision of the target. */
export async function readLeaseRecords(keys: EtcdKeys, name: string, revision = 0): Promise<LeaseRecord[]> {
  const prefix = leasePrefix(name);
  const records: LeaseRecord[] = [];
  for await (const page of keys.scan(prefix, { revision })) {
    for (const { key, value } of page) {
      const { id, ttlSeconds, before } = recordSchema.parse(JSON.parse(value.toString()));
      records.push({
        source: fromHex(key.subarray(prefix.length).toString()),
        id: fromHex(id),
        ttlSeconds,
        ...(before === undefined ? {} : { before: { ...before, id: fromHex(before.id) } }),
      });
    }
  }
  return records;
}

function hex(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}

function fromHex(id: string): bigint {
  return BigInt.asIntN(64, BigInt(`0x${id}`));
}
