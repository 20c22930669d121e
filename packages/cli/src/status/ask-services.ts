import { findFleetProblems, judgeServices, newestProof, type HealthProblem } from '@etcd-ops/health';
import {
  askFleetPage,
  askFleetStatus,
  callApi,
  clusterKey,
  clusterSpecs,
  connectBus,
  statusAnswerSchema,
  type Bus,
  type ClusterSpec,
  type FleetAnswer,
  type StandingFailure,
  type ClusterReport,
  type StatusAnswer,
} from '@etcd-ops/bus';
import { EtcdOpsError, firstFailure } from '@etcd-ops/core';
import { localDaemon, type NatsAccess } from '@etcd-ops/daemon';

export interface ServicesAnswer {
  status: StatusAnswer;
  /** The specs of up to `SPECS_MAX` clusters of this host's daemon. For a fleet the list is empty. */
  specs: ClusterSpec[];
  /** The reports that the console and the notifications judge too, by cluster name. */
  reports: ReadonlyMap<string, ClusterReport>;
  /** The problems of the daemon or fleet as a whole. */
  problems: HealthProblem[];
}

export interface ServicesAddress {
  nats: NatsAccess | undefined;
  stateDir: string;
  /** Requests the status of only this cluster. */
  cluster?: string;
  /** The cluster that the user specified. The status of all clusters is still requested. */
  named?: string;
}

/** The maximum number of clusters whose settings are read in order to query their etcd members. */
const SPECS_MAX = 20;

/** Requests the status of a fleet, or else of the daemon of a state directory. A failure is returned instead of thrown. */
export async function askServices(address: ServicesAddress): Promise<ServicesAnswer | EtcdOpsError> {
  const { nats, stateDir, cluster } = address;
  try {
    await using bus = await connectBus({
      ...(nats ?? (await localDaemon(stateDir))),
      name: 'etcd-ops status',
      // A daemon that restarts has a new port, so reconnecting would only wait for the timeout.
      reconnects: nats !== undefined,
    });
    const statusRequest =
      cluster === undefined ? askFleetStatus(bus) : callApi(bus, 'status', { cluster }, { answer: statusAnswerSchema });
    const rethrow = (error: unknown): never => {
      throw nats === undefined && bus.nc.isClosed() ? stoppedMeanwhile(stateDir) : error;
    };
    const status = await statusRequest.catch(rethrow);
    // The clusters' settings are needed to query their etcd members, and are read only from a local daemon. A fleet is skipped, because its
    // clusters may be unreachable from this machine, and there may be a thousand of them.
    const specs = nats === undefined ? await readSpecs(bus, status) : [];
    const { reports, ...page } = await fetchReports(bus, address, status).catch((error: unknown) => {
      // Without a list of the services, NATS has lost its data or its leader, which is reported as such.
      return status.services === undefined ? { reports: new Map<string, ClusterReport>() } : rethrow(error);
    });
    const problems = [
      ...judgeServices(status.services ?? {}, { isFleet: nats !== undefined }),
      ...findFleetProblems({ ...page, services: undefined }),
    ];
    return { status, specs, reports, problems };
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (error instanceof EtcdOpsError) return error;
    throw error;
  }
}

function stoppedMeanwhile(stateDir: string): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: { en: `The daemon of ${stateDir} closed the connection`, zh: `${stateDir} 的守护进程关闭了连接` },
    facts: { path: stateDir },
  });
}

/** Returns the report on a cluster, together with the failures that only this host knows. */
export function reportOf(
  cluster: string,
  { reports }: ServicesAnswer,
  hostFailures: readonly StandingFailure[],
): ClusterReport | undefined {
  const report = reports.get(cluster);
  const proven = report && newestProof(report);
  return report && { ...report, ...(proven && { proven }), failures: [...hostFailures, ...report.failures] };
}

async function readSpecs(bus: Bus, { clusters }: StatusAnswer): Promise<ClusterSpec[]> {
  const specs = clusterSpecs(bus);
  const entries = await Promise.all(
    clusters.slice(0, SPECS_MAX).map(({ cluster }) => specs.get(clusterKey(cluster)).catch(() => undefined)),
  );
  return entries.flatMap((entry) => entry?.value ?? []);
}

/** Reads the restorer service's reports page by page, until it has all of them, or the report of the one requested cluster. */
async function fetchReports(
  bus: Bus,
  { cluster, named = cluster }: ServicesAddress,
  { clusters }: StatusAnswer,
): Promise<Pick<ServicesAnswer, 'reports'> & FleetAnswer> {
  const reports = new Map<string, ClusterReport>();
  let page: FleetAnswer | undefined;
  // `confirm` makes the restorer read the named cluster's repository again, or with `true` those with the oldest cache entries.
  const confirm = clusters.find((one) => one.cluster === named)?.cluster ?? true;
  do {
    page = await askFleetPage(bus, { after: page?.next, confirm });
    for (const report of page.clusters) reports.set(report.cluster, report);
    if (cluster !== undefined && reports.has(cluster)) break;
  } while (page.next !== undefined);
  return { ...page, reports };
}
