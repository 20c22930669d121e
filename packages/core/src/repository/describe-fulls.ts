import type { FullManifest } from './full-manifest.ts';
import { seenMsAtOrBelow } from './full-times.ts';
import type { TimelineInventory } from './inventory.ts';
import { supersededFulls } from './superseded-fulls.ts';

/** A full snapshot as the `list` command and the API show it. Times are in ISO 8601. */
export interface DescribedFull {
  key: string;
  revision: number;
  /** The snapshot can restore every revision from this one up to `revision`. */
  compactRevision: number;
  /** The size of the object in the store. */
  bytes: number;
  createdAt: string;
  /** The latest known time at which the cluster was at or below this snapshot's revision. It is absent if no time is known. */
  seenAt?: string;
  cause: FullManifest['cause'];
  etcdVersion: string;
  codec: FullManifest['codec'];
  /** Taken from a member without a quorum. */
  stale?: true;
  /** Set if a later full snapshot contains all revisions of this one. */
  superseded?: true;
  /** The archives of host files that are stored next to the snapshot. */
  hostFiles?: { host: string; key: string; bytes: number }[];
}

export function describeFulls({ fulls, deltas }: Pick<TimelineInventory, 'fulls' | 'deltas'>): DescribedFull[] {
  const superseded = supersededFulls(fulls);
  return fulls.map((full) => {
    const { key, revision, bytes, manifest } = full;
    const seenMs = seenMsAtOrBelow(full, { fulls, deltas });
    return {
      key,
      revision,
      compactRevision: manifest.compactRevision,
      bytes,
      createdAt: manifest.createdAt,
      ...(seenMs === undefined || seenMs === 0 ? {} : { seenAt: new Date(seenMs).toISOString() }),
      cause: manifest.cause,
      etcdVersion: manifest.etcdVersion,
      codec: manifest.codec,
      ...(manifest.stale === true ? { stale: true } : {}),
      ...(superseded.has(full) ? { superseded: true } : {}),
      ...(full.hostFiles === undefined
        ? {}
        : { hostFiles: full.hostFiles.map(({ host, key: name, bytes: size }) => ({ host, key: name, bytes: size })) }),
    };
  });
}
