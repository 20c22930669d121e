import { cleanUpFailures, isEtcdOpsError } from '@etcd-ops/core';

/**
 * Returns a suffix for an error message if the cleanup after the error also failed. The suffix lists only error codes, because the message
 * is sent over NATS and third-party error texts may contain secrets.
 */
export function cleanUpNote(thrown: unknown): string {
  const codes = cleanUpFailures(thrown).map(codeOrName);
  return codes.length === 0 ? '' : ` (the clean-up failed, too: ${codes.join(', ')})`;
}

function codeOrName(error: unknown): string {
  if (!(error instanceof Error)) return typeof error;
  return 'code' in error && (isEtcdOpsError(error) || 'syscall' in error) ? String(error.code) : error.name;
}
