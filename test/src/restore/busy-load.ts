import { LocalStore, planRestore, readClusterFacts, readInventory, type Random } from '@etcd-ops/core';
import { EtcdMember, openEtcd3 } from '@etcd-ops/etcd-client';
import { eventually } from '@etcd-ops/test-kit';

type Client = Awaited<ReturnType<typeof openEtcd3>>;

/** What a cluster answered while it was at one revision. */
export interface Checkpoint {
  revision: number;
  compactRevision: number;
  hash: number;
  databaseBytes: number;
}

const KEYS = 24;
const LEASE_TTL_SECONDS = 3_600;
const CAPTURE_TIMEOUT_MS = 120_000;
/** A commit after a defragmentation may add pages before the file is sampled. */
const LATE_PAGES_BYTES = 1_000_000;

/** One client that rewrites and deletes a few large keys, and maintains its cluster as an operator would. */
export class BusyLoad implements Disposable {
  readonly checkpoints: Checkpoint[] = [];
  #client: Client;
  readonly #member: EtcdMember;
  readonly #random: Random;
  readonly #leases: string[] = ['0'];
  #revision = 1;
  #compactRevision = 0;

  private constructor(client: Client, endpoint: string, random: Random) {
    this.#client = client;
    this.#member = new EtcdMember(endpoint, { endpoints: [endpoint] });
    this.#random = random;
  }

  static async open(endpoint: string, random: Random): Promise<BusyLoad> {
    const load = new BusyLoad(await openEtcd3({ endpoints: [endpoint] }), endpoint, random);
    for (let lease = 0; lease < 2; lease++) {
      load.#leases.push((await load.#client.leaseClient.leaseGrant({ TTL: LEASE_TTL_SECONDS })).ID);
    }
    return load;
  }

  get revision(): number {
    return this.#revision;
  }

  /** Makes one revision of up to `valueBytes` for each put. Returns false if the cluster is out of space. */
  async write(valueBytes: number): Promise<boolean> {
    const random = this.#random;
    const first = random.integer(0, KEYS - 1);
    const keyAt = (offset: number): Buffer => Buffer.from(`/busy/${String(first + offset).padStart(2, '0')}`);
    const puts = Array.from({ length: random.integer(1, 3) }, (_, index) => {
      const value = Buffer.alloc(random.integer(0, valueBytes), `${this.#revision} `);
      return { request_put: { key: keyAt(index), value, lease: random.pick(this.#leases) } };
    });
    const deletion = { request_delete_range: { key: keyAt(3), range_end: keyAt(random.integer(4, 7)) } };
    try {
      const { header } = await this.#client.kv.txn({ success: random.fraction() < 0.15 ? [...puts, deletion] : puts });
      this.#revision = Number(header.revision);
      return true;
    } catch (error) {
      if (!String(error).includes('database space exceeded')) throw error;
      // Close the client. The library treats rejected writes as a broken server, and stops calling the server for a while.
      this.#client.close();
      this.#client = await openEtcd3({ endpoints: [this.#member.endpoint] });
      // etcd applies the request that exceeds the quota before it refuses it.
      this.#revision = (await this.#member.linearizableRead()).revision;
      return false;
    }
  }

  /** Compacts at a revision up to `highest`: often at that very one. */
  async compact(highest: number): Promise<void> {
    if (highest <= this.#compactRevision) return;
    this.#compactRevision = Math.max(this.#compactRevision + 1, highest - this.#random.pick([0, 0, 1, 7, 25]));
    await this.#member.compact(this.#compactRevision, { physical: true });
  }

  async defragment(): Promise<void> {
    await this.#member.defragment();
  }

  async disarm(): Promise<void> {
    // The alarm is raised in the background.
    await eventually(async () => (await this.#member.alarmList()).length > 0);
    const { memberId } = await this.#member.status();
    await this.#client.maintenance.alarm({ action: 'Deactivate', memberID: String(memberId), alarm: 'Nospace' });
  }

  async inspect(): Promise<Checkpoint> {
    const { hash, compactRevision } = await this.#member.hashKV();
    const { dbBytes } = await this.#member.status();
    return { revision: this.#revision, compactRevision, hash, databaseBytes: dbBytes };
  }

  async checkpoint(): Promise<Checkpoint> {
    const checkpoint = await this.inspect();
    this.checkpoints.push(checkpoint);
    return checkpoint;
  }

  [Symbol.dispose](): void {
    this.#client.close();
    this.#member[Symbol.dispose]();
  }
}

/** Returns the newest revision that a local repository can restore, or 0 if it has no full snapshot. */
export async function storedRevision(bucket: string, cluster: string): Promise<number> {
  try {
    const inventory = await readInventory(new LocalStore(bucket), cluster);
    return planRestore(inventory, { kind: 'latest' }, { allowOlder: true }).revision;
  } catch {
    return 0;
  }
}

export async function untilStored(bucket: string, cluster: string, revision: number): Promise<void> {
  await eventually(async () => (await storedRevision(bucket, cluster)) >= revision, { timeoutMs: CAPTURE_TIMEOUT_MS });
}

/** Waits until the backups know the compaction of a checkpoint, and a file of at most its size. */
export async function untilSampled(bucket: string, cluster: string, at: Checkpoint): Promise<void> {
  const store = new LocalStore(bucket);
  const isSampled = async (): Promise<boolean> => {
    const moment = { timeline: 1, revision: at.revision };
    const facts = await readClusterFacts(store, await readInventory(store, cluster), moment);
    // A compaction at revision 1 drops nothing, and no read shows it.
    const isCompacted = Math.max(facts.compactRevision ?? 1, 1) >= at.compactRevision;
    return isCompacted && (facts.dbSizeBytes ?? Infinity) <= at.databaseBytes + LATE_PAGES_BYTES;
  };
  await eventually(isSampled, { timeoutMs: CAPTURE_TIMEOUT_MS });
}
