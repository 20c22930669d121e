import assert from 'node:assert/strict';

/**
 * The repository layouts of other backup tools. The earlier Go implementation of etcd-ops uses the layout `seed`, with one folder per day,
 * such as `Backup-20240202/`. Gardener's etcd-backup-restore uses the layout `gardener`, with the flat folder `v2/`. Gardener's older
 * folder `v1/` is read but never written.
 */
export const FOREIGN_LAYOUTS = ['seed', 'gardener'] as const;
export type ForeignLayout = (typeof FOREIGN_LAYOUTS)[number];

/** The codecs of other tools. Only gardener uses `lzw` (least significant bit first, 8 bits), which etcd-ops reads but never writes. */
export const FOREIGN_CODECS = ['none', 'gzip', 'zlib', 'lzw'] as const;
export type ForeignCodec = (typeof FOREIGN_CODECS)[number];

const SUFFIX_OF: Record<ForeignCodec, string> = { none: '', gzip: '.gz', zlib: '.zlib', lzw: '.Z' };
const FINAL_SUFFIX = '.final';

/** The fields in the name of another tool's snapshot, such as `Full-00000000-00000012-1706877127.gz`. */
export interface SnapshotName {
  kind: 'full' | 'delta';
  /** The first revision. It is always 0 for a full snapshot. For a delta, it is the revision after the previous snapshot. */
  first: number;
  /**
   * The last revision. For a full snapshot it was read before the snapshot was requested, so the file may contain a few later revisions.
   */
  last: number;
  createdSeconds: number;
  codec: ForeignCodec;
  /** True if this is the last snapshot that gardener took before it hibernated the cluster. */
  isFinal: boolean;
}

/** The parsed path of another tool's snapshot, relative to the folder of its cluster. */
export interface ForeignKey extends SnapshotName {
  layout: ForeignLayout;
  version: 'seed' | 'v1' | 'v2';
}

/** Captures the kind, the first and last revision, the time and the two suffixes of a name such as `Incr-13-20-1706877127.gz.final`. */
const NAME = /^(Full|Incr)-(\d{1,19})-(\d{1,19})-(\d{1,12})((?:\.gz|\.zlib|\.Z)?)((?:\.final)?)$/;
/** Matches `Backup-20240202/<file>`, `v1/Backup-<seconds>/<file>` and `v2/<file>`, with one group for each layout and one for the file. */
const LAYOUT_PATH = /^(?:(Backup-\d{8})|(v1)\/Backup-\d{1,12}|(v2))\/([^/]+)$/;

/** Parses the file name of a snapshot of the Go etcd-ops or gardener. Returns undefined if neither tool would recognise the name. */
export function parseSnapshotName(name: string): SnapshotName | undefined {
  const [, kind, firstDigits, lastDigits, created, suffix, final] = NAME.exec(name) ?? [];
  const [first, last] = [Number(firstDigits), Number(lastDigits)];
  if (kind === undefined || first > last || !Number.isSafeInteger(last)) return undefined;
  return {
    kind: kind === 'Full' ? 'full' : 'delta',
    first,
    last,
    createdSeconds: Number(created),
    codec: FOREIGN_CODECS.find((codec) => SUFFIX_OF[codec] === suffix)!,
    isFinal: final !== '',
  };
}

export function formatSnapshotName(name: SnapshotName): string {
  assert(name.first <= name.last, 'a snapshot does not end before it begins');
  const kind = name.kind === 'full' ? 'Full' : 'Incr';
  const [first, last] = [name.first, name.last].map((revision) => String(revision).padStart(8, '0'));
  const suffix = `${SUFFIX_OF[name.codec]}${name.isFinal ? FINAL_SUFFIX : ''}`;
  return `${kind}-${first}-${last}-${name.createdSeconds}${suffix}`;
}

/** Parses a path in a cluster's folder. Returns undefined for other files, and for the chunks of an upload. */
export function parseForeignKey(path: string): ForeignKey | undefined {
  const [, seed, v1, v2, file] = LAYOUT_PATH.exec(path) ?? [];
  const name = file === undefined ? undefined : parseSnapshotName(file);
  if (name === undefined) return undefined;
  if (seed !== undefined) {
    // The Go etcd-ops never uses lzw, never marks a snapshot as final, and puts at most one suffix on a name. A file that breaks these
    // rules is not one of its snapshots.
    return name.isFinal || name.codec === 'lzw' ? undefined : { ...name, layout: 'seed', version: 'seed' };
  }
  return { ...name, layout: 'gardener', version: (v1 ?? v2) as 'v1' | 'v2' };
}

/** Returns the path in a cluster's folder at which the current version of the other tool writes and expects a snapshot. */
export function foreignPath(layout: ForeignLayout, name: SnapshotName): string {
  const file = formatSnapshotName(name);
  if (layout === 'gardener') return `v2/${file}`;
  const day = new Date(name.createdSeconds * 1000).toISOString().slice(0, 10).replaceAll('-', '');
  return `Backup-${day}/${file}`;
}
