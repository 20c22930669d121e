import { conditionIn } from '../control/conditions.ts';
import type { ResourceEvent } from '../control/event-recorder.ts';
import type { BackupStatus } from '../resources/etcd-backup.ts';
import type { BackupProblem } from './judge-backup.ts';

const STARTUP_REASONS = ['Starting', 'FirstBackup'];
const NORMAL_REASONS = ['Current', 'Suspended', 'Restoring', 'ReplacingMember', 'Proven'];

/**
 * Returns the Kubernetes Events for a status update of an EtcdBackup. There is one Event for each change of the conditions Ready and
 * Proven, and a warning for each new problem. An operator replica that has just become the leader does not know which problems were already
 * reported. It finds them in the text of the previous status.
 */
export function backupEvents(
  {
    status: before,
    problems: knownProblems,
  }: { status: BackupStatus | undefined; problems: readonly BackupProblem[] | undefined },
  { status, problems = [] }: { status: BackupStatus; problems: readonly BackupProblem[] | undefined },
): ResourceEvent[] {
  const previousMessage = conditionIn(before, 'Healthy')?.message ?? '';
  const newProblems = problems.filter(
    ({ key, message }) => !(knownProblems?.some((one) => one.key === key) ?? previousMessage.includes(message)),
  );
  const changedConditions = (status.conditions ?? []).filter((current) => {
    const previous = conditionIn(before, current.type);
    const isWatched = current.type === 'Ready' || (current.type === 'Proven' && current.status !== 'Unknown');
    const isChanged = previous?.status !== current.status || previous.reason !== current.reason;
    // A changed condition gets no Event of its own if a warning already has the same reason.
    return isWatched && isChanged && !newProblems.some(({ reason }) => reason === current.reason);
  });
  return [...changedConditions, ...newProblems]
    .filter(({ reason }) => !STARTUP_REASONS.includes(reason))
    .map(({ reason, message }) => ({ reason, message, isWarning: !NORMAL_REASONS.includes(reason) }));
}
