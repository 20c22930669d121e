import {
  applyRebuild,
  applyReplacement,
  describeHost,
  describeRebuild,
  planRebuild,
  planReplacement,
  type HostAction,
  type HostRecord,
  type HostsContext,
} from '@etcd-ops/actions/hosts';
import { isEtcdOpsError } from '@etcd-ops/core';
import { ownText, type LocalizedText } from '@etcd-ops/texts';
import { showEvent } from '../members/member-events.ts';
import { currentCall } from '../options/call.ts';
import { flagName } from '../options/define-command.ts';
import { etcdSpecOf } from '../options/etcd-spec.ts';
import { flagWords } from '../options/flag-words.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { askYesOrNo, canAsk, confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { withProgress } from '../output/progress-line.ts';
import { orChosenState } from '../restore/choose-state.ts';
import { readKeptPasswords } from '../restore/kept-passwords.ts';
import { openBackups, wantedMomentOf } from '../restore/restore-source.ts';
import { wantedChangesOf } from '../restore/state-changes.ts';
import { saveRecoveryNote } from '../store/recovery-note.ts';
import {
  describeConsequence,
  emitHosts,
  emitOutcome,
  emitRebuildPlan,
  hasOldData,
  replacementLines,
} from './hosts-report.ts';
import { initLine } from './new-hosts-report.ts';
import { obtainRecoveryKey } from './recovery-key.ts';
import { reportInterruption } from './report-interruption.ts';
import { sshConnector } from './ssh-connector.ts';
import { clusterFlags, type RecoverOptions } from './recover-flags.ts';

export type HostsOptions = RecoverOptions & { ssh: string[] };

/**
 * Runs `recover cluster`, `recover quorum` or `recover undo` with --ssh. It prints the plan, asks for confirmation, and replaces etcd's
 * data on the hosts. Progress is also saved on this machine (the "recovery note"), so that `status` can show an unfinished recovery.
 */
export async function runRebuild(action: HostAction, options: HostsOptions): Promise<void> {
  const { ssh, timeline, allowOlder, skipHashCheck, keepPassword, bumpRevision = 0, yes } = options;
  const isJson = options.output === 'json';
  // Only `recover cluster` takes a point in time. The other actions use the newest state.
  const to = wantedMomentOf(
    action === 'cluster' ? options : { allowOlder, ...(timeline !== undefined && { timeline }) },
  );
  const request = {
    ...options,
    action,
    wanted: {
      to,
      allowOlder,
      skipHashCheck,
      passwordHashes: keepPassword && (await readKeptPasswords(keepPassword)),
      ...wantedChangesOf({ ...options, markCompacted: bumpRevision > 0 }),
    },
    targetFlags: targetFlagsOf(options),
    fromDataDirs: options.fromDataDir,
    timeoutMs: options.timeout,
    isPreview: options.plan,
  };
  await withHosts(options, async (context) => {
    const planTo = (chosen: typeof to) =>
      planRebuild({ ...request, wanted: { ...request.wanted, to: chosen } }, context);
    await using plan = await orChosenState(to, { yes }, planTo).catch(async (error: unknown) => {
      // If there is nothing to resume, remove the recovery progress that is saved on this machine. Another machine may have finished the
      // recovery.
      if (isEtcdOpsError(error, 'NOTHING_TO_DO') && options.resume) await saveRecoveryNote(options, undefined);
      throw error;
    });
    if (!isJson) emitRebuildPlan(plan, { isConfirmed: yes && !options.plan });
    if (options.plan) return isJson ? emitJson(describeRebuild(plan)) : undefined;
    await confirm({ what: describeConsequence(plan), yes });
    // Show the way back before anything changes, because an interrupted run may not be able to print it.
    if (action !== 'undo' && hasOldData(plan)) {
      const text = {
        en: 'if the recovery is interrupted, run the same command with --resume to continue, or go back to the old data with',
        zh: '中断后加上 --resume 重复执行同一命令即可继续；以下命令可放回旧数据',
      };
      const absentMembers = plan.absent.map(({ member }) => member.name).join(',');
      const words = [
        'recover',
        'undo',
        '--ssh',
        ssh.join(','),
        ...(absentMembers === '' ? [] : ['--stopped', absentMembers]),
      ];
      await context.onProgress({ kind: 'command', text, words });
    }
    let lastRecord: HostRecord | undefined;
    const onRecord = (record: HostRecord): Promise<void> => saveRecoveryNote(options, (lastRecord = record));
    const result = await applyRebuild(plan, { ...context, onRecord }).catch(async (error: unknown) => {
      // Only a recovery that has begun and not finished is reported as interrupted.
      throw lastRecord === undefined || lastRecord.step === 'done'
        ? error
        : await reportInterruption(
            error,
            { record: lastRecord, canUndo: action !== 'undo' && hasOldData(plan) },
            context,
          );
    });
    if (isJson) emitJson(result);
    else emitOutcome(plan, result, initLine(options));
  });
}

/** Runs `recover member` with --ssh: prints the plan, asks for confirmation, and lets the members rejoin with fresh data. */
export async function runReplacement(members: readonly string[], options: HostsOptions): Promise<void> {
  const isJson = options.output === 'json';
  await withHosts(options, async (context) => {
    await using plan = await planReplacement(
      { ...options, members, timeoutMs: options.timeout, isPreview: options.plan },
      context,
    );
    const { result, targets, sound: healthyHosts } = plan;
    if (!isJson) {
      emitHosts([...healthyHosts, ...targets.flatMap(({ host }) => host ?? [])].map(describeHost));
      emitText(['', ...replacementLines(plan).map((line) => ownText(line))].join('\n'));
    }
    if (options.plan) return isJson ? emitJson(result) : undefined;
    const what = {
      en: `${result.members.join(', ')} will rejoin the cluster with the data of the other members.`,
      zh: `${result.members.join('、')} 将以其他成员的数据重新加入。`,
    };
    await confirm({ what, yes: options.yes || result.steps.length === 0 });
    const applied = await applyReplacement(plan, context);
    if (isJson) emitJson(applied);
  });
}

/** Runs `work` with a context that provides ssh, the backups, prompts and the progress line. */
async function withHosts(options: HostsOptions, work: (context: HostsContext) => Promise<void>): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const { fromFile: path, tempDir } = options;
  const { endpoints: _, ...credentials } = etcdSpecOf(options);
  await withProgress(options.progress, (onRestoreProgress, line) =>
    work({
      ...sshConnector(options),
      ...(canAsk(options) && { confirmStopped }),
      storeAsOfMs: options.storeAsOf,
      credentials,
      obtainRecoveryKey: (opens) => obtainRecoveryKey(options, opens),
      signal,
      tempDir,
      onRestoreProgress,
      async onProgress(event) {
        line.clear();
        await showEvent(event);
      },
      openBackups: async () =>
        path === undefined
          ? await openBackups({ ...options, layout: 'auto' }, signal)
          : { kind: 'file', path, tempDir },
    }),
  );
}

async function confirmStopped({ en, zh }: LocalizedText): Promise<boolean> {
  return await askYesOrNo({
    en: `${en}.\nAre you sure that these hosts are shut down?`,
    zh: `${zh}。\n是否确认这些主机已停机？`,
  });
}

const TARGET_FLAGS = [
  'revision',
  'timeline',
  'snapshot',
  'beforeDelete',
  'beforeDeletePrefix',
  'beforeDeleteNamespace',
  'allowOlder',
  'fromFile',
  'skipHashCheck',
] as const;

/**
 * Returns the flags that select and change the state to restore. A time is kept as typed, because a relative time such as `10m` would
 * resolve to a different point when the command is repeated.
 */
function targetFlagsOf(options: HostsOptions): string[] {
  const words = TARGET_FLAGS.flatMap((key) => {
    const value = options[key] ?? false;
    return value === false ? [] : [`--${flagName(key)}`, ...(value === true ? [] : [String(value)])];
  });
  const { onlyPrefix, leases, bumpRevision, keepPassword } = clusterFlags;
  words.push(...flagWords(options, { onlyPrefix, leases, bumpRevision, keepPassword }));
  if (options.leaseUnknownTtl !== undefined) words.push('--lease-unknown-ttl', `${options.leaseUnknownTtl / 1000}s`);
  if (options.time === undefined) return words;
  const typed = currentCall()?.given.findLast(({ named }) => named.key === 'time')?.text;
  return ['--time', typed ?? new Date(options.time).toISOString(), ...words];
}
