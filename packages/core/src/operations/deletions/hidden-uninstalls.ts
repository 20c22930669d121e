import { releaseRecordOf } from '../../formats/kubernetes/helm-release.ts';
import type { Moment } from '../moments/moment.ts';
import type { ReadPastKey } from '../undelete/read-past.ts';
import { nameOfKey } from '../undelete/undelete-types.ts';
import type { DeletedKey, Deletion } from './deletion-types.ts';
import type { TimeOf } from './group-removals.ts';
import { DELETION_GAP_MS } from './revision-times.ts';

/**
 * Returns older revisions for the encrypted records of Helm releases that were uninstalled. Encryption hides Helm's mark (`isUninstalling`),
 * but the writes to the newest record that lead up to the deletion without a pause belong to the same command.
 */
export async function beforeHiddenUninstalls(
  { members, revision, time, firstKey }: Deletion,
  {
    keys,
    moment,
    timeOf,
  }: { keys: ReadonlyMap<string, ReadPastKey>; moment: Pick<Moment, 'versions'>; timeOf: TimeOf },
): Promise<DeletedKey[]> {
  if (time?.isClose !== true || keys.get(firstKey)?.location?.kind === 'Namespace') return [];
  const records = members.flatMap(({ key }) => {
    const past = keys.get(key);
    const record = past?.stored?.form === 'encrypted' ? releaseRecordOf(past.location!) : undefined;
    return record === undefined ? [] : [{ ...record, key: past!.key }];
  });
  const newest = new Map(
    records.toSorted((left, right) => left.revision - right.revision).map((one) => [one.release, one.key]),
  );
  const older: DeletedKey[] = [];
  for (const key of newest.values()) {
    let laterMs = time.ms;
    for await (const version of moment.versions(key)) {
      if (version.revision > revision) continue;
      const written = version.put === undefined ? undefined : await timeOf(version.revision);
      if (written === undefined) break;
      if (laterMs - written.ms > DELETION_GAP_MS) {
        older.push({ key: nameOfKey(key), revision: version.revision });
        break;
      }
      laterMs = written.ms;
    }
  }
  return older;
}
