import {
  ACCEPTABLE,
  EtcdOpsError,
  isAcceptedRisk,
  loadKubernetes,
  loadUndelete,
  type AcceptedRisk,
  type UndeletePlan,
} from '@etcd-ops/core';
import { readEncryptionConfig } from '@etcd-ops/actions';
import { EtcdKeys, liveCluster } from '@etcd-ops/etcd-client';
import { writerAccess } from '../daemon/writer-access.ts';
import { formatNumberOf, UsageError } from '@etcd-ops/messages';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { withoutTerminating } from './await-namespaces.ts';
import { openPast } from './open-past.ts';
import { selectedPast } from './past-selection.ts';
import { undeleteRemotely } from './remote-undelete.ts';
import { emitManifests } from './emit-manifests.ts';
import { emitPlan, emitWritten } from './report-undelete.ts';
import { wantsGenerated, type UndeleteCommandOptions } from './undelete-options.ts';

/** Reads the moment, plans against the live cluster, asks for confirmation, and writes. */
export async function runUndelete(options: UndeleteCommandOptions, keys: readonly string[]): Promise<void> {
  const kubernetes = await loadKubernetes();
  const selected = await selectedPast(keys, options, kubernetes);
  const accept = risksOf(options.accept ?? []);
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  if (options.nats !== undefined) {
    const changed = await undeleteRemotely(options, keys, { kubernetes, signal });
    if (changed.length > 0) throw changedMeanwhile(changed);
    return;
  }
  await using opened = new AsyncDisposableStack();
  const moment = await openPast(options, selected, { signal, opened });
  const undelete = await loadUndelete();
  const past = await undelete.collectPast(moment, selected, { encryption });
  if (past.length === 0) throw nothingThere(moment.facts.revision);
  const generated = wantsGenerated(options, keys);
  if (options.output === 'yaml') return await emitManifests(past, { generated });

  await using access = await writerAccess(options);
  using live = new EtcdKeys(access.value, { signal });
  const store = liveCluster(live);
  const rules = {
    overwrite: options.overwrite,
    orphans: options.orphans,
    leases: options.leasedKeys,
    accept,
    generated,
    registryPrefixes: options.registryPrefix,
    encryption,
  };
  const planNow = async (): Promise<UndeletePlan> =>
    undelete.planUndelete({
      past,
      ...(await undelete.gatherEvidence(past, { store, moment, ...rules })),
      options: rules,
    });
  const plan = await withoutTerminating(planNow, options, signal);
  const context = { moment: moment.facts, kubernetes, output: options.output };
  const shown = { ...plan, present: plan.present.length };
  if (options.plan || plan.steps.length === 0) return emitPlan(shown, context);
  if (options.output === 'table') emitPlan(shown, context);
  requireWriter(options);
  await confirm({ what: questionOf(plan, options), yes: options.yes });
  const ttlOf = (lease: bigint): number => moment.leaseTtlSeconds(lease) ?? Math.ceil(options.leaseUnknownTtl / 1_000);
  await undelete.reserveNodePorts(plan.steps, { store, ...rules });
  const report = await undelete.writeSteps(plan.steps, { store, ttlOf, signal });
  emitWritten(shown, report, context);
  if (report.changedMeanwhile.length > 0) throw changedMeanwhile(report.changedMeanwhile);
}

function risksOf(accept: readonly string[]): AcceptedRisk[] {
  const unknown = accept.find((risk) => !isAcceptedRisk(risk));
  if (unknown === undefined) return accept as AcceptedRisk[];
  const known = ACCEPTABLE.join(', ');
  throw new UsageError([
    {
      message: { en: `--accept has no value "${unknown}"`, zh: `--accept 不支持 "${unknown}"` },
      remedy: { en: `It takes ${known}.`, zh: `可用的值：${known}。` },
    },
  ]);
}

function requireWriter({ writeUsername, etcdUsername }: UndeleteCommandOptions): void {
  if (etcdUsername === undefined || writeUsername !== undefined) return;
  throw new EtcdOpsError('ETCD_AUTH', {
    message: `The user ${etcdUsername} of the backups has read permission only; nothing was written`,
    remedy: 'Name a user that may write these keys with --write-username and --write-password-file.',
  });
}

function questionOf({ steps }: UndeletePlan, { endpoints = ['127.0.0.1:2379'] }: UndeleteCommandOptions): string {
  const reverted = steps.filter(({ action }) => action === 'revert').length;
  const revert = reverted === 0 ? '' : `, ${reverted} of them over what was written since`;
  return `${formatNumberOf(steps.length, 'key')} will be written to ${endpoints.join(', ')}${revert}.`;
}

function nothingThere(revision: number): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: `At revision ${revision} none of these keys existed`,
    remedy: 'Check the spelling, or name another moment with --time or --revision.',
  });
}

function changedMeanwhile(keys: readonly Buffer[]): EtcdOpsError {
  const [first] = keys.map(String);
  const more = keys.length > 1 ? ` and ${keys.length - 1} more` : '';
  return new EtcdOpsError('UNDELETE_INCOMPLETE', {
    message: `${first}${more} was changed by another writer meanwhile, and was left unchanged`,
    remedy: 'Run the same command again: it shows what is different now.',
  });
}
