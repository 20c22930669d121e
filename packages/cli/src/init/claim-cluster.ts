import { existsSync } from 'node:fs';
import { chown, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  clusterRecordKey,
  decodeClusterRecord,
  encodeClusterRecord,
  EtcdOpsError,
  makeDirectories,
  readClusterRecord,
  systemClock,
} from '@etcd-ops/core';
import { parseRecordedSpec } from '@etcd-ops/service-kit';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import type { InitContext } from './init-context.ts';
import type { InitPlan } from './plan-init.ts';
import { parseSettings } from './settings-draft.ts';
import { withSharedSecrets } from './shared-secrets.ts';

/**
 * How long to wait between writing the cluster's record to the bucket and reading it back, so that a competing host's write can finish. The
 * wait applies only to stores that do not support conditional writes.
 */
const SETTLE_MS = 3_000;

type RecordPlan = Pick<InitPlan, 'store' | 'storeSpec' | 'name'> & {
  service?: { uid: number; gid: number } | undefined;
};

/** Another host created the cluster's record in the bucket after this run of `init` had planned to create it. */
export class ClaimLost extends EtcdOpsError {
  constructor(cluster: string) {
    super('REPOSITORY_IN_USE', {
      message: { en: `Another host has just set up ${cluster} in this bucket`, zh: `另一台主机刚刚设置了 ${cluster}` },
      remedy: { en: 'Run init again to add this host to that setup.', zh: '请再次运行 init 以加入。' },
    });
  }
}

/**
 * Claims a new cluster for this run of `init`, by creating its record in the bucket with the recipients and shared secrets. If several
 * hosts run `init` at once, only one succeeds, so that all hosts end up with the same keys.
 * @throws ClaimLost, after deleting this run's unused recovery key; EtcdOpsError of the store.
 */
export async function claimCluster(plan: InitPlan, context: InitContext): Promise<void> {
  const { signal } = context;
  const { store, name: cluster, draft, etcd, recoveryKey } = plan;
  const createdAt = new Date().toISOString();
  const spec = clusterFromOptions(parseSettings(draft.values));
  const facts = { cluster, clusterId: etcd!.clusterId.toString(16), createdAt, spec, specAt: createdAt };
  const body = encodeClusterRecord(await withSharedSecrets({ version: 1, kind: 'cluster', ...facts }, context));
  const outcome = await createRecord(plan, body, signal);
  if (store.capabilities.conditionalPut && outcome === 'created') return;
  if (!store.capabilities.conditionalPut) await systemClock.sleep(SETTLE_MS, signal);
  // Read the record back to learn which host created it. A conflict error is not conclusive, because a retried write can conflict with its
  // own first attempt.
  const winner = await readClusterRecord(store, cluster, { signal });
  if (isDeepStrictEqual(winner, decodeClusterRecord(body))) return;
  // If the hosts share a directory, the winning host may have adopted this host's recovery key file. That file must then be kept.
  const winnersRecipients = parseRecordedSpec(winner?.spec)?.encryption?.recipients ?? [];
  const isUsed = spec.encryption?.recipients?.some((one) => winnersRecipients.includes(one)) === true;
  if (recoveryKey?.text !== undefined && !isUsed) await rm(recoveryKey.path, { force: true });
  throw new ClaimLost(cluster);
}

/** Creates the cluster's record if there is none. In a local store, all files that root creates must belong to the user of the service. */
export async function createRecord(
  { store, storeSpec, name, service }: RecordPlan,
  body: Buffer,
  signal: AbortSignal,
): Promise<string> {
  const key = clusterRecordKey(name);
  if (service === undefined || storeSpec.provider !== 'Local') {
    return await store.put(key, body, { ifAbsent: true, signal });
  }
  const { bucket } = storeSpec;
  const path = join(bucket, key);
  const newPaths = [bucket, dirname(path), path].filter((one) => !existsSync(one));
  await makeDirectories(dirname(bucket), 0o755);
  const outcome = await store.put(key, body, { ifAbsent: true, signal });
  // A network share may not support chown. The first backup shows whether the service can write.
  for (const one of newPaths) await chown(one, service.uid, service.gid).catch(() => undefined);
  return outcome;
}
