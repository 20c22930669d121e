import { randomBytes } from 'node:crypto';
import { EtcdOpsError, keyText, retry, type RetryFailure } from '@etcd-ops/core';
import type { EtcdKeys } from '../etcd-keys.ts';
import type { KeyWrite } from '../wire/key-requests.ts';
import {
  checkpointKey,
  decodeCheckpoint,
  decodeOrders,
  encodeRecord,
  NO_ORDERS,
  ordersKey,
  type Checkpoint,
  type Orders,
} from './checkpoint.ts';

export interface TargetOptions {
  /** Name of the mirror at the target. */
  name: string;
  signal?: AbortSignal | undefined;
  /** Ends retries this long after the first failure; default: never. */
  deadlineMs?: number | undefined;
  onRetry?: ((failure: RetryFailure) => void) | undefined;
  /**
   * Called with the revision of each transaction that wrote keys. `repeated`: the keys, if an earlier attempt may have written them, too,
   * because its answer was lost.
   */
  onWritten?: ((revision: number, repeated?: readonly Uint8Array[]) => void) | undefined;
}

export type NewCheckpoint = Omit<Checkpoint, 'version' | 'id' | 'writer'>;

/**
 * - `changed`: the orders or the checkpoint were written by another process; `load` shows them. Nothing was written.
 * - `too-large`: the server's limits are lower.
 * - `no-lease`: a lease ran out.
 */
export type WriteOutcome = 'done' | 'changed' | 'too-large' | 'no-lease';

/**
 * Writes to the etcd into which a mirror replicates. Two keys there control the mirror: the checkpoint (its position in the source) and the
 * orders (the operator's pause, skip, repair or promote). Each transaction requires that both are unchanged since they were read, so a
 * paused or second mirror cannot write, and a repeated transaction has no effect.
 */
export class MirrorTarget {
  readonly #keys: EtcdKeys;
  readonly #options: TargetOptions;
  readonly #writer = randomBytes(8).toString('hex');
  #id = randomBytes(8).toString('hex');
  #clusterId = 0n;
  #checkpoint: Checkpoint | undefined;
  #orders: Orders = NO_ORDERS;
  #checkpointRevision = 0;
  #ordersRevision = 0;
  #othersRevision = 0;
  /** Keys of transactions of which an earlier attempt may have succeeded, until the next success reports them. */
  readonly #unsure: Uint8Array[] = [];

  constructor(keys: EtcdKeys, options: TargetOptions) {
    this.#keys = keys;
    this.#options = options;
  }

  /** Returns the checkpoint of the last `load` or write, or undefined if nothing was mirrored yet. */
  get checkpoint(): Checkpoint | undefined {
    return this.#checkpoint;
  }

  /** Returns the cluster id that the last `load` has read. */
  get clusterId(): bigint {
    return this.#clusterId;
  }

  get orders(): Orders {
    return this.#orders;
  }

  /** Revision of the target at which the checkpoint was written. */
  get checkpointRevision(): number {
    return this.#checkpointRevision;
  }

  /**
   * Returns the last revision between two of the mirror's checkpoints, or 0 if there is none. It may be another client's write to the
   * range.
   */
  get othersRevision(): number {
    return this.#othersRevision;
  }

  /** Returns the target's revision. */
  async head(): Promise<number> {
    return (await this.#retry(() => this.#keys.readTogether([checkpointKey(this.#options.name)]))).revision;
  }

  /** Whether the checkpoint, as last read, is of this process. */
  get isOwn(): boolean {
    return this.#checkpoint?.writer === this.#writer;
  }

  /** Reads checkpoint and orders. Returns the target's revision. */
  async load(): Promise<number> {
    const { name } = this.#options;
    const [position, wanted] = [checkpointKey(name), ordersKey(name)];
    const { found, revision, clusterId } = await this.#retry(() => this.#keys.readTogether([position, wanted]));
    this.#clusterId = clusterId;
    const checkpoint = found.find(({ key }) => key.equals(position));
    const orders = found.find(({ key }) => key.equals(wanted));
    this.#checkpoint = checkpoint && decodeCheckpoint(checkpoint.key, checkpoint.value);
    this.#id = this.#checkpoint?.id ?? this.#id;
    this.#checkpointRevision = checkpoint?.modRevision ?? 0;
    // A target that was restored has gone back.
    this.#othersRevision = Math.min(this.#othersRevision, revision);
    // Until the first run on a restored target deletes them, older orders are those that the source had as a target.
    const isCurrent = orders !== undefined && orders.modRevision >= (this.#checkpoint?.restoredAt ?? 0);
    this.#orders = isCurrent ? decodeOrders(orders.key, orders.value) : NO_ORDERS;
    this.#ordersRevision = orders?.modRevision ?? 0;
    return revision;
  }

  /** Whether another process wrote the orders or the checkpoint since they were read. MUST NOT be called during a write. */
  async hasChanged(): Promise<boolean> {
    const { name } = this.#options;
    const [position, wanted] = [checkpointKey(name), ordersKey(name)];
    const { found } = await this.#retry(() => this.#keys.readTogether([position, wanted]));
    const at = (key: Buffer): number => found.find((one) => one.key.equals(key))?.modRevision ?? 0;
    return at(position) !== this.#checkpointRevision || at(wanted) !== this.#ordersRevision;
  }

  /** Whether another run of this mirror wrote the checkpoint since it was read. MUST NOT be called during a write. */
  async isTakenOver(): Promise<boolean> {
    const key = checkpointKey(this.#options.name);
    const [found] = await this.#retry(() => this.#keys.read([key]));
    if (found === undefined || found.modRevision === this.#checkpointRevision) return false;
    return decodeCheckpoint(key, found.value).writer !== this.#writer;
  }

  /** Whether a key of the source is the checkpoint of this target, and not that of another one: both are then the same cluster. */
  isOwnCheckpoint(key: Uint8Array, value: Uint8Array): boolean {
    if (!checkpointKey(this.#options.name).equals(key)) return false;
    return Buffer.from(value).includes(`"id":"${this.#id}"`);
  }

  /** Writes changes and the position after them in one transaction. */
  async advance(writes: readonly KeyWrite[], next: NewCheckpoint): Promise<WriteOutcome> {
    const checkpoint: Checkpoint = { version: 1, ...next, givesSigns: true, id: this.#id, writer: this.#writer };
    const value = encodeRecord(checkpoint);
    const key = checkpointKey(this.#options.name);
    const before = this.#checkpointRevision;
    return await this.#retry(async () => {
      const { outcome, revision } = await this.#keys.write(this.#guards(), [...writes, { key, value, lease: 0n }]);
      if (outcome === 'too-large' || outcome === 'no-lease') return outcome;
      let written = revision;
      if (outcome === 'conflict') {
        // Perhaps it was applied, and its answer was lost.
        const [found] = await this.#keys.read([key]);
        if (found === undefined || found.modRevision === before || !found.value.equals(value)) return 'changed';
        written = found.modRevision;
      }
      this.#checkpoint = checkpoint;
      this.#checkpointRevision = written;
      if (written > before + 1) this.#othersRevision = written - 1;
      if (writes.length > 0) this.#options.onWritten?.(written);
      return 'done';
    });
  }

  /**
   * Writes keys again without a change of the source. The checkpoint is written with them, so that the next process does not take this for
   * a write of another client.
   */
  async rewrite(writes: readonly KeyWrite[]): Promise<WriteOutcome> {
    return await this.advance(writes, this.#checkpoint!);
  }

  /** Writes changes without moving the checkpoint: while whole states are compared, their order does not matter. */
  async write(writes: readonly KeyWrite[]): Promise<{ outcome: WriteOutcome; revision: number }> {
    // The guards are fixed before the first attempt, so that a retry fails once the checkpoint has moved on to another copy.
    const guards = this.#guards();
    return await this.#retry(async (_, attempt) => {
      const { outcome, revision } = await this.#keys.write(guards, writes);
      if (attempt > 1) this.#unsure.push(...writes.map(({ key }) => key));
      if (outcome === 'done') this.#options.onWritten?.(revision, this.#unsure.splice(0));
      return { outcome: outcome === 'conflict' ? 'changed' : outcome, revision };
    });
  }

  /** Replaces the orders, if they are still as last read; with `isAtCheckpoint`, only if the checkpoint is, too. */
  async order(orders: Orders, { isAtCheckpoint = false } = {}): Promise<'done' | 'changed'> {
    const key = ordersKey(this.#options.name);
    const guards = isAtCheckpoint ? this.#guards() : [{ key, modRevision: this.#ordersRevision }];
    const value = encodeRecord(orders);
    const { outcome, revision } = await this.#keys.write(guards, [{ key, value, lease: 0n }]);
    if (outcome !== 'done') return 'changed';
    this.#orders = orders;
    this.#ordersRevision = revision;
    return 'done';
  }

  /** Returns the checkpoint as it was when `order` wrote: every later one heeds that order. */
  async checkpointAtOrder(): Promise<Checkpoint | undefined> {
    const key = checkpointKey(this.#options.name);
    for await (const page of this.#keys.scan(key, { revision: this.#ordersRevision })) {
      const found = page.find((one) => one.key.equals(key));
      if (found !== undefined) return decodeCheckpoint(key, found.value);
    }
    return undefined;
  }

  #guards(): { key: Buffer; modRevision: number }[] {
    const { name } = this.#options;
    return [
      { key: checkpointKey(name), modRevision: this.#checkpointRevision },
      { key: ordersKey(name), modRevision: this.#ordersRevision },
    ];
  }

  async #retry<Result>(
    attempt: (signal: AbortSignal | undefined, attemptNumber: number) => Promise<Result>,
  ): Promise<Result> {
    const { signal, deadlineMs, onRetry } = this.#options;
    return await retry(attempt, {
      signal,
      delayMsMax: 2_000,
      ...(deadlineMs === undefined ? {} : { deadlineMs }),
      ...(onRetry === undefined ? {} : { onRetry }),
    });
  }
}

export function tooLarge({ key, value }: KeyWrite): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `The target refuses the value of ${keyText(key)}: ${value?.length ?? 0} bytes are more than its --max-request-bytes allows`,
      zh: `目标拒绝了 ${keyText(key)} 的值：${value?.length ?? 0} 字节超过了其 --max-request-bytes`,
    },
    remedy: {
      en: 'Start the etcd of the target with a higher --max-request-bytes; the mirror then continues.',
      zh: '请用更大的 --max-request-bytes 启动目标 etcd；镜像随后会继续。',
    },
  });
}
