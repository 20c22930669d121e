import { createHash } from 'node:crypto';
import type { EtcdMember } from '@etcd-ops/etcd-client';
import type { Etcd3 } from 'etcd3';

/** The state of a cluster at one revision, as etcd reports it. A restore must reproduce this state. */
export interface LiveState {
  revision: number;
  compactRevision: number;
  /** The hash that etcd's HashKV call returns for `revision`, when etcd is compacted at `compactRevision`. */
  hash: number;
  /** Maps each key (in hex) to `create revision/mod revision/version/lease/SHA-256 of the value`. */
  keys: Map<string, string>;
  /** Maps each lease ID (in hex) to its granted TTL and its number of attached keys. */
  leases: Map<string, { ttlSeconds: number; keys: number }>;
}

const PAGE_KEYS = 200;

/** Reads the whole state from a live etcd. There must be no writes meanwhile, so that leases and keys match. */
export async function readLiveState(client: Etcd3, member: EtcdMember, revision: number): Promise<LiveState> {
  const { hash, compactRevision } = await member.hashKV(revision);
  const keys = await readKeys(client, revision);
  return { revision, compactRevision, hash, keys: keys.entries, leases: await readLeases(member, keys.leaseUse) };
}

async function readKeys(
  client: Etcd3,
  revision: number,
): Promise<{ entries: Map<string, string>; leaseUse: Map<string, number> }> {
  const entries = new Map<string, string>();
  const keysByLease = new Map<string, number>();
  // In etcd, the byte 0 is the lowest key, and as `range_end` it means "to the last key".
  const zeroByte = Buffer.from([0]);
  let from = zeroByte;
  for (;;) {
    const page = await client.kv.range({
      key: from,
      range_end: zeroByte,
      revision,
      limit: PAGE_KEYS,
      serializable: true,
    });
    for (const pair of page.kvs) {
      const valueHash = createHash('sha256').update(pair.value).digest('hex');
      const lease = BigInt.asUintN(64, BigInt(pair.lease)).toString(16);
      entries.set(
        pair.key.toString('hex'),
        `${pair.create_revision}/${pair.mod_revision}/${pair.version}/${lease}/${valueHash}`,
      );
      if (lease !== '0') keysByLease.set(lease, (keysByLease.get(lease) ?? 0) + 1);
    }
    const last = page.kvs.at(-1);
    if (!page.more || last === undefined) return { entries, leaseUse: keysByLease };
    // Continue with the first possible key after the last one.
    from = Buffer.concat([last.key, Buffer.from([0])]);
  }
}

async function readLeases(member: EtcdMember, keysByLease: Map<string, number>): Promise<LiveState['leases']> {
  const leases: LiveState['leases'] = new Map();
  for (const id of await member.leases()) {
    const { ttlSeconds, grantedTtlSeconds } = await member.leaseTimeToLive(id);
    const hex = BigInt.asUintN(64, id).toString(16);
    // etcd reports a TTL of -1 for a lease that has expired.
    if (ttlSeconds !== -1) leases.set(hex, { ttlSeconds: grantedTtlSeconds, keys: keysByLease.get(hex) ?? 0 });
  }
  return leases;
}

export interface Comparison {
  equal: boolean;
  /** The differences, one sentence each. Only the first few of each kind are listed. */
  differences: string[];
  /** Restored leases that had expired in the live cluster. They hold no key and expire again. */
  endedLeases: number;
}

const DIFFERENCES_MAX = 5;

/**
 * Compares a restored cluster with the recorded state of the live one. Every live lease must exist with its TTL and its keys. The restored
 * cluster may have an additional lease only if that lease has no keys. Such a lease had expired, but the backup did not observe the expiry
 * before the cluster was lost.
 */
export function compareStates(live: LiveState, restored: LiveState): Comparison {
  const differences: string[] = [];
  const expectEqual = (what: string, expected: number, found: number): void => {
    if (expected !== found) {
      differences.push(`The ${what} is ${expected} in the original cluster, but ${found} in the restored cluster.`);
    }
  };
  expectEqual('revision', live.revision, restored.revision);
  expectEqual('compact revision', live.compactRevision, restored.compactRevision);
  expectEqual('hash (HashKV)', live.hash, restored.hash);
  expectEqual('number of keys', live.keys.size, restored.keys.size);
  differences.push(...compareKeys(live.keys, restored.keys));
  const leases = compareLeases(live.leases, restored.leases);
  differences.push(...leases.differences);
  return { equal: differences.length === 0, differences, endedLeases: leases.ended };
}

function compareKeys(live: LiveState['keys'], restored: LiveState['keys']): string[] {
  const differences: string[] = [];
  for (const [key, facts] of live) {
    const found = restored.get(key);
    if (found !== facts) {
      differences.push(
        `The key ${printable(key)} differs in the restored cluster. Expected ${facts}, but found ${found ?? 'nothing'}.`,
      );
    }
  }
  for (const key of restored.keys()) {
    if (!live.has(key)) {
      differences.push(`The restored cluster has the key ${printable(key)}, which the original cluster did not have.`);
    }
  }
  return shorten(differences);
}

function compareLeases(
  live: LiveState['leases'],
  restored: LiveState['leases'],
): { differences: string[]; ended: number } {
  const differences: string[] = [];
  let ended = 0;
  for (const [id, lease] of live) {
    const found = restored.get(id);
    if (found?.ttlSeconds !== lease.ttlSeconds || found.keys !== lease.keys) {
      const foundText = found === undefined ? 'nothing' : `TTL ${found.ttlSeconds} s with ${found.keys} keys`;
      differences.push(
        `The lease ${id} differs in the restored cluster. Expected TTL ${lease.ttlSeconds} s with ${lease.keys} keys, but found ${foundText}.`,
      );
    }
  }
  for (const [id, lease] of restored) {
    if (live.has(id)) continue;
    if (lease.keys === 0) ended++;
    else {
      differences.push(
        `The restored cluster has the lease ${id} with ${lease.keys} keys, which the original cluster did not have.`,
      );
    }
  }
  return { differences: shorten(differences), ended };
}

function shorten(differences: string[]): string[] {
  if (differences.length <= DIFFERENCES_MAX) return differences;
  return [
    ...differences.slice(0, DIFFERENCES_MAX),
    `Further differences that are not shown: ${differences.length - DIFFERENCES_MAX}.`,
  ];
}

function printable(hex: string): string {
  const text = Buffer.from(hex, 'hex').toString('latin1');
  return /^[\x20-\x7e]+$/.test(text) ? text : `0x${hex}`;
}
