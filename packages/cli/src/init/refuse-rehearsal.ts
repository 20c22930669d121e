import {
  EtcdOpsError,
  isLiveWriter,
  listWriters,
  placeOfPids,
  pollUntil,
  readWriters,
  renewalDueMs,
  type ObjectStore,
  type WriterRecord,
} from '@etcd-ops/core';
import { isLoopback } from '@etcd-ops/actions/health';
import { compareStoredEnd, isPossibleOrigin } from '@etcd-ops/daemon';
import { clusterFromOptions } from '../daemon/cluster-from-options.ts';
import { tell } from '../output/say.ts';
import type { InitContext } from './init-context.ts';

const POLL_MS = 2_000;
/** A busy host renews its record late, and must not be taken for a lost one. */
const LATE_RENEWAL = 1.5;

/**
 * Tells a rehearsal from a recovery: in a rehearsal, the daemon of the original etcd goes on reporting answers from it.
 * @throws EtcdOpsError ETCD_WRONG_CLUSTER, before this host has called a receiver or written anything.
 */
export async function refuseRehearsal(
  { draft, given, signal }: InitContext,
  store: ObjectStore,
  { name, clusterId }: { name: string; clusterId: bigint },
): Promise<void> {
  const writers = await readWriters(store, name, await listWriters(store, name, { signal }), { signal });
  const hasOtherEtcd = async (record: WriterRecord): Promise<boolean> => {
    const spec = clusterFromOptions({ ...(await draft.options()), clusterName: name });
    const isElsewhere = isPossibleOrigin(record) && spec.endpoints.every(isLoopback) && !isOnThisMachine(record);
    if (isElsewhere || record.clusterId !== clusterId.toString(16)) return true;
    const end = await compareStoredEnd(store, spec, { signal }).catch(() => undefined);
    return end?.rows === 'other' && record.timeline === end.timeline;
  };
  for (const entry of writers.filter((one) => one.record.state === 'writes' && isLiveWriter(one, Date.now()))) {
    const { record } = entry;
    if (!(await hasOtherEtcd(record))) continue;
    if (given.output !== 'json') {
      tell({
        en: `Waiting to see whether the cluster of ${record.host} still runs ...`,
        zh: `正在确认 ${record.host} 的集群是否仍在运行……`,
      });
    }
    const ageMs = Math.max(0, Date.now() - entry.modifiedAtMs);
    const renewed = await pollUntil(
      async () =>
        (await readWriters(store, name, [entry], { signal })).find(
          (one) => one.record.seenAt !== record.seenAt && Date.parse(one.record.seenAt) !== 0,
        ),
      { everyMs: POLL_MS, timeoutMs: renewalDueMs({ record, modifiedAtMs: 0 }) * LATE_RENEWAL - ageMs, signal },
    );
    // A daemon that has survived the recovery reports the new etcd by now.
    if (renewed?.record.state === 'writes' && (await hasOtherEtcd(renewed.record))) throw stillRuns(name, record.host);
  }
}

/** Containers with different names may share their loopback. Their places begin with the same id of the boot. */
function isOnThisMachine({ process }: WriterRecord): boolean {
  return process?.place.split(' ')[0] === placeOfPids().split(' ')[0];
}

function stillRuns(name: string, host: string): EtcdOpsError {
  return new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `The cluster ${name} still runs and is backed up by ${host}, so this etcd is a copy`,
      zh: `集群 ${name} 仍在运行，并由 ${host} 备份，因此这个 etcd 是副本`,
    },
    remedy: {
      en: `A rehearsal ends here, or goes on with a --cluster-name of its own. If this etcd replaces that cluster, first stop the daemon on ${host}.`,
      zh: `演练可到此结束，或用 --cluster-name 另起名称后继续。若这个 etcd 要取代该集群，请先停止 ${host} 上的守护进程。`,
    },
  });
}
