import {
  BUS_READS,
  clusterKey,
  clusterSpecs,
  type Bus,
  type ClusterSpec,
  type Stored,
  type UnknownField,
} from '@etcd-ops/bus';
import { decodeClusterName, EtcdOpsError, fetchAll, isEtcdOpsError, nearestName } from '@etcd-ops/core';

export interface StoredSpec {
  name: string;
  /** The NATS KV revision of the cluster's configuration. Users pass it to `--revision` to detect concurrent edits. */
  revision: number;
  spec: ClusterSpec;
  /** Fields that this version does not know. */
  unknown?: readonly UnknownField[];
}

/** A registered cluster. If this version cannot read a spec that another version wrote, only the cluster's name is known. */
export type ListedSpec = Pick<StoredSpec, 'name'> & Partial<StoredSpec> & { problem?: string };

/** Returns all registered clusters, sorted by name. */
export async function readSpecs(bus: Bus): Promise<ListedSpec[]> {
  const documents = clusterSpecs(bus);
  const read = async (key: string): Promise<ListedSpec[]> => {
    try {
      const stored = await documents.get(key);
      return stored === undefined ? [] : [toStoredSpec(stored)];
    } catch (error) {
      if (!isEtcdOpsError(error, 'BUS_MESSAGE_INVALID') && !isEtcdOpsError(error, 'BUS_VERSION_UNKNOWN')) throw error;
      return [{ name: decodeClusterName(key) ?? key, problem: error.message }];
    }
  };
  const found = (await fetchAll(await documents.keys(), read, BUS_READS)).flat();
  return found.toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

/** Reads one cluster's spec from NATS. Throws CONFIG_INVALID if there is none, and BUS_MESSAGE_INVALID if it cannot be read. */
export async function readFleetSpec(bus: Bus, name: string): Promise<StoredSpec> {
  const stored = await clusterSpecs(bus).get(clusterKey(name));
  if (stored !== undefined) return toStoredSpec(stored);
  const names = (await readSpecs(bus)).map((one) => one.name);
  const nearest = nearestName(name, names);
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: { en: `There is no cluster ${name}`, zh: `没有名为 ${name} 的集群` },
    cause: new Error(
      names.length === 0 ? 'No cluster is registered.' : `${names.length} other clusters are registered.`,
    ),
    remedy:
      nearest === undefined
        ? { en: 'List the clusters with `etcd-ops cluster list`.', zh: '请用 `etcd-ops cluster list` 列出所有集群。' }
        : {
            en: `Did you mean --cluster-name ${nearest}? \`etcd-ops cluster list\` shows all clusters.`,
            zh: `是否想写 --cluster-name ${nearest}？\`etcd-ops cluster list\` 可列出所有集群。`,
          },
  });
}

function toStoredSpec({ value, revision, unknown }: Stored<ClusterSpec>): StoredSpec {
  return { name: value.name, revision, spec: value, ...(unknown.length === 0 ? {} : { unknown }) };
}
