import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/messages';

/** A request that cannot be followed. Logs and JSON get the English texts, and Chinese readers those in the facts. */
export function usageFailure(message: LocalizedText, remedy: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: message.en,
    remedy: remedy.en,
    facts: { messageZh: message.zh, remedyZh: remedy.zh },
  });
}
