import type { FleetLine } from '@etcd-ops/bus';
import { EtcdOpsError, orError } from '@etcd-ops/core';
import { natsAccess, type NatsOptions } from '@etcd-ops/daemon';
import { askServices, reportOf } from '../status/ask-services.ts';

interface ReportOptions extends NatsOptions {
  clusterName: string;
  stateDir: string;
}

/** `check` needs no daemon, so it does not wait long for one. */
const TIMEOUT_MS = 3_000;

/** Returns what the daemon or fleet reports of a cluster, or undefined if it does not answer. */
export async function askReport(
  options: ReportOptions,
  pins: readonly string[] | undefined,
): Promise<FleetLine | undefined> {
  const { clusterName: cluster, stateDir } = options;
  const answer = await orError(
    async () => await askServices({ nats: natsAccess(options), stateDir, cluster, timeoutMs: TIMEOUT_MS }),
  );
  if (answer instanceof EtcdOpsError) return undefined;
  const [status] = answer.status.clusters;
  return status && reportOf(status, answer, pins);
}
