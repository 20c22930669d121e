import { hash } from 'node:crypto';
import { encodeKeyValue, RowBlock, RowBlockBuilder } from '@etcd-ops/core';

const HOUR_MS = 3_600_000;
const NAMESPACES = ['default', 'shop', ...Array.from({ length: 18 }, (_, index) => `team-${index}`)];
const NODES = 5;

/** This key changes once an hour. */
export const HOURLY_KEY = '/registry/configmaps/default/config-0';

const keysOf = (namespace: string): string[] => [
  `/registry/namespaces/${namespace}`,
  ...Array.from({ length: 10 }, (_, index) => `/registry/configmaps/${namespace}/config-${index}`),
];
const LEASE_KEYS = Array.from({ length: NODES }, (_, index) => `/registry/leases/default/node-${index}`);
/** The revisions from 2 on create these keys. */
const KEYS = [...NAMESPACES.flatMap(keysOf), ...LEASE_KEYS];
const CREATED = new Map(KEYS.map((key, index) => [key, index + 2]));
export const SHOP_KEYS = keysOf('shop');
const KINDS: Record<string, string> = { namespaces: 'Namespace', configmaps: 'ConfigMap', leases: 'Lease' };

interface Change {
  key: string;
  effect: 'put' | 'mark' | 'delete';
}

/** Kubernetes marks a namespace, empties it, and then removes it. */
const DELETION: Change[] = [
  { key: SHOP_KEYS[0]!, effect: 'mark' },
  ...SHOP_KEYS.toReversed().map((key): Change => ({ key, effect: 'delete' })),
];

/**
 * A Kubernetes cluster whose nodes renew their leases at an even rate, and whose namespace `shop` is deleted half an hour before the end.
 * Each row follows from its revision alone, so the objects that are left of a year can be written without those that are gone.
 */
export class SteadyCluster {
  readonly startMs: number;
  readonly endMs: number;
  readonly #writeEveryMs: number;
  readonly #deletion: number;

  constructor({ startMs, endMs, writeEveryMs }: { startMs: number; endMs: number; writeEveryMs: number }) {
    [this.startMs, this.endMs, this.#writeEveryMs] = [startMs, endMs, writeEveryMs];
    this.#deletion = this.revisionAt(endMs - HOUR_MS / 2);
  }

  revisionAt(timeMs: number): number {
    return KEYS.length + 1 + Math.floor((timeMs - this.startMs) / this.#writeEveryMs);
  }

  timeOf(revision: number): number {
    return this.startMs + (revision - KEYS.length - 1) * this.#writeEveryMs;
  }

  /** Returns the rows of the revisions from `first` to `last`. */
  changes(first: number, last: number): RowBlock {
    return this.#block(range(first, last));
  }

  /** Returns the rows that a compaction at this revision leaves. */
  state(revision: number): RowBlock {
    const recent = range(Math.max(2, revision - (2 * HOUR_MS) / this.#writeEveryMs), revision);
    const newest = new Map([...CREATED, ...recent.map((one) => [this.#changeAt(one).key, one] as const)]);
    const live = [...newest.values()].filter((one) => this.#changeAt(one).effect !== 'delete');
    return this.#block(live.sort((left, right) => left - right));
  }

  #changeAt(revision: number): Change {
    const isHourly = this.timeOf(revision) % HOUR_MS === 0;
    const key = KEYS[revision - 2] ?? (isHourly ? HOURLY_KEY : LEASE_KEYS[revision % NODES]!);
    return DELETION[revision - this.#deletion] ?? { key, effect: 'put' };
  }

  #block(revisions: readonly number[]): RowBlock {
    const builder = new RowBlockBuilder();
    for (const revision of revisions) {
      const change = this.#changeAt(revision);
      const isDeleted = change.effect === 'delete';
      const createRevision = CREATED.get(change.key)!;
      const version = revision - createRevision + 1;
      const fields = isDeleted
        ? { createRevision: 0, modRevision: 0, version: 0, value: Buffer.alloc(0) }
        : { createRevision, modRevision: revision, version, value: this.#valueOf(change, revision) };
      builder.append(revision, 0, isDeleted, encodeKeyValue({ ...fields, key: Buffer.from(change.key), lease: 0n }));
    }
    return RowBlock.parse(builder.take());
  }

  #valueOf({ key, effect }: Change, revision: number): Buffer {
    const [plural, ...path] = key.split('/').slice(2);
    const metadata = {
      name: path.at(-1),
      namespace: path.at(-2),
      uid: `object-${CREATED.get(key)}`,
      // The hash keeps the deltas from compressing better than real ones.
      annotations: { writtenMs: String(this.timeOf(revision)), token: hash('md5', String(revision)).slice(16) },
      ...(effect === 'mark' && { deletionTimestamp: new Date(this.timeOf(revision)).toISOString() }),
    };
    const apiVersion = plural === 'leases' ? 'coordination.k8s.io/v1' : 'v1';
    return Buffer.from(JSON.stringify({ kind: KINDS[plural!], apiVersion, metadata }));
  }
}

export function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
