import { isDeepStrictEqual } from 'node:util';
import { clusterSpecSchema, readTolerantly, type ClusterSpec } from '@etcd-ops/bus';
import {
  clusterPrefix,
  clusterRecordKey,
  decodeClusterName,
  decodeClusterRecord,
  describeError,
  isArchived,
  isDamagedRecord,
  isEtcdOpsError,
  listFolders,
  parseObjectKey,
  type EtcdOpsError,
  type ObjectStore,
} from '@etcd-ops/core';
import { z } from 'zod';

const RECORD_BYTES_MAX = 1024 * 1024;

/** The cluster's configuration as recorded in its repository. */
export interface StoredConfiguration {
  cluster: string;
  spec?: ClusterSpec;
  /** Time when the spec was written. */
  specAt?: string;
  /** The fields that a newer version of etcd-ops wrote. They are omitted from `spec`. */
  unknown?: string[];
  /** Why `spec` is absent. */
  problem?: string;
  /** Set if the store denies access to the folder. Such a folder may belong to another team. */
  denial?: EtcdOpsError;
}

/** Reads the saved configuration of every cluster that has backups in a store. */
export async function readStoredSpecs(store: ObjectStore): Promise<StoredConfiguration[]> {
  const found: StoredConfiguration[] = [];
  for (const folder of await listFolders(store, '')) {
    const cluster = decodeClusterName(folder);
    if (cluster === undefined) continue;
    const read = await readStoredSpec(store, cluster).catch((error: unknown) => {
      if (!isEtcdOpsError(error, 'STORE_DENIED')) {
        throw error;
      }
      return {
        cluster,
        problem: 'these credentials are not allowed to read the folder of this cluster',
        denial: error,
      };
    });
    if (read !== undefined) found.push(read);
  }
  return found.toSorted((left, right) => (left.cluster < right.cluster ? -1 : 1));
}

/** Reads the configuration from one repository. Returns undefined if the folder has neither a cluster record nor a full snapshot. */
export async function readStoredSpec(store: ObjectStore, cluster: string): Promise<StoredConfiguration | undefined> {
  try {
    const record = decodeClusterRecord(await store.get(clusterRecordKey(cluster), { bytesMax: RECORD_BYTES_MAX }));
    if (record.spec === undefined) return { cluster, problem: 'its record cluster.json holds no configuration' };
    const { value: spec, unknown } = readTolerantly(clusterSpecSchema, record.spec, 'its configuration');
    if (spec.name !== cluster) return { cluster, problem: `its record cluster.json belongs to ${spec.name}` };
    return {
      cluster,
      spec,
      ...(record.specAt === undefined ? {} : { specAt: record.specAt }),
      ...(unknown.length === 0 ? {} : { unknown: unknown.map(({ path }) => path.map(String).join('.')) }),
    };
  } catch (error) {
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND')) {
      return (await hasFull(store, cluster)) ? { cluster, problem: 'its record cluster.json is missing' } : undefined;
    }
    if (isEtcdOpsError(error, 'BUS_MESSAGE_INVALID') || isEtcdOpsError(error, 'BUS_VERSION_UNKNOWN')) {
      return { cluster, problem: `this version of etcd-ops cannot read its configuration: ${reasonOf(error)}` };
    }
    if (isArchived(error) || isDamagedRecord(error)) {
      return { cluster, problem: describeError(error) };
    }
    throw error;
  }
}

/**
 * Returns whether the repository has a full snapshot. The folder may belong to another program and be huge, so it is not listed as a whole.
 * Only the keys that begin with `t0`, as the folders of timelines do, are listed.
 */
async function hasFull(store: ObjectStore, cluster: string): Promise<boolean> {
  const prefix = clusterPrefix(cluster);
  for await (const { key } of store.list(prefix, { after: `${prefix}t0` })) {
    if (!key.startsWith(`${prefix}t0`)) break;
    if (parseObjectKey(key)?.kind === 'manifest') return true;
  }
  return false;
}

function reasonOf({ message, cause }: EtcdOpsError): string {
  if (!(cause instanceof z.ZodError)) return message;
  return cause.issues.map((issue) => `${issue.path.map(String).join('.')}: ${issue.message}`).join('; ');
}

/** Returns whether two store specs name the same provider, bucket and prefix. Endpoints and credentials may differ. */
export function isSameLocation(left: ClusterSpec['store'], right: ClusterSpec['store']): boolean {
  return isDeepStrictEqual(storeIdentity(left), storeIdentity(right));
}

function storeIdentity(store: ClusterSpec['store']): unknown {
  const { provider, bucket } = store;
  return provider === 'Local' ? { provider, bucket } : { provider, bucket, prefix: store.prefix?.replace(/\/$/, '') };
}
