import {
  applyQuorumRecovery,
  awaitNewCluster,
  writeHostScripts,
  onHostsResult,
  planQuorumRecovery,
  type OnHostsResult,
  type QuorumContext,
  type QuorumPlan,
  type QuorumRecord,
} from '@etcd-ops/actions/recover';
import { forecastRestore } from '@etcd-ops/actions/restore';
import { connectRequests } from '@etcd-ops/daemon';
import { formatCount } from '@etcd-ops/texts';
import { wantedHistoryOf } from '../options/history-options.ts';
import { confirm } from '../output/confirm.ts';
import { emitFacts, emitJson } from '../output/emit.ts';
import { withProgress } from '../output/progress-line.ts';
import { say, tell } from '../output/say.ts';
import { emitFinished, emitPlan, emitReport } from '../restore/report.ts';
import { startsOf, writeFiles } from '../restore/start-files.ts';
import { runRecovery, type RecoverOptions } from './run-recover.ts';

/**
 * Rebuilds a cluster that lost its quorum. The first call backs up the last state of a live member, and asks the operator to stop
 * every old member. The next call restores the newest state for all members, writes a script for each host, waits until they run, and
 * compares them.
 * @throws EtcdOpsError NOTHING_TO_DO, DATA_DIR_IN_USE while an old member runs, NO_BACKUP, USAGE, ETCD_UNREACHABLE when members are not
 * started in time, PROOF_FAILED when they differ, CANCELLED.
 */
export async function runRecoverQuorum(given: RecoverOptions): Promise<void> {
  await runRecovery(given, async ({ options, context: base }) => {
    const context = { ...base, connect: options.nats === undefined ? undefined : () => connectRequests(options) };
    const request = {
      ...options,
      timeoutMs: options.timeout,
      fromDataDirs: options.fromDataDir,
      isPreview: options.plan,
      history: wantedHistoryOf(options),
    };
    await using plan = await withProgress(options.progress, (onRestoreProgress) =>
      planQuorumRecovery(request, { ...context, onRestoreProgress }),
    );
    for (const note of plan.notes) say(note);
    if (options.plan) {
      if (plan.kind === 'here') {
        emitPlan(
          await forecastRestore(plan.restore, {
            isExact: true,
            members: plan.directories.members,
            signal: context.signal,
          }),
          plan.directories,
          options,
        );
      }
      if (plan.kind === 'on-hosts') emitOnHosts(onHostsResult(plan, true), options);
      return;
    }
    const record = await makeData(plan, context, options);
    // A program reads where the data is, and starts the members itself.
    if (options.output === 'json' && plan.kind !== 'compare') return;
    tell(await writeHostScripts(record, plan.request, context));
    const result = await awaitNewCluster(record, plan.request, context);
    if (options.output === 'json') emitJson(result);
  });
}

async function makeData(plan: QuorumPlan, context: QuorumContext, options: RecoverOptions): Promise<QuorumRecord> {
  // The options have the certificates of this client, not those of the nodes.
  const { cacert: _, cert: __, key: ___, clientUrls, output, ...others } = options;
  const files = { startDataDir: '/var/lib/etcd', ...others, ...(clientUrls && { clientUrls: clientUrls.join(',') }) };
  const starts = plan.kind === 'here' ? await startsOf(plan.directories, plan.restore, files, plan) : [];
  if ('members' in plan) {
    const names = plan.members.map(({ name }) => name);
    const what = {
      en: `A new cluster is made of ${names.join(', ')}. Every old member must stay stopped: returning ones could form a second cluster.`,
      zh: `将以 ${names.join('、')} 组成新集群。所有旧成员必须保持停止：它们一旦恢复运行，就可能组成第二个集群。`,
    };
    await confirm({ what, yes: options.yes });
  }
  const { record, onHosts, report, finished } = await withProgress(options.progress, (onRestoreProgress) =>
    applyQuorumRecovery(plan, { ...context, onRestoreProgress }),
  );
  const startFiles = starts.length === 0 ? [] : await writeFiles(starts, files);
  if (onHosts !== undefined) emitOnHosts(onHosts, options);
  if (finished !== undefined) emitFinished(finished, startFiles, output);
  if (report !== undefined && plan.kind === 'here') {
    emitReport(report, plan.restore, { startFiles, output, verbose: options.verbose });
  }
  return record;
}

function emitOnHosts(result: OnHostsResult, { output }: RecoverOptions): void {
  if (output === 'json') return emitJson(result);
  const { cluster, revision, latestObserved, bumped, members } = result;
  const same = (text: string) => ({ en: text, zh: text });
  emitFacts(same(cluster), [
    [same('revision'), `${formatCount(revision)}${latestObserved === undefined ? '' : ` (${latestObserved})`}`],
    ...(bumped === undefined ? [] : [[{ en: 'raised to', zh: '提升至' }, formatCount(bumped.revision)] as const]),
    ...members.map(({ name, dataDir }) => [same(name), dataDir] as const),
  ]);
}
