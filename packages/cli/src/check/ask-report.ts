import type { ServicesReport } from '@etcd-ops/actions/check';
import { judgeApply, judgeNodes, judgeServices } from '@etcd-ops/health';
import { EtcdOpsError, orError } from '@etcd-ops/core';
import { natsAccess, readHostFilesFailures, requestOptions, type NatsOptions, type OpsOptions } from '@etcd-ops/daemon';
import { findAbsentServices } from '../status/absent-services.ts';
import { askServices, reportOf } from '../status/ask-services.ts';

interface ReportOptions extends NatsOptions, OpsOptions {
  clusterName: string;
  stateDir: string;
  /** The state directory in this host's settings. */
  ownStateDir: string;
}

/**
 * Requests a cluster's status from the daemon or fleet over NATS, for `etcd-ops check`. `pins` lists the IDs of the repository's pins, which
 * show whether an alarm about deleted keys has been cleared.
 */
export async function askReport(options: ReportOptions, pins: readonly string[] | undefined): Promise<ServicesReport> {
  const { clusterName: cluster, stateDir, ownStateDir } = options;
  const isFleet = options.nats !== undefined;
  const answer = await orError(
    async () => await askServices({ nats: natsAccess(requestOptions(options)), stateDir, cluster }),
  );
  if (answer instanceof EtcdOpsError) {
    // With USAGE, the services have responded that they do not manage the cluster.
    if (answer.code === 'USAGE') return { problems: [] };
    return { problems: [], absent: await findAbsentServices(answer, { isFleet, stateDir, ownStateDir }) };
  }
  const [status] = answer.status.clusters;
  const failures = [...(await readHostFilesFailures(stateDir)), ...(status?.failures ?? [])];
  return {
    report: status && reportOf({ ...status, failures }, answer, pins),
    problems: [
      ...judgeServices(answer.status.services ?? {}, { isFleet }),
      ...judgeApply(answer.lastApply),
      ...judgeNodes(answer.degradedNodes),
    ],
  };
}
