import * as core from '@etcd-ops/core';
import type { Site } from './site.ts';

/** Runs an operation, and returns whether it finished. Only an injected fault may make it fail. */
export async function attempt(
  site: Site,
  cutAfter: number | undefined,
  work: () => Promise<unknown>,
): Promise<boolean> {
  site.store.requestsLeft = cutAfter ?? Infinity;
  const outcome = await core.orError(work);
  const isCut = site.store.requestsLeft < 0;
  site.store.requestsLeft = Infinity;
  if (!core.isEtcdOpsError(outcome)) return !isCut;
  if (isCut || site.mayComplain || outcome.code === 'NOTHING_TO_DO') return false;
  throw outcome;
}

/** Returns the item at `index`, wrapping around, so that any index selects one of the items that currently exist. */
export function pick<Item>(items: readonly Item[], index: number): Item | undefined {
  return items.at(index % items.length);
}
