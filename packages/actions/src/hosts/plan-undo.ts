import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import {
  currentClusterId,
  hasSwapped,
  newClusterId,
  stepsLeft,
  typedAction,
  type HostRecord,
  type StepName,
} from '@etcd-ops/health/recovery';
import { newRecoveryToken, shouldResume } from '../recover/resume-rules.ts';
import { isSameMember, type MemberHost } from './member-host.ts';
import type { ObservedState, StepPlan } from './observed-state.ts';
import { planResume, wasInUse } from './plan-resume.ts';

/**
 * Plans `etcd-ops recover undo`, which reverts the most recent recovery. That recovery kept each host's old data in `member.lost-<keptAs>`.
 * This directory is moved back if no client has used the recovered cluster. Otherwise the old data is restored with a bumped revision
 * instead, and `record.undoes` is set.
 * @throws EtcdOpsError NOTHING_TO_DO; USAGE if the old data is gone, or the members have changed.
 */
export function planUndo(observed: ObservedState): StepPlan {
  const { record, hosts } = observed.site;
  if (record === undefined || (typedAction(record) === 'undo' && record.step === 'done')) {
    throw new EtcdOpsError('NOTHING_TO_DO', {
      message: { en: 'There is no recovery to undo on these hosts', zh: '这些主机上没有可以撤销的恢复' },
    });
  }
  // An interrupted undo continues at its recorded step. An undo with a bump is recorded as a recovery that has `undoes`.
  if (record.action === 'undo') return { record, steps: stepsLeft('undo', record.step as StepName), isContinued: true };
  const { undoes } = record;
  const resumed = shouldResume({ kind: undoes ? 'interrupted' : 'none' }, observed.request)
    ? planResume(observed)
    : undefined;
  if (resumed !== undefined) return resumed;
  const undo = { ...record, action: 'undo' as const, wish: [] };
  // No data was replaced yet, so the services only have to be started again.
  if (undoes === undefined && !hasSwapped(record.step) && record.keptAs === record.token) {
    return { record: undo, steps: stepsLeft('undo', 'start-etcd'), isContinued: false };
  }
  // List the members with which the recovered cluster started, to detect members that joined afterwards. The list includes the hosts that
  // an unfinished `recover undo` has left out.
  const founders = [...record.members, ...(undoes ? record.absent : [])];
  const isFounder = (host: MemberHost): boolean => founders.some((member) => isSameMember(host, member));
  const joined = hosts.find(
    (host) =>
      !isFounder(host) && host.disk.identity?.clusterId === (undoes ? currentClusterId(record) : newClusterId(record)),
  );
  const keptFolder = `member.lost-${(undoes ?? record).keptAs}`;
  // During the swap, some hosts may still have their old data in place, and so have no kept folder yet.
  const isKept = record.step === 'swap' || hosts.some(({ disk }) => disk.entries.includes(keptFolder));
  if (joined === undefined && isKept) {
    // An unfinished undo with a bump could not be resumed above, so it starts over.
    if (undoes !== undefined) return planUndoWithBump(record, undoes, hosts);
    const putBack = { record: undo, steps: stepsLeft('undo'), isContinued: false };
    if (!wasInUse(observed, record)) return putBack;
    // Do not bump the revision if members were left out of the recovery. A bump needs a restore, which changes the cluster id. The members
    // that were left out could then not rejoin.
    return record.absent.length === 0
      ? planUndoWithBump(record, { keptAs: record.keptAs, previousId: record.previousId }, hosts)
      : { ...putBack, notes: [describeFallingRevision(record)] };
  }
  throw new EtcdOpsError('USAGE', {
    message: joined
      ? {
          en: `The recovery cannot be undone, because ${joined.name} joined the cluster afterwards`,
          zh: `${joined.name} 已在此后加入，因此无法撤销该恢复`,
        }
      : {
          en: `None of the hosts has the old data from before the recovery (${keptFolder})`,
          zh: `没有任何主机保留旧数据（${keptFolder}）`,
        },
    remedy: {
      en: 'To restore an earlier point in time from the backups, run `etcd-ops recover cluster --time`.',
      zh: '要从备份恢复到较早的时间点，请执行 `etcd-ops recover cluster --time`。',
    },
  });
}

/**
 * Plans a `recover undo` that bumps the revision. Watching clients ignore changes below the highest revision that they have seen. So the
 * old data is not moved back unchanged, but restored into a new cluster with a bumped revision. As in a recovery, members whose hosts are
 * off are left out of the new cluster.
 */
function planUndoWithBump(
  earlier: HostRecord,
  undoes: NonNullable<HostRecord['undoes']>,
  hosts: readonly MemberHost[],
): StepPlan {
  const { members = [], absent = [] } = Object.groupBy([...earlier.members, ...earlier.absent], (member) =>
    hosts.some((host) => isSameMember(host, member)) ? 'members' : 'absent',
  );
  const token = newRecoveryToken();
  const previousId = currentClusterId(earlier)?.toString(16);
  return {
    record: {
      ...earlier,
      action: 'cluster',
      wish: [],
      undoes,
      token,
      keptAs: token,
      previousId,
      members,
      absent,
      state: undefined,
      hadDaemon: false,
    },
    steps: ['read-disks', ...stepsLeft('cluster')],
    isContinued: earlier.undoes !== undefined,
  };
}

function describeFallingRevision({ absent }: HostRecord): LocalizedText {
  const names = absent.map(({ name }) => name);
  return {
    en: `The revision will decrease when the recovery is undone. The revision cannot be bumped, because ${names.join(', ')} can rejoin only if the old data stays unchanged. After the recovery has been undone, restart all kubelets and controllers, and the API servers on other hosts.`,
    zh: `revision 将会回落，因为旧数据必须保持原样，${names.join('、')} 才能重新加入。之后请重启所有 kubelet、控制器，以及其他主机上的 API server。`,
  };
}
