import { scanKeyValue, type ByteSlice } from '@etcd-ops/core';
import type { KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import type { SourceRevision } from './source-revision.ts';

/** Groups the events of a watch by revision. */
export class WatchedRevisions {
  readonly #mapping: KeyMapping;
  #gathered: SourceRevision[] = [];
  /** The number of events in the last revision so far, including events for keys that are not mirrored. */
  #sub = 0;

  constructor(mapping: KeyMapping) {
    this.#mapping = mapping;
  }

  /** Adds one watch event. The bytes that are kept are copied, so the caller may reuse its buffer. */
  row(revision: number, isDeletion: boolean, value: ByteSlice, observedMs: number): void {
    let last = this.#gathered.at(-1);
    if (last?.revision !== revision) {
      last = { revision, changes: [], observedMs };
      this.#gathered.push(last);
      this.#sub = 0;
    }
    const sub = this.#sub++;
    const pair = scanKeyValue(value.view());
    const key = this.#mapping.toTarget(pair.key);
    if (key === undefined) return;
    last.changes.push(
      isDeletion
        ? { sub, key, value: undefined, lease: 0n }
        : { sub, key, value: Buffer.from(pair.value), lease: pair.lease },
    );
  }

  /** Returns the collected revisions. MUST be called only when the last revision is complete. */
  take(): SourceRevision[] {
    const gathered = this.#gathered;
    this.#gathered = [];
    return gathered;
  }
}
