import { describeHost, STEPS, type HostsResult, type RebuildPlan, type ReplacePlan } from '@etcd-ops/actions/hosts';
import { describeFreshness, formatBytes, formatCount, formatTime, ownText, type LocalizedText } from '@etcd-ops/texts';
import { planLines } from '../members/plan-lines.ts';
import { emitTable, emitText } from '../output/emit.ts';
import { keptFilesLines, newHostsLines } from './new-hosts-report.ts';
import { warningsAfter, warningsBefore } from './plan-warnings.ts';

const COLUMNS = [
  { en: 'member', zh: '成员' },
  { en: 'host', zh: '主机' },
  { en: 'runs as', zh: '运行方式' },
  { en: 'version', zh: '版本' },
  { en: 'data', zh: '数据' },
  { en: 'free', zh: '可用空间' },
];

export function emitHosts(hosts: HostsResult['hosts']): void {
  const rows = hosts
    .toSorted((left, right) => left.name.localeCompare(right.name))
    .map(({ name, host, service, version = '?', dataDir, walDir, freeBytes }) => {
      const folders = walDir === undefined ? dataDir : `${dataDir}, ${walDir}`;
      return [name, host, service, version, folders, formatBytes(freeBytes)];
    });
  emitTable(COLUMNS, rows);
}

/** Prints the plan of a recovery over ssh: the hosts, the state to restore, the warnings and the steps. */
export function emitRebuildPlan(plan: RebuildPlan, { isConfirmed }: { isConfirmed: boolean }): void {
  const { hosts, absent, steps, isContinued } = plan;
  emitHosts(hosts.map(describeHost));
  const sentences = [
    ...(isContinued ? [{ en: 'This resumes an interrupted recovery.', zh: '继续上次中断的执行。' }] : []),
    ...absent.map(({ member: { name }, why }) => ({
      en: `${name} is left out (${why.en}).`,
      zh: `不包含 ${name}（${why.zh}）。`,
    })),
    ...newHostsLines(plan),
    ...describeTargetState(plan),
    ...warningsBefore(plan, isConfirmed ? 'confirmed' : 'proposed'),
  ];
  // With --yes, there is nothing to decide, so the steps are not listed in advance.
  const stepLines = isConfirmed
    ? []
    : steps.map((step, index) => `${String(index + 1).padStart(3)}. ${ownText(STEPS[step])}`);
  emitText(['', ...sentences.map((sentence) => ownText(sentence)), ...stepLines].join('\n'));
}

/** Describes the state that the cluster will have. Returns nothing if the plan has no step `build`, which prepares the new data. */
function describeTargetState({
  record: { action, undoes },
  restore,
  steps,
  liveRevision,
}: RebuildPlan): LocalizedText[] {
  if (!steps.includes('build')) return [];
  // `undoes` is the earlier recovery whose saved data this one brings back.
  if (undoes !== undefined) {
    return [
      {
        en: `The cluster returns to the data in member.lost-${undoes.keptAs}, where the recovery saved each member's old data. The cluster's revision is bumped, so that Kubernetes reloads its caches.`,
        zh: `集群将回到 member.lost-${undoes.keptAs} 中的数据（恢复时在此保存了各成员的旧数据），并提升 revision，使 Kubernetes 重新加载缓存。`,
      },
    ];
  }
  if (restore === undefined) {
    return [
      {
        en: "There is no backup, so the newest data on the members' disks is used.",
        zh: '没有备份，因此使用各成员磁盘上最新的数据。',
      },
    ];
  }
  const { revision, latestObservedMs } = restore.plan;
  const time = latestObservedMs === undefined ? '' : ` (${formatTime(new Date(latestObservedMs).toISOString())})`;
  const state = `revision ${formatCount(revision)}${time}`;
  const freshnessText = restore.freshness && describeFreshness(restore.freshness, Date.now());
  const freshness = freshnessText === undefined ? [] : [{ en: `${freshnessText.en}.`, zh: `${freshnessText.zh}。` }];
  if (action === 'quorum') {
    return [
      ...freshness,
      {
        en: `If a member's disk has newer data than ${state}, that data is used instead of the backups.`,
        zh: `若某个磁盘的数据比 ${state} 更新，则使用该磁盘而非备份。`,
      },
    ];
  }
  const prefixes = restore.wanted.onlyPrefix?.join(', ');
  const currentRevision = formatCount(liveRevision ?? 0);
  return [
    { en: `The cluster returns to ${state}.`, zh: `集群将回到 ${state}。` },
    ...freshness,
    ...(prefixes === undefined
      ? []
      : [{ en: `Only the keys that begin with ${prefixes} are restored.`, zh: `只保留以 ${prefixes} 开头的 key。` }]),
    ...(liveRevision === undefined
      ? []
      : [
          {
            en: `The cluster is currently at revision ${currentRevision}.`,
            zh: `集群当前位于 revision ${currentRevision}。`,
          },
        ]),
  ];
}

/** Returns the lines that explain why `recover member` replaces the members, and which steps it takes. */
export function replacementLines({
  changes,
  result,
  targets,
}: Pick<ReplacePlan, 'changes' | 'result' | 'targets'>): LocalizedText[] {
  // `changes` are the planned changes to the member list. Without them, as when an interrupted join is finished, `result` has the steps.
  const orderedSteps =
    changes?.order ?? result.members.flatMap((member) => result.steps.map((step) => ({ step, member })));
  const lines = planLines(orderedSteps).map((line, index) => {
    const { step, member } = orderedSteps[index]!;
    // Normally the operator starts the member. If its host is reachable over ssh, this command does it, so the line is replaced.
    if (step !== 'start' || targets.find(({ name }) => name === member)?.host === undefined) return line;
    return {
      en: `  ${index + 1}. Stop etcd on the host of ${member}, move its data aside, and start it again.`,
      zh: `  ${index + 1}. 停止 ${member} 主机上的 etcd，移开其数据并重新启动。`,
    };
  });
  if (changes !== undefined) return [changes.why, ...lines];
  if (lines.length > 0) return lines;
  return [
    {
      en: `An earlier run has already recovered ${result.members.join(', ')}, so this run only cleans up.`,
      zh: `之前的执行已恢复 ${result.members.join('、')}，因此本次只做清理。`,
    },
  ];
}

/**
 * Describes what the recovery will do to the cluster, for the confirmation prompt. The step `swap` replaces the members' data directories
 * with the restored data. The step `put-back` reinstates the old data directories.
 */
export function describeConsequence({ hosts, steps, absent, record }: RebuildPlan): LocalizedText {
  const names = hosts.map(({ name }) => name);
  const [en, zh] = [names.join(', '), names.join('、')];
  if (!steps.includes('swap') && !steps.includes('put-back')) {
    return {
      en: `etcd will be started on ${en} with the existing data.`,
      zh: `将在 ${zh} 上用现有的数据启动 etcd。`,
    };
  }
  const loss =
    record.action === 'quorum'
      ? { en: '', zh: '' }
      : {
          en: ' Changes made after the restored state will be lost from the cluster.',
          zh: '集群将丢失所恢复状态之后的变更。',
        };
  const risk =
    absent.length === 0
      ? { en: '', zh: '' }
      : {
          en: ' The hosts that are left out of this recovery could form a second cluster if etcd is started on them again.',
          zh: '未包含的主机恢复后，可能组成第二个集群。',
        };
  return {
    en: `etcd will be stopped on ${en}, and its data will be replaced.${loss.en}${risk.en}`,
    zh: `将停止 ${zh} 上的 etcd，并更换其数据。${loss.zh}${risk.zh}`,
  };
}

/** Returns whether some host has old data that `recover undo` could put back. A recovery keeps that data in `member.lost-<keptAs>`. */
export function hasOldData({ hosts, steps, record }: RebuildPlan): boolean {
  // Until the step `swap` has run, the old data is still in `member`.
  const names = [`member.lost-${record.keptAs}`, ...(steps.includes('swap') ? ['member'] : [])];
  return hosts.some(({ disk }) => names.some((name) => disk.entries.includes(name)));
}

/** Prints the result of a recovery. `init` is the command that sets up the backups again. */
export function emitOutcome(plan: RebuildPlan, result: HostsResult, init: string): void {
  const { record, steps, liveRevision = 0 } = plan;
  // An undo may have finished without a login, and so without a test write.
  const writes = record.undoes === undefined ? { en: ', and accepts writes', zh: '，可以写入' } : { en: '', zh: '' };
  const { revision = 0, raisedTo = 0, backups } = result;
  const [state, raised] = [formatCount(revision), formatCount(raisedTo)];
  const undoLines = [
    { en: 'etcd is running with its old data.', zh: 'etcd 正以其旧数据运行。' },
    {
      en: 'The revision has decreased, so restart all clients that watch etcd, including kubelets.',
      zh: '其 revision 已回落，因此请重启 watch 它的客户端，包括 kubelet。',
    },
  ];
  const wasAlreadyInUse = !steps.includes('swap') && liveRevision > raisedTo;
  const recoveryLines = [
    wasAlreadyInUse
      ? {
          en: `The earlier recovery to revision ${state} is now finished. This run restored nothing, and all writes since that recovery are kept.`,
          zh: `先前到 revision ${state} 的恢复现已完成。本次没有恢复任何数据，此后的写入全部保留。`,
        }
      : {
          en: `The cluster is restored to the state of revision ${state} (bumped to ${raised})${writes.en}.`,
          zh: `集群已恢复到 revision ${state} 的状态（提升至 ${raised}）${writes.zh}。`,
        },
    record.undoes === undefined &&
      (backups === 'continue'
        ? { en: 'The backups continue.', zh: '备份会继续进行。' }
        : {
            en: `No running daemon was found. If a fleet (a central etcd-ops deployment) is configured with the endpoints of these hosts, it continues the backups. Otherwise, install etcd-ops on each host and run:\n    ${init}`,
            zh: `未发现运行中的守护进程。多集群部署只要配置了这些主机的地址，就会继续备份。否则请在每台主机上安装 etcd-ops 并运行：\n    ${init}`,
          }),
    ...(hasOldData(plan)
      ? [
          {
            en: `The old data is kept in member.lost-${record.keptAs} in each data directory until you delete it.`,
            zh: `旧数据保留在各数据目录的 member.lost-${record.keptAs} 中，直到你删除它。`,
          },
        ]
      : []),
    ...keptFilesLines(plan),
  ].filter((line) => line !== false);
  // The revision decreases only if old data was really put back, so only then does the second line of an undo apply.
  const lines = record.action === 'undo' ? undoLines.slice(0, steps.includes('put-back') ? 2 : 1) : recoveryLines;
  emitText([...lines, ...warningsAfter(plan, result)].map((line) => ownText(line)).join('\n'));
}
