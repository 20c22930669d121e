import {
  keyHistory,
  openLineage,
  selectedMoment,
  spanOf,
  type HistoryEntry,
  type Identities,
  type Inventory,
  type KeyHistoryOptions,
  type KeySelection,
  type Moment,
  type ObjectStore,
} from '@etcd-ops/core';

export interface FoundKey {
  key: Buffer;
  value: () => Promise<Uint8Array | undefined>;
}

/** A function that yields the selected keys. From a history, it yields each key once for every value that it had, oldest first. */
export type KeySource = (selection: KeySelection) => AsyncIterable<FoundKey>;

/** The data in which a selection's names, kinds and labels are looked up. Each source is opened on first use; the caller closes it. */
export interface KeySources {
  /** States of the keyspace at single revisions, from a backup or from the live cluster. */
  moments: readonly KeySource[];
  /** The whole history in the backups. It is read only for names that are not found in `moments`. */
  history?: KeySource | undefined;
}

export function momentSource(open: () => Promise<Moment>): KeySource {
  let opening: Promise<Moment> | undefined;
  return async function* (selection) {
    const moment = await (opening ??= open());
    for await (const { key } of selectedMoment(moment, selection).keys()) {
      yield { key, value: async () => (await moment.get(key))?.value };
    }
  };
}

export function historySource(
  read: (keys: Pick<KeyHistoryOptions, 'range' | 'isSelected'>) => AsyncIterable<HistoryEntry>,
): KeySource {
  return async function* (selection) {
    for await (const { key, put } of read({ range: spanOf(selection), isSelected: selection.isSelected })) {
      if (put !== undefined) yield { key, value: () => Promise.resolve(put.value) };
    }
  };
}

interface Repository {
  store: ObjectStore;
  inventory: Inventory;
  identities: Identities | undefined;
}

/** Returns a source that reads all rows in the backups. If a timeline is given, only that timeline and its ancestors are read. */
export function repositorySource(
  open: () => Promise<Repository>,
  { timeline, ...options }: Omit<KeyHistoryOptions, 'range'> & { timeline?: number | undefined },
): KeySource {
  let opening: Promise<Repository> | undefined;
  return historySource(async function* (keys) {
    const { store, inventory, identities } = await (opening ??= open());
    // A timeline without backups yields nothing, instead of an error.
    const hasBackups = inventory.timelines.some(
      (one) => one.timeline === timeline && one.fulls.length + one.deltas.length > 0,
    );
    const lineage = hasBackups
      ? [await openLineage(store, inventory, { ...options, timeline, identities, isLookup: true })]
      : [];
    for (const one of timeline === undefined ? inventory.timelines : lineage) {
      yield* keyHistory(store, one, { ...options, ...keys, identities });
    }
  });
}

export function allOf({ moments, history }: KeySources): KeySource[] {
  return history === undefined ? [...moments] : [...moments, history];
}

export async function isInAny(sources: readonly KeySource[], selection: KeySelection): Promise<boolean> {
  for (const source of sources) for await (const _ of source(selection)) return true;
  return false;
}
