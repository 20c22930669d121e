import { cleanUpFailures, isEtcdOpsError } from '@etcd-ops/core';

/** Returns the end of a sent message that names a failed clean-up. It has only codes, because foreign texts may quote secrets. */
export function cleanUpNote(thrown: unknown): string {
  const codes = cleanUpFailures(thrown).map(codeOrName);
  return codes.length === 0 ? '' : ` (the clean-up failed, too: ${codes.join(', ')})`;
}

function codeOrName(error: unknown): string {
  if (!(error instanceof Error)) return typeof error;
  return 'code' in error && (isEtcdOpsError(error) || 'syscall' in error) ? String(error.code) : error.name;
}
