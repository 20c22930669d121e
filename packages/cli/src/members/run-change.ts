import { EtcdOpsError } from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import { languageOf, type LocalizedText, UsageError } from '@etcd-ops/messages';
import { type OpsOptions, stateDirectory } from '@etcd-ops/daemon';
import { passwordFileOf } from '../daemon/password-file.ts';
import type { FirstBackup } from '../first-backup/backup-first.ts';
import { describeBackup } from '../first-backup/describe-backup.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { ProgressMode } from '../output/progress-line.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import {
  learnSettings,
  settingsNotes,
  type MemberStart,
  renderEnvironment,
  type StartFiles,
  writeStartFiles,
} from '@etcd-ops/actions';
import { awaitName } from './await-name.ts';
import { memberName, type ClusterFacts } from './member-facts.ts';
import { findTargets, type Target, type TargetOptions } from './members-targets.ts';
import { performStep } from './perform-step.ts';
import { planChange, type Change, type ChangePlan, type ChangeStep } from './plan-change.ts';
import { readMembers } from './read-members.ts';
import { newMember, planJoin, refuseExistingFiles, type StartMemberOptions } from './start-member.ts';

export type ChangeAction = Change['kind'];

export interface ChangeOptions
  extends
    Omit<TargetOptions, keyof EtcdOptions>,
    EtcdOptions,
    OpsOptions,
    Omit<RepositoryOptions, 'clusterName'>,
    StartMemberOptions {
  backup: boolean;
  progress: ProgressMode;
  peerUrls?: string[];
  etcdImage?: string;
  plan: boolean;
  yes: boolean;
  timeout: number;
  output: 'table' | 'json';
}

/** The default of --cluster-name in other commands. */
const REPOSITORY = 'etcd.bak';

/**
 * Changes the members of one cluster: reads its state, plans, asks before a removal, and reports each step.
 * @throws UsageError; EtcdOpsError MEMBER_CHANGE_REFUSED, ETCD_*, CANCELLED.
 */
export async function runChange(given: ChangeOptions, action: ChangeAction, word: string | undefined): Promise<void> {
  const change = readChange(given, action, word);
  // Asked for once, although both the backup and the change need it.
  await using password = await passwordFileOf(given);
  const { etcdPassword: _, ...others } = given;
  const options: ChangeOptions = { ...others, ...password.options };
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using found = await findTargets(options);
  const [target, ...more] = found.targets;
  if (target?.access === undefined || more.length > 0) {
    throw new EtcdOpsError('USAGE', {
      message: `members ${action} changes one cluster, but ${found.targets.length} are selected`,
      remedy: 'Name it with --cluster-name, or with --endpoints.',
    });
  }
  const { access } = target;
  const language = languageOf(processEnvironment());
  const read = async (): Promise<ClusterFacts> => await readMembers(access, { signal, hash: 'never' });
  const onWaiting = ({ en, zh }: LocalizedText): void => say({ en: `waiting: ${en}`, zh: `等待中：${zh}` });
  const facts =
    change.kind === 'promote'
      ? await awaitName(change.member, { read, timeoutMs: options.timeout, signal, onWaiting })
      : await read();
  const plan = planChange(facts, change);
  const spec = change.kind === 'add' ? newMember(change.name, change.peerUrls) : undefined;
  const start =
    spec === undefined ? undefined : planJoin(facts, spec, options, await learnSettings(facts.members, access));
  if (start !== undefined) for (const note of settingsNotes(start)) say(note);
  if (options.plan) return report({ action, plan, isPlan: true, start }, options, language);
  // After the member was added, the files of an interrupted call may exist.
  if (spec !== undefined && plan.steps.length > 0) refuseExistingFiles(spec, options);
  if (change.kind === 'remove') {
    await confirm({ what: `${plan.why.en}. A removed member cannot return with its data.`, yes: options.yes });
  }
  say(plan.why);
  const backup = options.backup && plan.steps.some(changesVotes) ? await backUp(target, options, signal) : undefined;
  if (backup !== undefined) {
    say(describeBackup(backup));
  }
  // A backup may take long: another member may be lost or lead by now.
  const latest = backup === undefined ? facts : await read();
  for (const step of planChange(latest, change).steps) {
    await performStep(step, latest, {
      access,
      signal,
      timeoutMs: options.timeout,
      onWaiting: (reason) => onWaiting({ en: reason, zh: reason }),
    });
    say(describeStep(step));
  }
  const files =
    start === undefined || options.startFiles === undefined
      ? []
      : await writeStartFiles([start], { directory: options.startFiles, image: options.etcdImage });
  report({ action, plan, isPlan: false, backup, start, files }, options, language);
}

/** Such a change may cost the quorum if something else fails meanwhile. A learner has no vote. */
function changesVotes(step: ChangeStep): boolean {
  return (
    step.kind === 'promote' || (step.kind !== 'add-learner' && step.kind !== 'move-leader' && !step.member.isLearner)
  );
}

async function backUp({ spec }: Target, options: ChangeOptions, signal: AbortSignal): Promise<FirstBackup> {
  const { backupFirst } = await import('../first-backup/backup-first.ts');
  const { clusterName = spec?.name ?? REPOSITORY } = options;
  const named = { ...options, clusterName };
  const stateDir = options.stateDir ?? stateDirectory(named);
  if (spec !== undefined) return await backupFirst(spec, { ...options, stateDir }, signal);
  const { clusterToChange } = await import('../first-backup/cluster-to-change.ts');
  await using target = await clusterToChange(named);
  return await backupFirst(target.cluster, { ...options, stateDir }, signal);
}

function readChange({ peerUrls }: ChangeOptions, action: ChangeAction, word: string | undefined): Change {
  if (action === 'move-leader') return { kind: action, member: word };
  if (word === undefined) {
    throw new UsageError([
      {
        message: { en: `members ${action} needs a member`, zh: `members ${action} 需要成员名称` },
        remedy: {
          en: `Write members ${action} <name>; an existing member can also be named by its id or peer URL.`,
          zh: `请写 members ${action} <名称>；已有的成员也可用 ID 或 peer URL 指定。`,
        },
      },
    ]);
  }
  if (action === 'promote' || action === 'remove') return { kind: action, member: word };
  if (peerUrls === undefined) {
    throw new UsageError([
      {
        message: { en: `members ${action} needs the address of ${word}`, zh: `members ${action} 需要 ${word} 的地址` },
        remedy: {
          en: 'Give it with --peer-urls https://10.0.0.4:2380.',
          zh: '请用 --peer-urls https://10.0.0.4:2380 给出。',
        },
      },
    ]);
  }
  return action === 'add' ? { kind: action, name: word, peerUrls } : { kind: action, member: word, peerUrls };
}

export function describeStep(step: ChangeStep): LocalizedText {
  switch (step.kind) {
    case 'add-learner':
      return { en: `${step.name} was added as a learner`, zh: `已将 ${step.name} 添加为 learner` };
    case 'promote':
      return { en: `${memberName(step.member)} votes now`, zh: `${memberName(step.member)} 已成为投票成员` };
    case 'remove':
      return { en: `${memberName(step.member)} was removed`, zh: `已移除 ${memberName(step.member)}` };
    case 'update':
      return {
        en: `${memberName(step.member)} is expected at ${step.peerUrls.join(', ')}`,
        zh: `${memberName(step.member)} 的地址已改为 ${step.peerUrls.join('、')}`,
      };
    case 'move-leader':
      return { en: `${memberName(step.to)} leads now`, zh: `${memberName(step.to)} 已成为 leader` };
  }
}

interface Reported {
  action: ChangeAction;
  plan: ChangePlan;
  isPlan: boolean;
  backup?: FirstBackup | undefined;
  start?: MemberStart | undefined;
  files?: StartFiles[];
}

function report(
  { action, plan, isPlan, backup, start, files = [] }: Reported,
  { output }: ChangeOptions,
  language: 'en' | 'zh',
): void {
  if (output === 'json') {
    return emitJson({
      action,
      isPlan,
      why: plan.why.en,
      steps: plan.steps.map((step) => ({ step: step.kind, member: subjectOf(step) })),
      ...(backup === undefined ? {} : { backup: { key: backup.key, revision: backup.revision } }),
      ...(start === undefined ? {} : { environment: environmentOf(start) }),
      ...(files.length === 0 ? {} : { startFiles: files }),
    });
  }
  const lines: LocalizedText[] = isPlan
    ? [
        plan.why,
        ...plan.steps.map((step) => ({
          en: `  ${step.kind} ${subjectOf(step)}`,
          zh: `  ${step.kind} ${subjectOf(step)}`,
        })),
      ]
    : [];
  if (plan.steps.length === 0) lines.push({ en: 'Nothing is left to do.', zh: '无需任何操作。' });
  if (start !== undefined) lines.push(...nextSteps(start, files));
  if (lines.length > 0) emitText(lines.map((line) => line[language]).join('\n'));
}

function nextSteps(start: MemberStart, files: readonly StartFiles[]): LocalizedText[] {
  const { name, dataDir } = start;
  const promote = `etcd-ops members promote ${name}`;
  const settings = files.map(({ directory }) => directory).join(', ');
  if (settings !== '') {
    return [
      {
        en: `Start etcd on the new host with a file of ${settings}; ${dataDir} must be empty. Then: ${promote}`,
        zh: `请在新主机上用 ${settings} 中的文件启动 etcd（${dataDir} 必须为空），然后执行：${promote}`,
      },
    ];
  }
  const environment = renderEnvironment(start).trimEnd();
  return [
    {
      en: `Start etcd on the new host with these settings; ${dataDir} must be empty. Then: ${promote}\n\n${environment}`,
      zh: `请在新主机上用以下设置启动 etcd（${dataDir} 必须为空），然后执行：${promote}\n\n${environment}`,
    },
  ];
}

function environmentOf(start: MemberStart): Record<string, string> {
  return {
    ETCD_NAME: start.name,
    ETCD_INITIAL_CLUSTER: start.initialCluster,
    ETCD_INITIAL_CLUSTER_STATE: start.state,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: start.advertisePeerUrls.join(','),
  };
}

function subjectOf(step: ChangeStep): string {
  if (step.kind === 'add-learner') return step.name;
  return memberName(step.kind === 'move-leader' ? step.to : step.member);
}
