import { newestProof, reportFromStatus } from '@etcd-ops/actions/health';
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
import { EtcdOpsError } from '@etcd-ops/core';
import { localDaemon, type NatsAccess } from '@etcd-ops/daemon';

export interface ServicesAnswer {
  status: StatusAnswer;
  /** The settings of the first clusters of a daemon on this host. */
  specs: ClusterSpec[];
  /** The lines of the console by cluster, which add what the restorers have read in the stores. It is absent when they gave none. */
  lines?: Map<string, ClusterReport> | undefined;
}

export interface ServicesPlace {
  nats: NatsAccess | undefined;
  stateDir: string;
  /** Asks for this cluster alone. */
  cluster?: string;
  /** The cluster that matters most, where all are asked for. */
  named?: string;
}

/** The maximum number of clusters whose settings are read, in order to ask their members. */
const SPECS_MAX = 20;

/** Asks the fleet of a NATS, or else the daemon of a state directory. Returns the failure if it does not answer. */
export async function askServices(place: ServicesPlace): Promise<ServicesAnswer | EtcdOpsError> {
  const { nats, stateDir, cluster } = place;
  try {
    await using bus = await connectBus({
      ...(nats ?? (await localDaemon(stateDir))),
      name: 'etcd-ops status',
    });
    const status = await (cluster === undefined
      ? askFleetStatus(bus)
      : callApi(bus, 'status', { cluster }, { answer: statusAnswerSchema }));
    // The clusters of a fleet may be unreachable from here, and there may be a thousand of them.
    const specs = nats === undefined ? await readSpecs(bus, status) : [];
    return { status, specs, lines: await readLines(bus, place, status).catch(() => undefined) };
  } catch (error) {
    if (error instanceof EtcdOpsError) return error;
    throw error;
  }
}

/**
 * Returns the report of one cluster of an answer. Releasing its pin ends an alarm, which only the repository shows.
 * @param pins The ids of the pins, if the repository was read. Otherwise the restorers, which read it, say which alarms are open.
 */
export function reportOf(
  cluster: StatusAnswer['clusters'][number],
  { lines }: ServicesAnswer,
  pins: readonly string[] | undefined,
): ClusterReport {
  const { deletions, ...report } = reportFromStatus(cluster, { pins, nowMs: Date.now() });
  const line = lines?.get(cluster.cluster);
  const { repository, store, storeOutage, destinations, mistakenFolders, undelivered } = line ?? {};
  const open = pins === undefined && line !== undefined ? line.deletions : deletions;
  const proven = repository && newestProof({ ...report, repository });
  return {
    ...report,
    ...(proven && { proven }),
    ...(open && { deletions: open }),
    ...(repository && { repository }),
    ...(store && { store }),
    ...(undelivered && { undelivered }),
    ...(storeOutage && { storeOutage }),
    ...(destinations && { destinations }),
    ...(mistakenFolders && { mistakenFolders }),
  };
}

async function readSpecs(bus: Bus, { clusters }: StatusAnswer): Promise<ClusterSpec[]> {
  const specs = clusterSpecs(bus);
  const found = await Promise.all(
    clusters.slice(0, SPECS_MAX).map(({ cluster }) => specs.get(clusterKey(cluster)).catch(() => undefined)),
  );
  return found.flatMap((entry) => entry?.value ?? []);
}

async function readLines(
  bus: Bus,
  { cluster, named = cluster }: ServicesPlace,
  { clusters }: StatusAnswer,
): Promise<ServicesAnswer['lines']> {
  const lines = new Map<string, ClusterReport>();
  let page: FleetAnswer | undefined;
  const confirm = clusters.find((one) => one.cluster === named)?.cluster ?? true;
  do {
    page = await askFleetPage(bus, { after: page?.next, confirm });
    for (const line of page.clusters) lines.set(line.cluster, line);
    if (cluster !== undefined && lines.has(cluster)) break;
  } while (page.next !== undefined);
  return lines;
}
