import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';

/** A request that cannot be followed. */
export function usageFailure(message: LocalizedText, remedy: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy });
}
