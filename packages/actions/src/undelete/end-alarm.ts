import { orError, recordUndone } from '@etcd-ops/core';
import { partOfAccidentId } from '@etcd-ops/undo/deletions';
import { undeleteFailure } from './missing-keys.ts';
import type { UndeleteBackups } from './undelete-backups.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';

/** The request fields with which an undelete restores only a part of an accident, or restores it elsewhere. */
const PARTIAL = [
  'keys',
  'prefix',
  'namespace',
  'kind',
  'objectName',
  'selector',
  'toPrefix',
  'toNamespace',
  'allowOtherCluster',
] as const;

/**
 * Records in the repository that a whole accident was undone. The daemon that raised its alarm notices that by itself, but one that has taken
 * over since does not know the keys. A user who may only read the store ends no alarm, which is no failure of the undelete.
 */
export async function endAlarm(
  { request, result }: { request: UndeleteRequest; result: UndeleteResult },
  backups: UndeleteBackups,
): Promise<void> {
  const deletion = partOfAccidentId(request.deletion ?? '');
  const isWhole = PARTIAL.every((name) => (request[name] ?? false) === false) && undeleteFailure(result) === undefined;
  if (deletion === undefined || !isWhole) return;
  await orError(async () => {
    const repository = await backups.repository(false);
    if (repository === undefined || repository.isImitated === true) return;
    await recordUndone(repository.store, { cluster: repository.inventory.cluster, deletions: [deletion] });
  });
}
