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
    problems: known,
  }: { status: BackupStatus | undefined; problems: readonly BackupProblem[] | undefined },
  { status, problems = [] }: { status: BackupStatus; problems: readonly BackupProblem[] | undefined },
): ResourceEvent[] {
  const shown = conditionIn(before, 'Healthy')?.message ?? '';
  const warnings = problems.filter(
    ({ key, message }) => !(known?.some((one) => one.key === key) ?? shown.includes(message)),
  );
  const changes = (status.conditions ?? []).filter((now) => {
    const old = conditionIn(before, now.type);
    const isWatched = now.type === 'Ready' || (now.type === 'Proven' && now.status !== 'Unknown');
    const isChanged = old?.status !== now.status || old.reason !== now.reason;
    return isWatched && isChanged && !warnings.some(({ reason }) => reason === now.reason);
  });
  return [...changes, ...warnings]
    .filter(({ reason }) => !STARTUP_REASONS.includes(reason))
    .map(({ reason, message }) => ({ reason, message, isWarning: !NORMAL_REASONS.includes(reason) }));
}
