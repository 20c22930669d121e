import type { ServicesReport } from '@etcd-ops/actions/check';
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

/** Requests a cluster's report from the daemon or fleet over NATS, for `etcd-ops check`. */
export async function askReport(options: ReportOptions): Promise<ServicesReport> {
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
  return { report: reportOf(cluster, answer, await readHostFilesFailures(stateDir)), problems: answer.problems };
}
