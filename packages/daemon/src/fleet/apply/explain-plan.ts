import { clusterOfStream, type ClusterSpec } from '@etcd-ops/bus';
import { describeStoreSpec } from '@etcd-ops/core';
import { formatBytes, numberOf, type LocalizedText } from '@etcd-ops/texts';
import { sharedEndpoints } from '../cluster-warnings.ts';
import { explainDeletion } from '../explain-deletion.ts';
import { compareSpecs, type FieldChange } from './compare-specs.ts';
import { explainChange, explainLeftBehind, type SpecChange } from './field-consequences.ts';
import { growthOf, type ClusterStep, type FleetPlan, type StreamStep } from './plan-fleet.ts';

/** The maximum number of clusters whose stores and members are queried concurrently. */
const READS_MAX = 16;

/** One paragraph of the plan that `apply` prints: a cluster, or a group of NATS streams that get the same change. */
export interface PlanEntry {
  kind: 'cluster' | 'streams';
  names: string[];
  action: Exclude<ClusterStep['action'], 'none'>;
  fields: FieldChange[];
  consequences: LocalizedText[];
}

/** Lists each change of a plan together with its consequences. */
export async function explainPlan(plan: FleetPlan, stores: SpecChange['stores']): Promise<PlanEntry[]> {
  const entries = explainStreams(plan);
  const notInFile = plan.clusters.filter(({ after }) => after === undefined);
  const explain = async (step: ClusterStep): Promise<PlanEntry[]> => {
    const { name, action, before, after } = step;
    // Do not list a cluster that `cluster add` or the Kubernetes operator registered. It is normal that the fleet file does not have it.
    if (action === 'none' || (action === 'keep' && before?.spec?.managedBy === 'operator')) return [];
    const fields = before?.spec !== undefined && after !== undefined ? compareSpecs(before.spec, after) : [];
    // A change replaces the whole stored spec, so its fields from a newer etcd-ops version are shown as removed.
    const droppedFields = after === undefined ? [] : (before?.unknown ?? []);
    for (const { path, value } of droppedFields) {
      fields.push({ path: path.map(String), before: value });
    }
    const consequences = [
      ...(await explainCluster(step, stores)),
      ...(after === undefined ? [] : explainProbableRename(after, notInFile)),
    ];
    return [{ kind: 'cluster', names: [name], action, fields, consequences }];
  };
  for (let first = 0; first < plan.clusters.length; first += READS_MAX) {
    entries.push(...(await Promise.all(plan.clusters.slice(first, first + READS_MAX).map(explain))).flat());
  }
  return entries;
}

async function explainCluster(
  { action, before: listed, after }: ClusterStep,
  stores: SpecChange['stores'],
): Promise<LocalizedText[]> {
  const before = listed?.spec;
  if (before === undefined) {
    // Without an old spec, the cluster is either registered with an unreadable spec, or new.
    if (after === undefined || listed !== undefined) {
      return [{ en: 'The registered configuration of this cluster cannot be read.', zh: '无法读取其已登记的配置。' }];
    }
    const location = describeStoreSpec(after.store);
    return [{ en: `The backups go to ${location}.`, zh: `其备份写入 ${location}。` }];
  }
  if (after !== undefined) return await explainChange({ before, after, stores });
  // From here on, the cluster is registered but is missing from the file.
  if (action === 'keep') {
    const location = describeStoreSpec(before.store);
    return [
      {
        en: `This cluster is still backed up to ${location}. Add --prune to stop backing it up.`,
        zh: `它仍会备份到 ${location}。加 --prune 可停止。`,
      },
    ];
  }
  const texts = [{ en: 'This cluster is no longer backed up.', zh: '不再备份该集群。' }];
  if (before.managedBy === 'operator') {
    texts.push({
      en: 'This cluster was registered by `cluster add` or `fleet rebuild`, not by a file.',
      zh: '它由 `cluster add` 或 `fleet rebuild` 登记，并非来自文件。',
    });
  }
  // The primary store comes first, and then each destination.
  for (const { store } of [before, ...(before.destinations ?? [])]) {
    texts.push(...(await explainLeftBehind({ ...before, store }, stores)));
  }
  return [...texts, explainDeletion(before)];
}

/** Warns of a probable rename: a cluster in the file has the endpoints of a registered cluster that is missing from the file. */
function explainProbableRename(spec: ClusterSpec, notInFile: readonly ClusterStep[]): LocalizedText[] {
  return notInFile.flatMap(({ name, action, before }) => {
    if (before?.spec === undefined || sharedEndpoints(spec, [before.spec]).length === 0) return [];
    const twice =
      action === 'keep'
        ? { en: ', so this etcd is backed up twice', zh: '，因此该 etcd 会被备份两次' }
        : { en: '', zh: '' };
    return {
      en: `This cluster shares endpoints with ${name}${twice.en}. Backups are not moved when a cluster is renamed: the existing backups stay under ${name}.`,
      zh: `它与 ${name} 有相同的 endpoint${twice.zh}。备份不会随名称迁移：此前的备份仍在 ${name} 名下。`,
    };
  });
}

function explainStreams({ streams, clusters, reduced, replicas }: FleetPlan): PlanEntry[] {
  const entries: PlanEntry[] = [];
  const add = (
    action: PlanEntry['action'],
    steps: readonly StreamStep[],
    fields: FieldChange[],
    consequences: LocalizedText[],
  ): void => {
    const names = steps.map(({ account, name }) => (account === 'ops' ? `OPS/${name}` : name));
    entries.push({ kind: 'streams', names, action, fields, consequences });
  };
  const created = streams.filter(({ before }) => before === undefined);
  if (created.length > 0) {
    const size = formatBytes(created.reduce((sum, step) => sum + growthOf(step), 0));
    const texts = [
      {
        en: `NATS reserves ${size} on ${replicas === 1 ? 'one server' : `each of ${replicas} nodes`}.`,
        zh: `NATS 在 ${replicas} 个节点上各预留 ${size}。`,
      },
    ];
    if (reduced !== undefined) {
      const [count, value] = [numberOf(reduced.clusters.length, 'cluster'), `${reduced.bytesMax / 2 ** 20}MiB`];
      texts.push({
        en: `NATS has too little storage for the default queue size of 1GiB per cluster, so eventBytesMax is ${value} for ${count.en}.`,
        zh: `NATS 的存储空间不足以使用默认的 1GiB，因此 ${count.zh}的 eventBytesMax 为 ${value}。`,
      });
    }
    add('add', created, [], texts);
  }
  const scaled = streams.filter(({ before, after }) => before !== undefined && before.replicas !== after.replicas);
  for (const [before, steps] of Map.groupBy(scaled, (step) => step.before!.replicas)) {
    add('change', steps, [{ path: ['replicas'], before, after: replicas }], [explainReplicas(replicas)]);
  }
  // A changed `eventBytesMax` is already shown under its cluster. Any other stream with a wrong size was resized outside etcd-ops.
  const resizedByUser = new Set(
    clusters
      .filter(({ before, after }) => before?.spec?.eventBytesMax !== after?.eventBytesMax)
      .map(({ name }) => name),
  );
  for (const step of streams) {
    const { name, before, after } = step;
    if (before === undefined || before.bytesMax === after.bytesMax || resizedByUser.has(clusterOfStream(name) ?? '')) {
      continue;
    }
    add(
      'change',
      [step],
      [{ path: ['bytesMax'], before: before.bytesMax, after: after.bytesMax }],
      [{ en: 'The size limit of the NATS stream is reset to its configured value.', zh: '该流恢复为配置的大小。' }],
    );
  }
  return entries;
}

function explainReplicas(replicas: number): LocalizedText {
  const toleratedLosses = Math.floor((replicas - 1) / 2);
  return toleratedLosses === 0
    ? {
        en: 'After this change, the loss of ONE NATS node can stop the backups.',
        zh: '此后只要一个 NATS 节点故障，备份就可能停止。',
      }
    : {
        en: `Once the replicas are in sync, backups continue after the loss of ${toleratedLosses} of the ${replicas} NATS nodes.`,
        zh: `副本同步完成后，${replicas} 个节点中有 ${toleratedLosses} 个故障，备份仍可继续。`,
      };
}
