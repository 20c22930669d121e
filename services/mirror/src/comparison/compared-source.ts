import { isEtcdOpsError, type KeyRange, type KeyVersion, type Moment } from '@etcd-ops/core';
import type { EtcdKeys, FoundKey } from '@etcd-ops/etcd-client';
import { type Pace, paced, watchedRange } from '@etcd-ops/etcd-client/mirror-records';

/** How many keys are read at one revision. The number is small enough that etcd does not compact the revision during the read. */
const KEYS_AT_ONCE = 50_000;

export type ComparedState = Pick<Moment, 'range' | 'versions'> & AsyncDisposable;

/**
 * Reads the source cluster's keys when a mirror compares its source with its target. The keys come from backups or from the running
 * cluster.
 */
export interface ComparedSource {
  /** Finds a state of the source, and returns the argument for `open`. Returns undefined if that state no longer exists. */
  find(
    wanted: { kind: 'revision'; revision: number; timeline: number },
    options: { signal: AbortSignal },
  ): Promise<object | undefined>;
  /** Opens a state that `find` has returned. The caller closes it. */
  open(point: object, signal: AbortSignal): Promise<ComparedState>;
  /** How many keys are compared at one revision before the comparison moves to a later revision. Default: all keys. */
  keysAtOnce?: number;
  /** True if this source cannot report when a key was deleted. */
  hidesDeletions?: boolean;
}

/** Reads the source's side of a comparison from the running cluster. Mirrors that read no backups use this class. */
export class ComparedCluster implements ComparedSource {
  readonly keysAtOnce = KEYS_AT_ONCE;
  readonly hidesDeletions = true;
  readonly #client: EtcdKeys;
  readonly #prefix: Buffer;
  readonly #pace: Omit<Pace, 'signal'>;

  /** @param options `prefix` is the prefix of the mirrored keys. The etcd user may have no permission to read other keys. */
  constructor(keys: EtcdKeys, { prefix, ...pace }: { prefix: Buffer } & Omit<Pace, 'signal'>) {
    this.#client = keys;
    this.#prefix = prefix;
    this.#pace = pace;
  }

  async find({ revision }: { revision: number }): Promise<{ revision: number } | undefined> {
    try {
      // Read a single key to check that the revision still exists. etcd refuses a read at a compacted revision, whatever the key is.
      await this.#at(watchedRange(this.#prefix).key, revision);
      return { revision };
    } catch (error) {
      if (isEtcdOpsError(error, 'ETCD_COMPACTED')) return undefined;
      throw error;
    }
  }

  open({ revision }: { revision: number }, signal: AbortSignal): Promise<ComparedState> {
    return Promise.resolve({
      range: (range) => this.#range(revision, range, signal),
      versions: (key) => this.#lastVersion(revision, key),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    });
  }

  async *#range(revision: number, { from, to }: KeyRange = {}, signal: AbortSignal): ReturnType<Moment['range']> {
    const first = from === undefined ? {} : { from: Buffer.from(from) };
    const pages = this.#client.scan(this.#prefix, { revision, ...first });
    for await (const page of paced(pages, { ...this.#pace, signal })) {
      for (const found of page) {
        if (to !== undefined && found.key.compare(to) >= 0) return;
        yield { ...found, version: 0 };
      }
    }
  }

  async *#lastVersion(revision: number, key: Uint8Array): AsyncGenerator<KeyVersion, void, undefined> {
    const found = await this.#at(key, revision);
    if (found !== undefined) yield { revision: found.modRevision, sub: 0, put: { ...found, version: 0 } };
  }

  async #at(key: Uint8Array, revision: number): Promise<FoundKey | undefined> {
    for await (const page of this.#client.scan(key, { revision })) return page.find((one) => one.key.equals(key));
    return undefined;
  }
}
