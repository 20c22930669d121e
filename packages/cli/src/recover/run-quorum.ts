import {
  applyQuorumRecovery,
  planQuorumRecovery,
  previewQuorumRecovery,
  type OnHostsResult,
  type QuorumContext,
  type QuorumPlan,
} from '@etcd-ops/actions/recover';
import { assumptionNotes, planStart } from '@etcd-ops/actions/start-files';
import { connectRequests } from '@etcd-ops/daemon';
import { formatCount } from '@etcd-ops/texts';
import { refuseExistingFiles } from '../members/member-events.ts';
import { wantedHistoryOf } from '../options/history-options.ts';
import { confirm } from '../output/confirm.ts';
import { emitFacts, emitJson } from '../output/emit.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { withProgress } from '../output/progress-line.ts';
import { say } from '../output/say.ts';
import { emitFinished, emitPlan, emitReport, dataDirectoryRow, freshnessRows } from '../restore/report.ts';
import { planMemberStarts, writeFiles } from '../restore/start-files.ts';
import { runRecovery } from './run-recover.ts';
import type { RecoverOptions } from './recover-flags.ts';

/**
 * Rebuilds a cluster that lost its quorum, in two runs of the command. The first run backs up the last state of a live member, and asks the
 * operator to stop every old member. The second run restores the newest state for all members, and writes a script for each host. It then
 * waits until the members are running, and compares their data.
 * @throws EtcdOpsError NOTHING_TO_DO, DATA_DIR_IN_USE while an old member runs, NO_BACKUP, USAGE, ETCD_UNREACHABLE when members are not
 * started in time, PROOF_FAILED when they differ, CANCELLED.
 */
export async function runRecoverQuorum(given: RecoverOptions): Promise<void> {
  await runRecovery(given, async ({ options, context: base }) => {
    const context = {
      ...base,
      connect: options.nats === undefined ? undefined : () => connectRequests(options),
    };
    const request = {
      ...options,
      timeoutMs: options.timeout,
      fromDataDirs: options.fromDataDir,
      isPreview: options.plan,
      // A caller that asks for JSON only wants the data directories, and starts the members itself.
      isDataOnly: options.output === 'json',
      history: wantedHistoryOf(options),
      allowOlder: options.allowOlder,
    };
    await using plan = await withProgress(options.progress, (onRestoreProgress) =>
      planQuorumRecovery(request, { ...context, onRestoreProgress }),
    );
    for (const note of plan.notes) say(note);
    await (options.plan ? showPlan(plan, context, options) : runStep(plan, context, options));
  });
}

async function showPlan(plan: QuorumPlan, context: QuorumContext, options: RecoverOptions): Promise<void> {
  checkStartFiles(plan, options);
  // `forecast` describes a restore on this machine, and `onHosts` one by the restorer services on the members' hosts.
  const { forecast, onHosts } = await previewQuorumRecovery(plan, context);
  if (forecast !== undefined && plan.kind === 'here') emitPlan(forecast, plan.directories, options);
  if (onHosts !== undefined) emitRemoteRestore(onHosts, options);
}

async function runStep(plan: QuorumPlan, context: QuorumContext, options: RecoverOptions): Promise<void> {
  switch (plan.kind) {
    // The first run: old members may still be running. Applying the plan backs up their last state, and throws the request to stop them.
    case 'stop-first':
      checkStartFiles(plan, options);
      return await apply(plan, context, options);
    // The second run restores the data, either on this machine or on the members' hosts.
    case 'here':
      return await restoreHere(plan, context, options);
    case 'on-hosts':
      await confirmNewCluster(plan.members, options);
      return await apply(plan, context, options, async ({ onHosts }) => {
        if (onHosts !== undefined) emitRemoteRestore(onHosts, options);
      });
    // A resumed run whose data is already restored only waits for the members.
    case 'compare':
      return await apply(plan, context, options);
  }
}

/**
 * Checks that the files of --start-files can be written, and prints the settings that had to be guessed. The check runs early, while the
 * surviving members are still running. Because the check writes nothing, it uses placeholders for the data directory, the cluster token and
 * the etcd version.
 */
function checkStartFiles({ newMembers }: QuorumPlan, { startFiles, memberConfig }: RecoverOptions): void {
  if (startFiles === undefined || newMembers === undefined) return;
  const { members: initialCluster, clientUrls, isBegun } = newMembers;
  // If the recovery has already begun, an interrupted run may have written the files.
  if (!isBegun) for (const { name } of initialCluster) refuseExistingFiles(name, { startFiles });
  const members = initialCluster.map((spec) => ({ spec, dataDir: '' }));
  const [start] = planStart(
    { initialCluster, members, token: '', etcdVersion: '3.5' },
    { clientUrls: clientUrls?.join(','), memberConfig },
  );
  for (const note of assumptionNotes(start!)) say(note);
}

async function restoreHere(
  plan: QuorumPlan & { kind: 'here' },
  context: QuorumContext,
  options: RecoverOptions,
): Promise<void> {
  // The TLS options are dropped, because they contain the certificates of this client, not those of the members.
  const { cacert: _, cert: __, key: ___, clientUrls = plan.newMembers?.clientUrls, output, ...others } = options;
  const fileFlags = {
    startDataDir: '/var/lib/etcd',
    ...others,
    ...(clientUrls && { clientUrls: clientUrls.join(',') }),
  };
  const starts = await planMemberStarts(plan.directories, plan.restore, fileFlags, plan);
  if (!options.yes) sayWarnings(plan.restore.plan.warnings);
  await confirmNewCluster(plan.members, options);
  // `finished` is the saved result of an interrupted restore that this run completed.
  await apply(plan, context, options, async ({ report, finished }) => {
    const startFiles = starts.length === 0 ? [] : await writeFiles(starts, fileFlags);
    if (finished !== undefined) emitFinished(finished, startFiles, output);
    if (report !== undefined) emitReport(report, plan.restore, { startFiles, output, verbose: options.verbose });
  });
}

async function confirmNewCluster(members: readonly { name: string }[], { yes }: RecoverOptions): Promise<void> {
  const names = members.map(({ name }) => name);
  const what = {
    en: `A new cluster will be created with the members ${names.join(', ')}. All old members must stay stopped, or they could form a second cluster.`,
    zh: `将以 ${names.join('、')} 组成新集群。所有旧成员必须保持停止：它们一旦恢复运行，就可能组成第二个集群。`,
  };
  await confirm({ what, yes });
}

/** Applies a plan with a progress line. `onMade` is called once the data directories exist, before the members are awaited. */
async function apply(
  plan: QuorumPlan,
  context: QuorumContext,
  { progress, output }: RecoverOptions,
  onMade?: Parameters<typeof applyQuorumRecovery>[1]['onMade'],
): Promise<void> {
  const { compared } = await withProgress(progress, (onRestoreProgress, line) =>
    applyQuorumRecovery(plan, {
      ...context,
      onRestoreProgress,
      async onMade(made) {
        line.clear();
        await onMade?.(made);
      },
    }),
  );
  if (compared !== undefined && output === 'json') emitJson(compared);
}

function emitRemoteRestore(result: OnHostsResult, { output }: RecoverOptions): void {
  if (output === 'json') return emitJson(result);
  const { cluster, revision, latestObserved, bumped, members } = result;
  const untranslated = (text: string) => ({ en: text, zh: text });
  emitFacts(untranslated(cluster), [
    [untranslated('revision'), `${formatCount(revision)}${latestObserved === undefined ? '' : ` (${latestObserved})`}`],
    ...freshnessRows(result),
    ...(bumped === undefined ? [] : [[{ en: 'bumped to', zh: '提升至' }, formatCount(bumped.revision)] as const]),
    ...members.map(({ name, dataDir }) => dataDirectoryRow(name, dataDir)),
  ]);
}
