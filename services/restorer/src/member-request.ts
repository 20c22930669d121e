import { REPLACED_OPTIONS, type FormatRestore } from '@etcd-ops/actions/restore';
import { requestCommand, restoreOptionsShape, type RestoreTask } from '@etcd-ops/bus';

/** The options that another member's request does not repeat. Read-only users may see a reply, so it must not contain password hashes. */
const OMITTED = new Set([...REPLACED_OPTIONS, 'dataDirs', 'token', 'passwordHashes']);

/** Returns the function that formats a request for one member of the cluster that this task restores. */
export function formatMemberRequest(task: RestoreTask): FormatRestore {
  const { cluster, pool, dataDirs } = task;
  const options = Object.entries(task).filter(([name]) => name in restoreOptionsShape && !OMITTED.has(name));
  return (member) =>
    requestCommand('restore', {
      cluster,
      ...Object.fromEntries(options),
      ...member,
      // A host's pool is normally named after its member.
      ...(pool !== 'any' && { pool: pool === dataDirs[0]!.member ? member.name : pool }),
    });
}
