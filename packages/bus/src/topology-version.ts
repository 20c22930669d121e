/**
 * Version of the configuration of the NATS streams and consumers. Increase it with every change to that configuration. The version is
 * stored in the description of each stream and consumer, because all versions of nats-server preserve that field. During an upgrade, the
 * stored version keeps an older release of etcd-ops from reverting the changes that a newer release has made.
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
