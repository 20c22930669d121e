import { formatTime } from '@etcd-ops/texts';
import { AdvisedError, runCommand } from '@etcd-ops/health/members';
import {
  hasServed,
  hasSwapped,
  isRecent,
  newClusterId,
  stateFlags,
  stepsLeft,
  typedAction,
  type HostRecord,
} from '@etcd-ops/health/recovery';
import type { UnfinishedState } from '../recover/resume-rules.ts';
import { apiServersOf } from './host-services.ts';
import { isSameMember, type MemberHost } from './member-host.ts';
import type { ObservedState, StepPlan } from './observed-state.ts';

/**
 * Decides what to do about an unfinished recovery that is recorded on the hosts:
 * - `none`: a new recovery starts.
 * - `interrupted`: the unfinished recovery is safe to resume.
 * - `diverged`: the cluster may have changed since the interruption, so the user must choose whether to resume.
 *
 * The decision depends on whether the recovery had begun to replace the members' data directories. `record.wish` has the flags that
 * selected the state to restore.
 * @throws EtcdOpsError RECOVERY_RUNNING if the unfinished recovery must be finished first, because the hosts may have data of two clusters.
 */
export function judgeUnfinished(observed: ObservedState, nowMs: number): UnfinishedState {
  const { request, site } = observed;
  const { record } = site;
  if (record === undefined || record.step === 'done') return { kind: 'none' };
  const action = typedAction(record);
  const command = ['recover', action, ...stateFlags(record), '--ssh', request.ssh.join(',')];
  if (request.stopped?.length) command.push('--stopped', request.stopped.join(','));
  const time = record.updatedAt === undefined ? '' : ` (${formatTime(record.updatedAt)})`;
  const en = `The command recover ${action} was interrupted at the step ${record.step}${time}`;
  const zh = `recover ${action} 在步骤 ${record.step}${time} 被中断`;
  const isSwapped = hasSwapped(record.step);
  const isSameCommand = action === request.action && record.wish.join('\0') === request.targetFlags.join('\0');
  // Clients cannot have written since the interruption if the cluster is still down, or if the record is recent and shows no writes.
  const isUnchanged = isHalted(observed) || (isRecent(record, nowMs) && !mayHaveWritten(observed, record));
  // A different command or --restart begins a new recovery. That is refused while only some hosts may have swapped their data.
  if (!isSameCommand || request.restart === true) {
    const hasStarted =
      hasServed(record) || record.step === 'await-members' || (record.step === 'start-etcd' && !isHalted(observed));
    const mayHaveMixedData = (isSwapped || record.action === 'undo') && !hasStarted;
    if (!mayHaveMixedData && request.resume !== true) return { kind: 'none' };
    throw new AdvisedError('RECOVERY_RUNNING', {
      message: { en, zh },
      wayOut: {
        command: runCommand([...command, '--resume'], {
          en: 'Finish the interrupted recovery first',
          zh: '请先完成那次恢复',
        }),
      },
    });
  }
  // The same command is being repeated.
  if (isUnchanged) return { kind: 'interrupted' };
  // If a recovery was interrupted before it began replacing the members' data directories, it simply repeats all its steps. With --time, it
  // keeps the point in time that the interrupted run selected.
  if (!isSwapped && request.wanted.to.kind !== 'time') return { kind: 'interrupted' };
  // The swapped data cannot be used any more, so there is nothing to resume.
  if (isSwapped && planResume(observed) === undefined) return { kind: 'none' };
  const message = { en: `${en}, and the cluster may have changed since`, zh: `${zh}，此后集群可能已有变化` };
  return { kind: 'diverged', message, command };
}

/** Returns the remaining steps of a recovery that was interrupted after it began the swap. Undefined if the data must be built again. */
export function planResume({ site: { record, hosts } }: ObservedState): StepPlan | undefined {
  if (record === undefined || record.step === 'done' || !hasSwapped(record.step)) return undefined;
  // The new data is either in place, or still staged in the folder that is named after the token.
  const hasNewData = ({ disk }: MemberHost): boolean =>
    disk.identity?.clusterId === newClusterId(record) || disk.entries.includes(record.token);
  const allHaveNewData = record.members.every((member) =>
    hosts.some((host) => isSameMember(host, member) && hasNewData(host)),
  );
  const runningOnNewData = hosts.filter((host) => hasNewData(host) && host.running !== undefined);
  // If the recovered cluster has already run and has lost its majority again, `recover quorum` must start over.
  const isLostAgain =
    record.action === 'quorum' && hasServed(record) && 2 * runningOnNewData.length <= record.members.length;
  return allHaveNewData && !isLostAgain
    ? { record, steps: stepsLeft(record.action, record.step), isContinued: true }
    : undefined;
}

/** Returns whether clients may have used the recovered cluster. It also detects a start that an interrupted recovery did not record. */
export function wasInUse(observed: ObservedState, record: HostRecord): boolean {
  const hasWritten = (observed.liveRevision ?? 0) > (record.raisedTo ?? Infinity);
  return hasServed(record) || (hasSwapped(record.step) && hasWritten && !isHalted(observed));
}

/** Returns whether a recovery is still keeping the cluster down: it has stopped at least half of the members, or all API servers. */
function isHalted({ site: { hosts } }: ObservedState): boolean {
  const apiServers = hosts.flatMap(apiServersOf);
  return (
    2 * hosts.filter(({ etcd }) => etcd.service.isDisabled).length >= hosts.length ||
    (apiServers.length > 0 && apiServers.every(({ isDisabled }) => isDisabled))
  );
}

/**
 * Returns whether the cluster may have accepted writes since the recovery last saved its progress. If the cluster's revision is unknown,
 * writes are assumed unless etcd failed to start.
 */
function mayHaveWritten({ liveRevision, site: { hosts } }: ObservedState, record: HostRecord): boolean {
  if (liveRevision !== undefined) {
    return liveRevision !== (hasSwapped(record.step) ? record.raisedTo : record.liveRevision);
  }
  // With a majority of the members running, the cluster could accept writes.
  return hasServed(record) || 2 * hosts.filter(({ running }) => running !== undefined).length > hosts.length;
}
