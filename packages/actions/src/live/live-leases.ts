import { once } from 'node:events';
import { keyText } from '@etcd-ops/core';
import type { LeaseAction, LiveLeases, LiveLeasesQuery } from './schemas/live-admin.ts';
import type { ILeaseKeepAliveResponse } from 'etcd3';
import { LiveChangeError } from './live-refusal.ts';
import type { KeyOwners } from './key-owner.ts';
import type { LiveEtcd } from './live-etcd.ts';

const LEASES_MAX = 500;
const EXAMPLES_MAX = 5;
/**
 * How long the list of leases is cached, per lease in the list. Building the list takes one call to etcd for each lease, so this value
 * limits the load on etcd to 25 calls a second.
 */
const FRESH_MS_PER_LEASE = 40;

/** Lists and manages the leases of a running cluster. */
export class LeaseAdmin {
  readonly #etcd: LiveEtcd;
  readonly #owners: KeyOwners;
  /** The cached list. While it is being read, `untilMs` is Infinity, so that concurrent requests share the read. */
  #listed: { untilMs: number; leases: Promise<LiveLeases> } | undefined;

  constructor(etcd: LiveEtcd, owners: KeyOwners) {
    this.#etcd = etcd;
    this.#owners = owners;
  }

  /**
   * Returns up to `LEASES_MAX` leases, sorted by expiry, as they were at the time `asOf`. If there are more, these are the ones that expire
   * first only if the leader responds. etcd sorts its list by expiry, which a follower does not know (`Leases` in lease/lessor.go).
   * With `id`, it returns only that lease with all its keys, or none if the lease has ended.
   */
  async list({ id }: LiveLeasesQuery = {}): Promise<LiveLeases> {
    if (id !== undefined) {
      return { asOf: new Date().toISOString(), leases: await this.#describe(decimalOf(id), Infinity), more: 0 };
    }
    const known = this.#listed;
    if (known !== undefined && performance.now() < known.untilMs) return await known.leases;
    const listed = { untilMs: Infinity, leases: this.#read() };
    this.#listed = listed;
    try {
      const answer = await listed.leases;
      listed.untilMs = performance.now() + answer.leases.length * FRESH_MS_PER_LEASE;
      return answer;
    } catch (error) {
      listed.untilMs = 0;
      throw error;
    }
  }

  /** Grants, renews or revokes a lease, and drops the cached list. */
  async act(action: LeaseAction): Promise<{ id: string }> {
    try {
      return await this.#act(action);
    } finally {
      this.#listed = undefined;
    }
  }

  async #read(): Promise<LiveLeases> {
    const asOf = new Date().toISOString();
    const { leases } = await this.#etcd.call(
      'LeaseLeases',
      async ({ leaseClient }, options) => await leaseClient.leaseLeases(options),
    );
    const found: LiveLeases['leases'] = [];
    for (const { ID } of leases.slice(0, LEASES_MAX)) found.push(...(await this.#describe(ID, EXAMPLES_MAX)));
    return {
      asOf,
      leases: found.toSorted((left, right) => left.ttl - right.ttl),
      more: Math.max(0, leases.length - LEASES_MAX),
    };
  }

  /** Returns the lease with its first keys, or nothing if it has ended. */
  async #describe(ID: string, keysMax: number): Promise<LiveLeases['leases']> {
    const { TTL, grantedTTL, keys } = await this.#timeToLive(ID);
    if (Number(TTL) < 0) return [];
    // etcd returns the keys in random order.
    const examples = keys
      .toSorted((left, right) => left.compare(right))
      .slice(0, keysMax)
      .map(keyText);
    return [{ id: hexOf(ID), ttl: Number(TTL), granted: Number(grantedTTL), keys: keys.length, examples }];
  }

  async #act(action: LeaseAction): Promise<{ id: string }> {
    if (!this.#etcd.canWrite) throw new LiveChangeError('WRITES_OFF');
    const choice = { writes: true, needs: 'write access to the keys of the lease' };
    if (action.action === 'grant') {
      const { ID } = await this.#etcd.call(
        'LeaseGrant',
        async ({ leaseClient }, options) => await leaseClient.leaseGrant({ TTL: action.ttl }, options),
        choice,
      );
      return { id: hexOf(ID) };
    }
    const ID = decimalOf(action.id);
    if (action.action === 'renew') {
      await this.#renew(ID);
      return { id: action.id };
    }
    // The action is a revocation, which deletes the lease's keys. Refuse it if their number is not what the user saw (`action.keys`).
    const { TTL, keys } = await this.#timeToLive(ID);
    // An expired lease is not treated as an error here, because etcd reports that error itself when the lease is revoked.
    const hasEnded = Number(TTL) < 0;
    if (action.keys !== undefined && action.keys !== keys.length && !hasEnded) {
      throw new LiveChangeError('LEASE_CHANGED');
    }
    for (const key of keys) {
      if ((await this.#owners.ownerOf(key)) !== undefined) throw new LiveChangeError('KEY_OWNED');
    }
    await this.#etcd.call(
      'LeaseRevoke',
      async ({ leaseClient }, options) => await leaseClient.leaseRevoke({ ID }, options),
      choice,
    );
    return { id: action.id };
  }

  async #timeToLive(ID: string): Promise<{ TTL: string; grantedTTL: string; keys: Buffer[] }> {
    return await this.#etcd.call(
      'LeaseTimeToLive',
      async ({ leaseClient }, options) => await leaseClient.leaseTimeToLive({ ID, keys: true }, options),
      { needs: 'read access to the keys of the lease' },
    );
  }

  /** Renews a lease once. The KeepAlive stream is closed as soon as etcd has responded. */
  async #renew(ID: string): Promise<void> {
    await this.#etcd.call(
      'LeaseKeepAlive',
      async ({ leaseClient }, options) => {
        const stream = await leaseClient.leaseKeepAlive(options);
        try {
          const answered = once(stream as unknown as NodeJS.EventEmitter, 'data') as Promise<[ILeaseKeepAliveResponse]>;
          stream.write({ ID });
          const [{ TTL }] = await answered;
          // KeepAlive reports an expired lease with a TTL of 0 or less. Throw the error that other lease calls return in that case.
          if (Number(TTL) <= 0) throw new Error('5 NOT_FOUND: etcdserver: requested lease not found');
        } finally {
          stream.end();
        }
      },
      { writes: true },
    );
  }
}

/** Converts etcd's signed decimal lease id to unsigned hex. */
export function hexOf(id: string): string {
  return BigInt.asUintN(64, BigInt(id)).toString(16);
}

/** Converts a lease id from hex to the decimal string that etcd3 takes. */
export function decimalOf(id: string): string {
  return BigInt.asIntN(64, BigInt(`0x${id}`)).toString();
}
