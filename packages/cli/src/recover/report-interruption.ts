import { describeRecovery } from '@etcd-ops/health';
import { recoveryFactsOf } from '@etcd-ops/health/recovery';
import type { HostRecord, HostsContext } from '@etcd-ops/actions/hosts';
import { EtcdOpsError } from '@etcd-ops/core';

/** Prints the state in which a failed or cancelled recovery leaves the hosts, and how to resume. Returns the error to throw. */
export async function reportInterruption(
  error: unknown,
  { record, canUndo }: { record: HostRecord; canUndo: boolean },
  { onProgress, signal }: HostsContext,
): Promise<unknown> {
  const facts = recoveryFactsOf(record);
  const { message, command } = describeRecovery(facts);
  await onProgress({ kind: 'note', text: message });
  await onProgress({ kind: 'command', text: { en: 'to continue', zh: '若要继续' }, words: [...command] });
  if (canUndo) {
    const text = { en: 'to return to the old data', zh: '若要回到旧数据' };
    await onProgress({ kind: 'command', text, words: ['recover', 'undo', ...facts.hostFlags] });
  }
  // Ctrl-C also kills ssh, so the error may be an ssh failure. The abort signal shows whether the user cancelled.
  if (!signal.aborted) return error;
  return new EtcdOpsError('CANCELLED', {
    message: { en: 'The recovery was cancelled before it finished', zh: '恢复在完成之前被取消' },
    remedy: { en: 'Continue with one of the commands above.', zh: '请用上面的命令继续。' },
  });
}
