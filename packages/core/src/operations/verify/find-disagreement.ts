import type { Identities } from '../../formats/encryption/identities.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';
import { fetchDeltas } from '../restore/fetch-deltas.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { firstDifference } from '../../formats/delta/delta-digest.ts';
import type { Disagreement } from './shared-revisions.ts';

export interface FindDisagreementOptions {
  store: ObjectStore;
  /** Directory for deltas that are too large for memory; must exist. */
  spoolDir: string;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Finds the first revision of the span for which two deltas have different rows.
 * @throws DamagedObjectError naming one of them.
 */
export async function findDisagreement(
  { one, other, span }: Disagreement<DeltaEntry>,
  options: FindDisagreementOptions,
): Promise<Revision> {
  const fetched = (entry: DeltaEntry): ReturnType<typeof fetchDeltas> =>
    fetchDeltas({ ...options, deltas: [entry], fetchersMax: 1, sha256: 'none' });
  for await (const { reader: ours } of fetched(one)) {
    for await (const { reader: theirs } of fetched(other)) {
      return (await firstDifference(ours, theirs, span, options.signal)) ?? span.from;
    }
  }
  return span.from;
}
