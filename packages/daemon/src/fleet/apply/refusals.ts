import { adviseHigherLimit } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import { OVER_RESERVED, type FleetPlan } from './plan-fleet.ts';

const MIB = 1024 * 1024;

/** NATS does not have the capacity that a plan needs. Retrying does not help. */
export class NatsCapacityError extends EtcdOpsError {
  constructor({ en, zh }: LocalizedText, remedy: LocalizedText) {
    super('BUS_FAILED', { message: { en: `${en}; no cluster was changed`, zh: `${zh}；未更改任何集群` }, remedy });
  }
}

/** Throws NatsCapacityError if the streams need more storage than JetStream can reserve. The remedy suggests only sizes that fit. */
export function requireNatsCapacity({ shortage, neededBytes, clusters }: FleetPlan): void {
  if (shortage === undefined) return;
  const { unreservedBytes, limitBytes, fittingBytes } = shortage;
  const raise = adviseHigherLimit(limitBytes);
  if (unreservedBytes === OVER_RESERVED) {
    throw new NatsCapacityError(
      {
        en: 'The streams in NATS have reserved more than its storage limit, so NATS refuses to create or resize any stream',
        zh: 'NATS 中各个流预留的空间已超过其存储上限，因此 NATS 拒绝创建任何流或调整其大小',
      },
      raise,
    );
  }
  const [needed, unreserved] = [formatBytes(neededBytes), formatBytes(unreservedBytes)];
  const count = clusters.filter(({ after }) => after !== undefined).length;
  const value = `\`eventBytesMax: ${fittingBytes / MIB}MiB\``;
  throw new NatsCapacityError(
    {
      en: `NATS needs to reserve ${needed} more storage, but only ${unreserved} is available`,
      zh: `NATS 还需预留 ${needed}，但只剩 ${unreserved}`,
    },
    fittingBytes === 0
      ? raise
      : {
          en: `Set ${value} or less for ${count === 1 ? 'this cluster' : `all ${count} clusters`} in the YAML file (for \`cluster add\`, use --file), or give NATS more storage. ${raise.en}`,
          zh: `请在 YAML 文件（\`cluster add\` 的 --file）中为这 ${count} 个集群设置 ${value} 或更小的值，或为 NATS 增加存储空间。${raise.zh}`,
        },
  );
}

/** Throws NatsCapacityError if a stream holds more data than its new size limit allows, because it would then drop changes. */
export function requireNoLoss({ overfull }: Pick<FleetPlan, 'overfull'>): void {
  if (overfull.length === 0) return;
  const usage = overfull.map(({ cluster, bytes }) => `${cluster} (${formatBytes(bytes)})`).join(', ');
  const value = `${Math.ceil(Math.max(...overfull.map(({ bytes }) => bytes)) / MIB)}MiB`;
  throw new NatsCapacityError(
    {
      en: `The new eventBytesMax would drop changes in NATS that are not yet uploaded: ${usage}`,
      zh: `新的 eventBytesMax 会丢弃 NATS 中待上传的变更：${usage}`,
    },
    {
      en: `Wait until these changes are uploaded, or set eventBytesMax to at least ${value}.`,
      zh: `请等待这些变更上传完成，或把 eventBytesMax 设为至少 ${value}。`,
    },
  );
}

export function impossibleReplicas(replicas: number, replicasMax: number): NatsCapacityError {
  return new NatsCapacityError(
    {
      en: `${replicasMax === 1 ? 'A single NATS server keeps one replica' : `NATS keeps 1 to ${replicasMax} replicas`} of a stream, not ${replicas}`,
      zh: `${replicasMax === 1 ? '单台 NATS 的每个流只有 1' : `NATS 的每个流可有 1 至 ${replicasMax}`} 个副本，不能是 ${replicas} 个`,
    },
    {
      en: 'Omit --replicas. docs/operations/apply.md explains how to go from one NATS server to three.',
      zh: '请去掉 --replicas。从一台 NATS 扩展到三台的步骤见 docs/zh/operations/apply.md。',
    },
  );
}
