import type { KeyRange, KeyValue, Moment } from '@etcd-ops/core';

/** Keys and values of the source at one revision, in key order. */
export interface ReadableState extends AsyncDisposable {
  range(range?: KeyRange): AsyncIterable<Pick<KeyValue, 'key' | 'value' | 'lease'>>;
  get(key: Uint8Array): Promise<Pick<KeyValue, 'value' | 'createRevision'> | undefined>;
  /** TTL that a lease was granted with; undefined when it is not known. */
  leaseTtlSeconds(lease: bigint): ReturnType<Moment['leaseTtlSeconds']> | Promise<number | undefined>;
}

/** A state that the target can be made equal to, in a backup or in the running source. */
export interface SourceState {
  clusterId: string;
  timeline: number;
  revision: number;
  /** When the source had reached it, in milliseconds since the epoch; undefined: unknown. */
  observedMs: number | undefined;
  /** Of a running source: `get` then returns a key as it is now. Absent for a backup. */
  isLive?: boolean;
  /** The caller closes it. */
  open(signal: AbortSignal): Promise<ReadableState>;
}
