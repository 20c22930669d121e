import type { Etcd3, IRequestOp } from 'etcd3';
import { Random } from '@etcd-ops/core';

export interface LoadTotals {
  requests: number;
  /** The number of puts and deletions that etcd accepted. A watch must deliver as many events. */
  events: number;
  bytes: number;
  leases: number;
  /** The highest revision in etcd's responses. */
  revision: number;
}

const CLIENTS = 6;
const PODS = 3_000;
const SECRETS = 400;
const VALUE_BYTES_MAX = 1_000_000;

/** Prefix of the keys that the demo deletes 'by mistake'. */
const MISTAKE_PREFIX = '/registry/secrets/';

/**
 * Generates a load like that of a busy Kubernetes cluster, but heavier. The load includes puts, overwrites, deletions, range deletions and
 * transactions of many operations. Values range from 0 bytes to 1 MB. Some leases expire during the demo, and others do not.
 */
export class Load {
  readonly totals: LoadTotals = { requests: 0, events: 0, bytes: 0, leases: 0, revision: 0 };
  readonly #client: Etcd3;
  readonly #random: Random;
  readonly #leases: string[] = [];
  #sequence = 0;

  constructor(client: Etcd3, seed: number) {
    this.#client = client;
    this.#random = new Random(seed);
  }

  /**
   * Writes what every run needs, independent of the random seed: the keys to be deleted by mistake, long-lived and expiring leases, and the
   * smallest and largest values.
   */
  async foundation(): Promise<void> {
    for (const [ttlSeconds, keyCount] of [
      [3600, 20],
      [7200, 5],
      [86_400, 1],
    ] as const) {
      await this.#grant(ttlSeconds, keyCount);
    }
    // This TTL is long enough for the lease's keys to be written, even on a slow machine. It is short enough for the lease to expire before
    // the demo reads the state of the live cluster.
    await this.#grant(4, 10);
    // A lease without keys.
    await this.#grant(1800, 0);
    for (let index = 0; index < SECRETS; index++) {
      await this.#put(`${MISTAKE_PREFIX}ns-${index % 7}/secret-${index}`, this.#randomValue(200));
    }
    await this.#put('/empty', Buffer.alloc(0));
    await this.#put(Buffer.from([0x00, 0xff, 0x80, 0x0a]), this.#randomValue(64));
    await this.#put('/registry/configmaps/large', this.#random.bytes(VALUE_BYTES_MAX));
  }

  /** Sends `requests` requests from concurrent clients, or as many as fit before the signal aborts. */
  async run(options: {
    requests: number;
    /** Whether the load grants new leases. The default is true. */
    newLeases?: boolean;
    signal?: AbortSignal;
  }): Promise<void> {
    const { newLeases = true } = options;
    let left = options.requests;
    const work = async (): Promise<void> => {
      while (left > 0 && options.signal?.aborted !== true) {
        left--;
        await this.#step(newLeases);
      }
    };
    await Promise.all(Array.from({ length: CLIENTS }, work));
  }

  /** Deletes everything under MISTAKE_PREFIX. Returns the revision of the deletion and the number of deleted keys. */
  async makeTheMistake(): Promise<{ revision: number; deleted: number }> {
    const before = this.totals.events;
    const revision = await this.#deleteRange(MISTAKE_PREFIX);
    return { revision, deleted: this.totals.events - before };
  }

  async compact(revision: number): Promise<void> {
    await this.#client.kv.compact({ revision, physical: true });
  }

  /** Sends one randomly chosen kind of request. */
  async #step(newLeases: boolean): Promise<void> {
    const dice = this.#random.fraction();
    if (dice < 0.6) await this.#put(this.#randomPodKey(), this.#randomValue(this.#random.integer(100, 1_500)));
    else if (dice < 0.7) await this.#put('/registry/masterleases/hot', this.#randomValue(80));
    else if (dice < 0.78) await this.#deleteKey(this.#randomPodKey());
    else if (dice < 0.9) await this.#transaction(this.#random.integer(2, 24));
    else if (dice < 0.93) await this.#fillAndSweep();
    else if (dice < 0.98) await this.#leasedPut(newLeases);
    else if (dice < 0.995) await this.#put(this.#randomPodKey(), Buffer.alloc(0));
    else {
      await this.#put(
        `/registry/configmaps/bundle-${this.#random.integer(0, 4)}`,
        this.#random.bytes(this.#random.integer(50_000, 300_000)),
      );
    }
  }

  /** Puts a few keys under one prefix, and removes them with one range deletion. Half of the time, that is in a transaction with a put. */
  async #fillAndSweep(): Promise<void> {
    const prefix = `/jobs/${this.#sequence++}/`;
    for (let index = 0; index < 4; index++) await this.#put(`${prefix}${index}`, this.#randomValue(60));
    if (this.#random.fraction() < 0.5) {
      await this.#deleteRange(prefix);
      return;
    }
    await this.#commit([
      { request_delete_range: { key: Buffer.from(prefix), range_end: endOfPrefix(prefix) } },
      put(`/jobs-done/${this.#sequence}`, this.#randomValue(40)),
    ]);
  }

  /** Commits one transaction on distinct pods, in which every fourth operation is a deletion. */
  async #transaction(operations: number): Promise<void> {
    const keys = new Set<string>();
    while (keys.size < operations) keys.add(this.#randomPodKey());
    await this.#commit(
      [...keys].map((key, index) =>
        index % 4 === 3
          ? { request_delete_range: { key: Buffer.from(key) } }
          : put(key, this.#randomValue(this.#random.integer(20, 400))),
      ),
    );
  }

  async #leasedPut(newLeases: boolean): Promise<void> {
    const lease = this.#leases[this.#random.integer(0, this.#leases.length - 1)]!;
    await this.#put(`/registry/leases/${this.#random.integer(0, 200)}`, this.#randomValue(120), lease);
    if (newLeases && this.#random.fraction() < 0.05) await this.#grant(this.#random.integer(600, 6_000), 2);
  }

  async #grant(ttlSeconds: number, keyCount: number): Promise<void> {
    const { ID: lease } = await this.#client.leaseClient.leaseGrant({ TTL: ttlSeconds });
    this.totals.leases++;
    // Only leases that outlive the demo are used for later puts: etcd refuses a put with an expired lease.
    if (ttlSeconds > 60) this.#leases.push(lease);
    for (let index = 0; index < keyCount; index++) {
      await this.#put(`/sessions/${lease}/${index}`, this.#randomValue(50), lease);
    }
  }

  async #put(key: string | Buffer, value: Buffer, lease?: string): Promise<void> {
    const answer = await this.#client.kv.put({
      key: Buffer.from(key),
      value,
      ...(lease === undefined ? {} : { lease }),
    });
    this.#addToTotals(answer.header.revision, 1, value.length);
  }

  async #deleteKey(key: string): Promise<void> {
    const answer = await this.#client.kv.deleteRange({ key: Buffer.from(key) });
    this.#addToTotals(answer.header.revision, Number(answer.deleted), 0);
  }

  async #deleteRange(prefix: string): Promise<number> {
    const answer = await this.#client.kv.deleteRange({ key: Buffer.from(prefix), range_end: endOfPrefix(prefix) });
    this.#addToTotals(answer.header.revision, Number(answer.deleted), 0);
    return Number(answer.header.revision);
  }

  async #commit(success: IRequestOp[]): Promise<void> {
    const answer = await this.#client.kv.txn({ success });
    let events = 0;
    let bytes = 0;
    success.forEach((operation, index) => {
      events +=
        operation.request_put === undefined ? Number(answer.responses[index]?.response_delete_range?.deleted ?? 0) : 1;
      bytes += operation.request_put?.value?.length ?? 0;
    });
    this.#addToTotals(answer.header.revision, events, bytes);
  }

  #addToTotals(revision: string, events: number, bytes: number): void {
    this.totals.requests++;
    this.totals.events += events;
    this.totals.bytes += bytes;
    this.totals.revision = Math.max(this.totals.revision, Number(revision));
  }

  #randomPodKey(): string {
    return `/registry/pods/ns-${this.#random.integer(0, 9)}/pod-${this.#random.integer(0, PODS)}`;
  }

  #randomValue(length: number): Buffer {
    return this.#random.bytes(length);
  }
}

function put(key: string, value: Buffer): IRequestOp {
  return { request_put: { key: Buffer.from(key), value } };
}

/** Returns the first key after all keys that begin with `prefix` (whose last byte is never 0xff here). */
function endOfPrefix(prefix: string): Buffer {
  const end = Buffer.from(prefix);
  end[end.length - 1]! += 1;
  return end;
}
