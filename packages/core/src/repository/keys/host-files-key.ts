import { decodeClusterName, encodeClusterName } from './cluster-name.ts';
import { digits, REVISION_DIGITS, TIME_DIGITS, TIMELINE_DIGITS } from './key-digits.ts';

/**
 * The fields in the object key of an encrypted archive of one host's files. The archive is stored next to a full snapshot, and its key
 * repeats the fields that identify that snapshot.
 */
export interface HostFilesKeyFacts {
  cluster: string;
  timeline: number;
  revision: number;
  createdAtMs: number;
  host: string;
  /** When the host began to use these files. It is set only for a Kubernetes control plane, whose files are uploaded on each change. */
  changedAtMs?: number | undefined;
}

/** Matches what `hostFilesKey` returns. A host's name is encoded like a cluster's. */
const HOST_FILES = /^([^/]+)\/t(\d{8})\/full\/(\d{20})-(\d{13})\.host-([^/.]+)(?:\.v(\d{13}))?\.tar\.gz\.age$/;

/** Returns the folder of a full snapshot, and the prefix of the object names that belong to the snapshot. */
export function hostFilesFolder(facts: Omit<HostFilesKeyFacts, 'host'>): { folder: string; full: string } {
  return {
    folder: `${encodeClusterName(facts.cluster)}/t${digits(facts.timeline, TIMELINE_DIGITS)}/full/`,
    full: `${digits(facts.revision, REVISION_DIGITS)}-${digits(facts.createdAtMs, TIME_DIGITS)}`,
  };
}

/** Returns `<cluster>/t<timeline>/full/<revision 20 digits>-<ms 13 digits>.host-<host>[.v<ms>].tar.gz.age`, next to the snapshot. */
export function hostFilesKey(facts: HostFilesKeyFacts): string {
  const { folder, full } = hostFilesFolder(facts);
  const version = facts.changedAtMs === undefined ? '' : `.v${digits(facts.changedAtMs, TIME_DIGITS)}`;
  return `${folder}${full}.host-${encodeClusterName(facts.host)}${version}.tar.gz.age`;
}

export function parseHostFilesKey(key: string): ({ kind: 'host-files' } & HostFilesKeyFacts) | undefined {
  const [, name, timeline, revision, createdAtMs, encodedHost, version] = HOST_FILES.exec(key) ?? [];
  const cluster = decodeClusterName(name ?? '');
  const host = decodeClusterName(encodedHost ?? '');
  if (cluster === undefined || host === undefined || Number(timeline) === 0) return undefined;
  if (Number(revision) === 0 || Number(revision) > Number.MAX_SAFE_INTEGER) return undefined;
  return {
    kind: 'host-files',
    cluster,
    timeline: Number(timeline),
    revision: Number(revision),
    createdAtMs: Number(createdAtMs),
    host,
    ...(version !== undefined && { changedAtMs: Number(version) }),
  };
}

/** Returns a string that identifies a full snapshot within its cluster. */
export function fullId(full: { timeline: number; revision: number; createdAtMs: number }): string {
  return `${full.timeline}/${full.revision}/${full.createdAtMs}`;
}
