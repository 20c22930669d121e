import { orError, recordUndone } from '@etcd-ops/core';
import { partOfAccidentId } from '@etcd-ops/undo/deletions';
import { undeleteFailure } from './missing-keys.ts';
import type { UndeleteBackups } from './undelete-backups.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';

/** The request fields that make an undelete restore only a part of a group of related deletions, or restore it to another location. */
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
 * Resolves the mass-deletion alarm after an undelete has restored a whole group of related deletions (an `accident`). It does so by writing
 * a record to the repository. The daemon that raised the alarm does not need this record, because it notices that the keys are back. The
 * record is for a standby daemon that becomes active later. Errors are ignored, because the user may have read-only access to the store.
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
    // Write no record if the repository is only a temporary view of a file or of another tool's backups (`isImitated`).
    if (repository === undefined || repository.isImitated === true) return;
    await recordUndone(repository.store, { cluster: repository.inventory.cluster, deletions: [deletion] });
  });
}
