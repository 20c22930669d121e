import { randomBytes } from 'node:crypto';
import { EtcdOpsError, keyText, retry, type RetryFailure } from '@etcd-ops/core';
import type { EtcdKeys } from '../etcd-keys.ts';
import type { KeyWrite } from '../wire/key-requests.ts';
import {
  checkpointKey,
  decodeCheckpoint,
  decodeRequests,
  encodeRecord,
  NO_REQUESTS,
  requestsKey,
  type Checkpoint,
  type StoredRequests,
} from './checkpoint.ts';

export interface TargetOptions {
  /** The name under which the mirror keeps its records in the target etcd. */
  name: string;
  signal?: AbortSignal | undefined;
  /** Stops retrying this long after the first failure. By default, retries never stop. */
  deadlineMs?: number | undefined;
  onRetry?: ((failure: RetryFailure) => void) | undefined;
  /**
   * Called with the revision of each transaction that wrote keys. If the response to an earlier attempt was lost, that attempt may have
   * been applied too. `repeated` lists the keys of that attempt.
   */
  onWritten?: ((revision: number, repeated?: readonly Uint8Array[]) => void) | undefined;
}

export type NewCheckpoint = Omit<Checkpoint, 'version' | 'id' | 'writer'>;

/**
 * The result of a write to the target:
 * - `changed`: nothing was written, because another process has changed the instructions or the checkpoint. `load` reads the new values.
 * - `too-large`: the transaction exceeds a limit of the server.
 * - `no-lease`: a lease has expired.
 */
export type WriteOutcome = 'done' | 'changed' | 'too-large' | 'no-lease';

/**
 * Writes to the etcd into which a mirror replicates. Two keys there control the mirror: the checkpoint, and the operator's stored
 * requests to pause, skip, repair or promote. Each transaction requires that both keys are unchanged since they were read.
 * So a paused or duplicate mirror cannot write, and a repeated transaction has no effect.
 */
export class MirrorTarget {
  readonly #keys: EtcdKeys;
  readonly #options: TargetOptions;
  /** Identifies this process in the checkpoint. `#id` identifies the mirror, and is taken over from an existing checkpoint. */
  readonly #writer = randomBytes(8).toString('hex');
  #id = randomBytes(8).toString('hex');
  #clusterId = 0n;
  #checkpoint: Checkpoint | undefined;
  #requests: StoredRequests = NO_REQUESTS;
  #checkpointRevision = 0;
  #requestsRevision = 0;
  #othersRevision = 0;
  /** The keys of transactions whose outcome is unknown. They are kept until the next successful write passes them to `onWritten`. */
  readonly #unconfirmedKeys: Uint8Array[] = [];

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

  get requests(): StoredRequests {
    return this.#requests;
  }

  /** The revision of the target etcd at which the mirror last wrote its checkpoint. */
  get checkpointRevision(): number {
    return this.#checkpointRevision;
  }

  /**
   * Detects writes by other clients at the target, which may have changed the mirrored keys. Returns the newest revision that another
   * client wrote between two of the mirror's checkpoints, or 0 if there is none.
   */
  get othersRevision(): number {
    return this.#othersRevision;
  }

  /** Returns the target's revision. */
  async head(): Promise<number> {
    return (await this.#retry(() => this.#keys.readTogether([checkpointKey(this.#options.name)]))).revision;
  }

  /** Whether this process, and not another mirror process, wrote the checkpoint that was last read from the target etcd. */
  get isOwn(): boolean {
    return this.#checkpoint?.writer === this.#writer;
  }

  /** Reads the checkpoint and the instructions, and returns the target's revision. */
  async load(): Promise<number> {
    const { name } = this.#options;
    const [checkpointName, requestsName] = [checkpointKey(name), requestsKey(name)];
    const { found, revision, clusterId } = await this.#retry(() =>
      this.#keys.readTogether([checkpointName, requestsName]),
    );
    this.#clusterId = clusterId;
    const checkpoint = found.find(({ key }) => key.equals(checkpointName));
    const requests = found.find(({ key }) => key.equals(requestsName));
    this.#checkpoint = checkpoint && decodeCheckpoint(checkpoint.key, checkpoint.value);
    this.#id = this.#checkpoint?.id ?? this.#id;
    this.#checkpointRevision = checkpoint?.modRevision ?? 0;
    // The revision of a target decreases if the target was restored.
    this.#othersRevision = Math.min(this.#othersRevision, revision);
    // If this target was created from a backup of the source, ignore mirror instructions that came with that backup. They can exist because
    // the source may once have been a mirror target itself. The mirror deletes them on its first run.
    const isCurrent = requests !== undefined && requests.modRevision >= (this.#checkpoint?.restoredAt ?? 0);
    this.#requests = isCurrent ? decodeRequests(requests.key, requests.value) : NO_REQUESTS;
    this.#requestsRevision = requests?.modRevision ?? 0;
    return revision;
  }

  /** Returns whether another process has changed the checkpoint or the requests since they were read. MUST NOT be called during a write. */
  async hasChanged(): Promise<boolean> {
    const { name } = this.#options;
    const [checkpointName, requestsName] = [checkpointKey(name), requestsKey(name)];
    const { found } = await this.#retry(() => this.#keys.readTogether([checkpointName, requestsName]));
    const modRevisionOf = (key: Buffer): number => found.find((one) => one.key.equals(key))?.modRevision ?? 0;
    return (
      modRevisionOf(checkpointName) !== this.#checkpointRevision ||
      modRevisionOf(requestsName) !== this.#requestsRevision
    );
  }

  /** Returns whether another process of this mirror has written the checkpoint since it was read. MUST NOT be called during a write. */
  async isTakenOver(): Promise<boolean> {
    const key = checkpointKey(this.#options.name);
    const [found] = await this.#retry(() => this.#keys.read([key]));
    if (found === undefined || found.modRevision === this.#checkpointRevision) return false;
    return decodeCheckpoint(key, found.value).writer !== this.#writer;
  }

  /** Returns whether a key read from the source is this target's own checkpoint, which means that both are the same cluster. */
  isOwnCheckpoint(key: Uint8Array, value: Uint8Array): boolean {
    if (!checkpointKey(this.#options.name).equals(key)) return false;
    return Buffer.from(value).includes(`"id":"${this.#id}"`);
  }

  /** Writes changes to the target etcd. The same transaction updates the mirror's checkpoint. */
  async advance(writes: readonly KeyWrite[], next: NewCheckpoint): Promise<WriteOutcome> {
    const checkpoint: Checkpoint = { version: 1, ...next, givesSigns: true, id: this.#id, writer: this.#writer };
    const value = encodeRecord(checkpoint);
    const key = checkpointKey(this.#options.name);
    const previousRevision = this.#checkpointRevision;
    return await this.#retry(async () => {
      const { outcome, revision } = await this.#keys.write(this.#guards(), [...writes, { key, value, lease: 0n }]);
      if (outcome === 'too-large' || outcome === 'no-lease') return outcome;
      let writtenRevision = revision;
      if (outcome === 'conflict') {
        // Check whether an earlier attempt of this transaction was applied, and only its response was lost.
        const [found] = await this.#keys.read([key]);
        if (found === undefined || found.modRevision === previousRevision || !found.value.equals(value)) {
          return 'changed';
        }
        writtenRevision = found.modRevision;
      }
      this.#checkpoint = checkpoint;
      this.#checkpointRevision = writtenRevision;
      // A gap between two checkpoints means that another client has written in between.
      if (writtenRevision > previousRevision + 1) this.#othersRevision = writtenRevision - 1;
      if (writes.length > 0) this.#options.onWritten?.(writtenRevision);
      return 'done';
    });
  }

  /**
   * Rewrites keys although the source has not changed. The checkpoint is written in the same transaction, so that the next mirror process
   * does not mistake this transaction for a write by another client.
   */
  async rewrite(writes: readonly KeyWrite[]): Promise<WriteOutcome> {
    return await this.advance(writes, this.#checkpoint!);
  }

  /** Writes changes without advancing the checkpoint. It is used while all keys are compared, when the order does not matter. */
  async write(writes: readonly KeyWrite[]): Promise<{ outcome: WriteOutcome; revision: number }> {
    // Compute the transaction's conditions once, before the first attempt. A retry then fails if the checkpoint has changed in the
    // meantime, for example because another full copy has begun.
    const guards = this.#guards();
    return await this.#retry(async (_, attempt) => {
      const { outcome, revision } = await this.#keys.write(guards, writes);
      // A retry means that the response to an earlier attempt was lost.
      if (attempt > 1) this.#unconfirmedKeys.push(...writes.map(({ key }) => key));
      if (outcome === 'done') this.#options.onWritten?.(revision, this.#unconfirmedKeys.splice(0));
      return { outcome: outcome === 'conflict' ? 'changed' : outcome, revision };
    });
  }

  /** Replaces the operator's requests, unless they have changed since they were read. `isAtCheckpoint` guards the checkpoint too. */
  async writeRequests(requests: StoredRequests, { isAtCheckpoint = false } = {}): Promise<'done' | 'changed'> {
    const key = requestsKey(this.#options.name);
    const guards = isAtCheckpoint ? this.#guards() : [{ key, modRevision: this.#requestsRevision }];
    const value = encodeRecord(requests);
    const { outcome, revision } = await this.#keys.write(guards, [{ key, value, lease: 0n }]);
    if (outcome !== 'done') return 'changed';
    this.#requests = requests;
    this.#requestsRevision = revision;
    return 'done';
  }

  /** Returns the mirror's checkpoint at the time of the last `writeRequests`. From there on, the mirror has followed those requests. */
  async checkpointAtRequest(): Promise<Checkpoint | undefined> {
    const key = checkpointKey(this.#options.name);
    for await (const page of this.#keys.scan(key, { revision: this.#requestsRevision })) {
      const found = page.find((one) => one.key.equals(key));
      if (found !== undefined) return decodeCheckpoint(key, found.value);
    }
    return undefined;
  }

  /** Returns the conditions that both control keys are unchanged since they were read. */
  #guards(): { key: Buffer; modRevision: number }[] {
    const { name } = this.#options;
    return [
      { key: checkpointKey(name), modRevision: this.#checkpointRevision },
      { key: requestsKey(name), modRevision: this.#requestsRevision },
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
      en: `The target refuses the value of ${keyText(key)}: ${value?.length ?? 0} bytes are more than the --max-request-bytes of the target etcd allows`,
      zh: `目标拒绝了 ${keyText(key)} 的值：${value?.length ?? 0} 字节超过了其 --max-request-bytes`,
    },
    remedy: {
      en: 'Restart the target etcd with a higher --max-request-bytes. The mirror then continues.',
      zh: '请用更大的 --max-request-bytes 启动目标 etcd；镜像随后会继续。',
    },
  });
}
