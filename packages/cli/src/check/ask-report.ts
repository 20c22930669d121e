import type { ServicesReport } from '@etcd-ops/actions/check';
import { judgeApply, judgeNodes, judgeServices } from '@etcd-ops/health';
import { readConnectionFile } from '@etcd-ops/bus';
import { EtcdOpsError, orError } from '@etcd-ops/core';
import { natsAccess, readHostFilesFailures, requestOptions, type NatsOptions, type OpsOptions } from '@etcd-ops/daemon';
import { askServices, reportOf } from '../status/ask-services.ts';

interface ReportOptions extends NatsOptions, OpsOptions {
  clusterName: string;
  stateDir: string;
}

/**
 * Requests a cluster's status from the daemon or fleet over NATS, for `etcd-ops check`. Returns undefined if no daemon or fleet manages the
 * cluster. If a daemon or fleet should be running but does not respond, a problem is reported. `pins` lists the IDs of the repository's
 * pins, which protect backups from deletion. The list is used to tell whether an alarm about deleted keys has been cleared.
 */
export async function askReport(
  options: ReportOptions,
  pins: readonly string[] | undefined,
): Promise<ServicesReport | undefined> {
  const { clusterName: cluster, stateDir } = options;
  const isFleet = options.nats !== undefined;
  const answer = await orError(
    async () => await askServices({ nats: natsAccess(requestOptions(options)), stateDir, cluster }),
  );
  if (answer instanceof EtcdOpsError) {
    const isExpected = isFleet || (await readConnectionFile(stateDir)) !== undefined;
    return isExpected && answer.code !== 'USAGE' ? { problems: judgeServices(undefined, { isFleet }) } : undefined;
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
