/**
 * Version of the configuration of streams and consumers; increase it with every change. The version is stored in the description of each
 * stream and consumer, because all versions of nats-server preserve that field. During a fleet's upgrade, this prevents an older command or
 * service from reverting the changes of a newer one.
 */
export const TOPOLOGY_VERSION = 1;

const MARKER = /\betcd-ops topology (\d{1,9})$/;

export function topologyMarker(): string {
  return `etcd-ops topology ${TOPOLOGY_VERSION}`;
}

/**
 * Returns whether a newer etcd-ops configured this stream or consumer. A stream or consumer without a version in its description counts as
 * older.
 */
export function isOfLaterTopology({ description = '' }: { description?: string }): boolean {
  return Number(MARKER.exec(description)?.[1] ?? 0) > TOPOLOGY_VERSION;
}
