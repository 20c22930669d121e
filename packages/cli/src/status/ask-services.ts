import { reportFromStatus } from '@etcd-ops/actions/health';
import {
  callApi,
  clusterKey,
  clusterSpecs,
  connectBus,
  fleetAnswerSchema,
  statusAnswerSchema,
  type Bus,
  type ClusterSpec,
  type FleetAnswer,
  type FleetLine,
  type StatusAnswer,
} from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { localDaemon, type NatsAccess } from '@etcd-ops/daemon';

export interface ServicesAnswer {
  status: StatusAnswer;
  /** The settings of the first clusters of a daemon on this host. */
  specs: ClusterSpec[];
  /** The open alarms of a fleet by cluster. It is absent when the fleet was not asked for them. */
  alarms?: Map<string, FleetLine['deletions']> | undefined;
}

export interface ServicesPlace {
  nats: NatsAccess | undefined;
  stateDir: string;
  /** Asks for this cluster alone. */
  cluster?: string;
  timeoutMs?: number;
}

/** The maximum number of clusters whose settings are read, in order to ask their members. */
const SPECS_MAX = 20;

/** Asks the fleet of a NATS, or else the daemon of a state directory. Returns the failure if it does not answer. */
export async function askServices(place: ServicesPlace): Promise<ServicesAnswer | EtcdOpsError> {
  const { nats, stateDir, cluster, timeoutMs } = place;
  try {
    await using bus = await connectBus({
      ...(nats ?? (await localDaemon(stateDir))),
      name: 'etcd-ops status',
      ...(timeoutMs === undefined ? {} : { connectTimeoutMs: timeoutMs }),
    });
    const status = await callApi(bus, 'status', cluster === undefined ? {} : { cluster }, {
      answer: statusAnswerSchema,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    });
    // The clusters of a fleet may be unreachable from here, and there may be a thousand of them.
    const specs = nats === undefined ? await readSpecs(bus, status) : [];
    const isPinned = status.clusters.some(({ deletions }) =>
      deletions?.alarms.some(({ pin, backAt }) => pin !== undefined && backAt === undefined),
    );
    return { status, specs, alarms: isPinned ? await readOpenAlarms(bus).catch(() => undefined) : undefined };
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
  { alarms }: ServicesAnswer,
  pins: readonly string[] | undefined,
): FleetLine {
  const { deletions, ...report } = reportFromStatus(cluster, { pins, nowMs: Date.now() });
  const isAnswered = pins === undefined && alarms?.has(cluster.cluster) === true;
  const open = isAnswered ? alarms.get(cluster.cluster) : deletions;
  return open === undefined ? report : { ...report, deletions: open };
}

async function readSpecs(bus: Bus, { clusters }: StatusAnswer): Promise<ClusterSpec[]> {
  const specs = clusterSpecs(bus);
  const found = await Promise.all(
    clusters.slice(0, SPECS_MAX).map(({ cluster }) => specs.get(clusterKey(cluster)).catch(() => undefined)),
  );
  return found.flatMap((entry) => entry?.value ?? []);
}

async function readOpenAlarms(bus: Bus): Promise<ServicesAnswer['alarms']> {
  const alarms = new Map<string, FleetLine['deletions']>();
  let page: FleetAnswer | undefined;
  do {
    page = await callApi(bus, 'fleet', page?.next === undefined ? {} : { after: page.next }, {
      answer: fleetAnswerSchema,
    });
    for (const { cluster, deletions } of page.clusters) alarms.set(cluster, deletions);
  } while (page.next !== undefined);
  return alarms;
}
