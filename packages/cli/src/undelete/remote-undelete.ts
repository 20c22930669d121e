import { readPages, undeleteAnswerSchema } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  isEtcdOpsError,
  keyBytes,
  leftOutReason,
  type Kubernetes,
  type MomentFacts,
  type WriteReport,
} from '@etcd-ops/core';
import { connectReader, factsOf, given, keysFields, momentFields, type RemoteReader } from '../moments/remote-reads.ts';
import { confirm } from '../output/confirm.ts';
import { formatNumberOf } from '@etcd-ops/messages';
import { withoutTerminating } from './await-namespaces.ts';
import { emitPlan, emitWritten, type ShownPlan } from './report-undelete.ts';
import { wantsGenerated, type UndeleteCommandOptions } from './undelete-options.ts';

interface RemotePlan extends ShownPlan, WriteReportOf {
  facts: MomentFacts;
  digest: string;
  terminatingNamespaces: readonly string[];
}

type WriteReportOf = Pick<WriteReport, 'written' | 'changedMeanwhile'>;

interface RemoteContext {
  kubernetes: Kubernetes;
  signal: AbortSignal;
}

/** Lets the restorers plan and write, with their credential. Returns the keys that another client changed meanwhile. */
export async function undeleteRemotely(
  options: UndeleteCommandOptions,
  keys: readonly string[],
  { kubernetes, signal }: RemoteContext,
): Promise<readonly Buffer[]> {
  const { output } = options;
  if (output === 'yaml') {
    throw new EtcdOpsError('USAGE', {
      message: 'Restorers do not write manifests',
      remedy: 'Leave --nats away, or see the objects with `etcd-ops get -o yaml`.',
    });
  }
  await using reader = await connectReader(options);
  const asked = { ...reader.cluster, ...selectionFields(options, keys), ...choiceFields(options, keys) };
  const ask = async (more: object): Promise<RemotePlan> =>
    await askForPlan(reader, { ...asked, ...more }, { kubernetes, signal }, options.registryPrefix);
  const plan = await withoutTerminating(() => ask(momentFields(options)), options, signal);
  const context = { moment: plan.facts, kubernetes, output };
  if (options.plan || plan.steps.length === 0) {
    emitPlan(plan, context);
    return [];
  }
  if (output === 'table') emitPlan(plan, context);
  const what = `${formatNumberOf(plan.steps.length, 'key')} will be written to the cluster ${options.clusterName}.`;
  await confirm({ what, yes: options.yes });
  const { revision, timeline } = plan.facts;
  const written = await ask({ revision, timeline, write: plan.digest });
  reader.clearProgress();
  emitWritten(written, written, context);
  return written.changedMeanwhile;
}

function selectionFields(options: UndeleteCommandOptions, keys: readonly string[]): object {
  // `KEY --prefix`, as in etcdctl.
  if (options.prefix === '' && keys.length === 1) return keysFields(options, keys[0]);
  return { ...keysFields(options), ...(keys.length === 0 ? {} : { keys }) };
}

function choiceFields(options: UndeleteCommandOptions, keys: readonly string[]): object {
  const { accept, leasedKeys, leaseUnknownTtl } = options;
  const switches = { overwrite: options.overwrite, generated: wantsGenerated(options, keys), orphans: options.orphans };
  const chosen = Object.entries(switches).filter(([, isOn]) => isOn);
  const leaseUnknownTtlSeconds = Math.max(1, Math.ceil(leaseUnknownTtl / 1_000));
  return { ...Object.fromEntries(chosen), ...given({ accept, leasedKeys, leaseUnknownTtlSeconds }) };
}

async function askForPlan(
  reader: RemoteReader,
  request: object,
  { kubernetes, signal }: RemoteContext,
  registryPrefixes: readonly string[],
): Promise<RemotePlan> {
  const located = (text: string) => {
    const key = keyBytes(text);
    return { key, object: kubernetes.locateIn(key.toString('latin1'), registryPrefixes) };
  };
  const steps: RemotePlan['steps'][number][] = [];
  const leftOut: RemotePlan['leftOut'][number][] = [];
  const changedMeanwhile: Buffer[] = [];
  let about: Omit<RemotePlan, 'steps' | 'leftOut' | 'changedMeanwhile'> | undefined;
  const { onProgress } = reader;
  try {
    for await (const page of readPages(reader.bus, 'undelete', request, {
      answer: undeleteAnswerSchema,
      signal,
      onProgress,
    })) {
      const { moment, plan: digest, present = 0, terminating: terminatingNamespaces = [], written = 0 } = page;
      if (moment !== undefined && digest !== undefined) {
        about = { facts: factsOf(moment), digest, present, terminatingNamespaces, written };
      }
      for (const { key, action, orphaned = false } of page.returns) {
        steps.push({ ...located(key), action, isOrphaned: orphaned });
      }
      for (const { key, reason, detail } of page.leftOut) {
        leftOut.push({ ...located(key), reason: leftOutReason(reason), detail });
      }
      changedMeanwhile.push(...page.changedMeanwhile.map(({ key }) => keyBytes(key)));
    }
  } catch (error) {
    throw isEtcdOpsError(error, 'BUS_UNREACHABLE') ? notServed(error) : error;
  } finally {
    reader.clearProgress();
  }
  if (about === undefined) throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message: 'The answer has no plan' });
  return { ...about, steps, leftOut, changedMeanwhile };
}

function notServed(cause: EtcdOpsError): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: cause.message,
    remedy: 'Restorers write to clusters only with ETCD_OPS_UNDELETE_AUTH_DIR, and only for operators (operator-ops).',
    cause,
  });
}
