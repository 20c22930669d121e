import {
  applyMemberChange,
  planMemberChange,
  type Change,
  type WantedFull,
  type MemberChangePlan,
  type MemberChangeResult,
  type MemberContext,
  type TakenFull,
} from '@etcd-ops/actions/members';
import {
  renderEnvironment,
  settingsNotes,
  writeStartFiles,
  type MemberStart,
  type StartFiles,
} from '@etcd-ops/actions/start-files';
import { EtcdOpsError } from '@etcd-ops/core';
import { findStateDir } from '@etcd-ops/daemon';
import { ownText, shellLine, UsageError, type LocalizedText } from '@etcd-ops/texts';
import { DEFAULT_CLUSTER } from '../options/repository-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { refuseExistingFiles, showEvent } from './member-events.ts';
import { findTargets, type Target } from './members-targets.ts';
import { planLines } from './plan-lines.ts';
import { reachFlags } from '../output/reach-flags.ts';
import type { MembersOptions } from './members-flags.ts';

export type ChangeAction = Change['kind'];

/** Changes the members of one cluster. It plans the change, asks for confirmation before it removes a member, and reports each step. */
export async function runChange(
  options: MembersOptions,
  action: ChangeAction,
  member: string | undefined,
): Promise<void> {
  const change = readChange(options, action, member);
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using found = await findTargets(options);
  const [target, ...more] = found.targets;
  if (target?.access === undefined || more.length > 0) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `\`members ${action}\` works on one cluster at a time, but ${found.targets.length} clusters are selected`,
        zh: `members ${action} 只变更一个集群，但选中了 ${found.targets.length} 个`,
      },
      remedy: {
        en: 'Select one cluster with --cluster-name or --endpoints.',
        zh: '请用 --cluster-name 或 --endpoints 指定。',
      },
    });
  }
  const context: MemberContext = {
    access: target.access,
    signal,
    takeFull: (wanted) => takeFullSnapshot(target, wanted, options, signal),
    onProgress: showEvent,
  };

  const plan = await planMemberChange({ ...options, change, timeoutMs: options.timeout }, context);
  // `start` has the settings with which the operator must start a new member. `why` is the plan's explanation.
  const { start, steps, why } = plan;
  if (start !== undefined) for (const note of settingsNotes(start)) say(note);
  // Refuse to overwrite the files that start the new member, unless the member has already been added. In that case, an interrupted run of
  // this command may have written the files.
  if (change.kind === 'add' && steps.length > 0) refuseExistingFiles(change.name, options);
  if (options.plan) return report(plan.result, plan, options);
  if (change.kind === 'remove') {
    const what = {
      en: `${why.en}. A removed member cannot rejoin with its existing data.`,
      zh: `${why.zh}。被移除的成员不能再带着原有数据加入。`,
    };
    await confirm({ what, yes: options.yes });
  }
  say(why);
  const result = await applyMemberChange(plan, context);
  const { startFiles: directory, etcdImage: image } = options;
  const startFiles =
    start && directory !== undefined ? await writeStartFiles([start], { directory, image }) : undefined;
  report({ ...result, startFiles }, plan, options);
}

async function takeFullSnapshot(
  { spec }: Target,
  wanted: WantedFull,
  options: MembersOptions,
  signal: AbortSignal,
): Promise<TakenFull> {
  const { runBackup } = await import('../first-backup/run-backup.ts');
  const { clusterName = spec?.name ?? DEFAULT_CLUSTER } = options;
  const namedOptions = { ...options, clusterName };
  const stateDir = options.stateDir ?? findStateDir(namedOptions);
  if (spec !== undefined) return await runBackup(spec, wanted, { ...options, stateDir }, signal);
  // A cluster that was given by its endpoints has no spec, so one is built from the flags.
  const { clusterToChange } = await import('../first-backup/cluster-to-change.ts');
  await using target = await clusterToChange(namedOptions);
  return await runBackup(await target.forBackup(), wanted, { ...options, stateDir }, signal);
}

function readChange({ peerUrls }: MembersOptions, action: ChangeAction, member: string | undefined): Change {
  if (action === 'move-leader') return { kind: action, member };
  if (member === undefined) {
    throw new UsageError([
      {
        message: { en: `members ${action} needs a member name`, zh: `members ${action} 需要成员名称` },
        remedy: {
          en: `Run members ${action} <name>. An existing member can also be specified by its ID or peer URL.`,
          zh: `请写 members ${action} <名称>；已有的成员也可用 ID 或 peer URL 指定。`,
        },
      },
    ]);
  }
  if (action === 'promote' || action === 'remove') return { kind: action, member };
  if (peerUrls === undefined) {
    throw new UsageError([
      {
        message: {
          en: `members ${action} needs the address of ${member}`,
          zh: `members ${action} 需要 ${member} 的地址`,
        },
        remedy: {
          en: 'Specify its peer URL, for example --peer-urls https://10.0.0.4:2380.',
          zh: '请用 --peer-urls https://10.0.0.4:2380 给出。',
        },
      },
    ]);
  }
  return action === 'add' ? { kind: action, name: member, peerUrls } : { kind: action, member, peerUrls };
}

function report(result: MemberChangeResult, { why, start }: MemberChangePlan, { output }: MembersOptions): void {
  if (output === 'json') return emitJson(result);
  const { isPlan, steps, startFiles = [] } = result;
  const lines = [
    ...(isPlan ? [why, ...planLines(steps)].map((line) => ownText(line)) : []),
    ...(steps.length === 0 ? [ownText({ en: 'Nothing is left to do.', zh: '无需任何操作。' })] : []),
    ...(start === undefined ? [] : nextSteps(start, startFiles).map((text) => ownText(text))),
  ];
  if (lines.length > 0) emitText(lines.join('\n'));
}

function nextSteps(start: MemberStart, files: readonly StartFiles[]): LocalizedText[] {
  const { name, dataDir } = start;
  const promote = shellLine(['etcd-ops', 'members', 'promote', name, ...reachFlags(['members'])]);
  const directories = files.map(({ directory }) => directory).join(', ');
  if (directories !== '') {
    return [
      {
        en: `Start etcd on the new host with one of the files in ${directories}; ${dataDir} must be empty. Then run: ${promote}`,
        zh: `请在新主机上用 ${directories} 中的文件启动 etcd（${dataDir} 必须为空），然后执行：${promote}`,
      },
    ];
  }
  const environment = renderEnvironment(start).trimEnd();
  return [
    {
      en: `Start etcd on the new host with the settings below; ${dataDir} must be empty. Then run: ${promote}\n\n${environment}`,
      zh: `请在新主机上用以下设置启动 etcd（${dataDir} 必须为空），然后执行：${promote}\n\n${environment}`,
    },
  ];
}
