import type { ObjectStore } from './object-store.ts';

/** A store that `await using` closes. */
export type OpenedStore = ObjectStore & AsyncDisposable;

export function closedOnDispose(store: ObjectStore): OpenedStore {
  return Object.assign(store, { [Symbol.asyncDispose]: async () => await store.close?.() });
}
