import { newestProof, reportFromStatus } from '@etcd-ops/health';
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
  type ClusterReport,
  type StatusAnswer,
} from '@etcd-ops/bus';
import { EtcdOpsError, firstFailure } from '@etcd-ops/core';
import { localDaemon, type NatsAccess } from '@etcd-ops/daemon';

export interface ServicesAnswer {
  status: StatusAnswer;
  /** The specs of up to `SPECS_MAX` clusters of this host's daemon. For a fleet the list is empty. */
  specs: ClusterSpec[];
  /** The restorer services' reports on the stores, by cluster name. Undefined if no restorer responded. */
  lines?: Map<string, ClusterReport> | undefined;
  degradedNodes?: FleetAnswer['degradedNodes'];
  lastApply?: FleetAnswer['lastApply'];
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
    const status = await statusRequest.catch((error: unknown) => {
      throw nats === undefined && bus.nc.isClosed() ? stoppedMeanwhile(stateDir) : error;
    });
    // The clusters' settings are needed to query their etcd members, and are read only from a local daemon. A fleet is skipped, because its
    // clusters may be unreachable from this machine, and there may be a thousand of them.
    const specs = nats === undefined ? await readSpecs(bus, status) : [];
    // The restorer's reports are optional, so a failure to get them is ignored.
    return { status, specs, ...(await fetchReports(bus, address, status).catch(() => undefined)) };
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

/**
 * Merges the status of one cluster with the restorer service's report on its backups. A mass deletion of keys raises an alarm, and the
 * backup from before the deletion is then pinned. The alarm is cleared when that pin is removed, which can be seen only in the repository.
 * @param pins The ids of the pins, if the repository was read. Otherwise the open alarms are taken from the restorer service's report.
 */
export function reportOf(
  cluster: StatusAnswer['clusters'][number],
  { lines }: ServicesAnswer,
  pins: readonly string[] | undefined,
): ClusterReport {
  const { deletions, ...report } = reportFromStatus(cluster, { pins, nowMs: Date.now() });
  const restorerReport = lines?.get(cluster.cluster);
  const { repository, store, storeOutage, destinations, mistakenFolders, undelivered, lease, registeredAt } =
    restorerReport ?? {};
  const openAlarms = pins === undefined && restorerReport !== undefined ? restorerReport.deletions : deletions;
  const proven = repository && newestProof({ ...report, repository });
  return {
    ...report,
    ...(proven && { proven }),
    ...(openAlarms && { deletions: openAlarms }),
    ...(repository && { repository }),
    ...(lease && { lease }),
    ...(registeredAt && { registeredAt }),
    ...(store && { store }),
    ...(undelivered && { undelivered }),
    ...(restorerReport?.hasNoReceiver && { hasNoReceiver: true }),
    ...(storeOutage && { storeOutage }),
    ...(destinations && { destinations }),
    ...(mistakenFolders && { mistakenFolders }),
  };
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
): Promise<Pick<ServicesAnswer, 'lines' | 'degradedNodes' | 'lastApply'>> {
  const lines = new Map<string, ClusterReport>();
  let page: FleetAnswer | undefined;
  // `confirm` makes the restorer read the named cluster's repository again, or with `true` those with the oldest cache entries.
  const confirm = clusters.find((one) => one.cluster === named)?.cluster ?? true;
  do {
    page = await askFleetPage(bus, { after: page?.next, confirm });
    for (const restorerReport of page.clusters) lines.set(restorerReport.cluster, restorerReport);
    if (cluster !== undefined && lines.has(cluster)) break;
  } while (page.next !== undefined);
  return { lines, degradedNodes: page.degradedNodes, lastApply: page.lastApply };
}
