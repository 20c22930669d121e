import { decodeClusterName, encodeClusterName } from './cluster-name.ts';
import { digits, REVISION_DIGITS, TIME_DIGITS, TIMELINE_DIGITS } from './key-digits.ts';

/** The encrypted files of one host, stored beside a full. Timeline, revision and time are those of the full. */
export interface HostFilesKeyFacts {
  cluster: string;
  timeline: number;
  revision: number;
  createdAtMs: number;
  host: string;
  /** When these files came into use. Only those of a control plane have it, because they are stored again after each change. */
  changedAtMs?: number | undefined;
}

const HOST_FILES = /^([^/]+)\/t(\d{8})\/full\/(\d{20})-(\d{13})\.host-([^/.]+)(?:\.v(\d{13}))?\.tar\.gz\.age$/;

/** The folder of a full, and the beginning of its names there. */
export function hostFilesFolder(facts: Omit<HostFilesKeyFacts, 'host'>): { folder: string; full: string } {
  return {
    folder: `${encodeClusterName(facts.cluster)}/t${digits(facts.timeline, TIMELINE_DIGITS)}/full/`,
    full: `${digits(facts.revision, REVISION_DIGITS)}-${digits(facts.createdAtMs, TIME_DIGITS)}`,
  };
}

/** `<cluster>/t<timeline>/full/<S 20 digits>-<ms 13 digits>.host-<host>[.v<ms>].tar.gz.age`: sorted beside the full. */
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

/** Identifies a full within its cluster. */
export function fullId(full: { timeline: number; revision: number; createdAtMs: number }): string {
  return `${full.timeline}/${full.revision}/${full.createdAtMs}`;
}
