import type { KeyRange, KeyValue, Moment } from '@etcd-ops/core';

/**
 * The revision of a key's last put, or `absent` if the key did not exist. `never` is an absent key that is known to have had no earlier
 * version either. `unknown` means that the revision is compacted.
 */
export type KeyPast = number | 'absent' | 'never' | 'unknown';

/** Keys and values of a mirror's source at one revision, in key order. */
export interface ReadableState extends AsyncDisposable {
  range(range?: KeyRange): AsyncIterable<Pick<KeyValue, 'key' | 'value' | 'lease'>>;
  get(key: Uint8Array): Promise<Pick<KeyValue, 'value' | 'createRevision'> | undefined>;
  /** Looks up a key at this state's revision, or at an earlier one. */
  keyAt(key: Uint8Array, revision: number): Promise<KeyPast>;
  /** TTL that a lease was granted with; undefined when it is not known. */
  leaseTtlSeconds(lease: bigint): ReturnType<Moment['leaseTtlSeconds']> | Promise<number | undefined>;
}

/**
 * The source etcd's data at one revision, from which a mirror can bring its target up to date. The data comes from a backup or from the
 * running cluster.
 */
export interface SourceState {
  clusterId: string;
  timeline: number;
  revision: number;
  /** When the source had reached this revision, in milliseconds since the epoch, if that is known. */
  observedMs: number | undefined;
  /** Set if the state is read from the running cluster. `get` then returns a key's current value. */
  isLive?: boolean;
  /** Opens the state for reading. The caller closes the result. */
  open(signal: AbortSignal): Promise<ReadableState>;
}
