import { decodeClusterName, encodeClusterName } from './cluster-name.ts';
import { digits, REVISION_DIGITS, TIMELINE_DIGITS } from './key-digits.ts';

/** The fields in the name of a summary object, which describes the deletions of keys in the revisions `first` to `last`. */
export interface SummaryName {
  timeline: number;
  first: number;
  last: number;
  /** Whether the summary lists no deletions. If so, readers need not fetch it. */
  isEmpty: boolean;
  isEncrypted: boolean;
}

export interface SummaryEntry extends SummaryName {
  key: string;
  /** The size of the object in the store. */
  bytes: number;
}

export type ParsedSummaryKey = { kind: 'summary'; cluster: string } & SummaryName;

/** Matches what `summaryKey` returns. The groups are the cluster, the timeline, `first`, `last`, and the two optional suffixes. */
const SUMMARY = /^([^/]+)\/t(\d{8})\/deleted\/(\d{20})-(\d{20})(\.empty)?\.summary(\.age)?$/;

/** Returns `<cluster>/t<timeline>/deleted/<first>-<last>[.empty].summary[.age]`. */
export function summaryKey(cluster: string, { timeline, first, last, isEmpty, isEncrypted }: SummaryName): string {
  const folder = `${encodeClusterName(cluster)}/t${digits(timeline, TIMELINE_DIGITS)}/deleted`;
  const range = `${digits(first, REVISION_DIGITS)}-${digits(last, REVISION_DIGITS)}`;
  return `${folder}/${range}${isEmpty ? '.empty' : ''}.summary${isEncrypted ? '.age' : ''}`;
}

export function parseSummaryKey(key: string): ParsedSummaryKey | undefined {
  const found = SUMMARY.exec(key);
  if (found === null) return undefined;
  const cluster = decodeClusterName(found[1]!);
  const [timeline, first, last] = [Number(found[2]), Number(found[3]), Number(found[4])];
  const isPossible = timeline > 0 && first > 0 && first <= last && last <= Number.MAX_SAFE_INTEGER;
  if (cluster === undefined || !isPossible) return undefined;
  const [isEmpty, isEncrypted] = [found[5] !== undefined, found[6] !== undefined];
  return { kind: 'summary', cluster, timeline, first, last, isEmpty, isEncrypted };
}

/**
 * Returns the summaries of deleted etcd keys in one timeline, in revision order. A summary is omitted if another summary covers its whole
 * revision range. Adjacent summaries may still overlap.
 */
export function outermostSummaries(all: readonly SummaryEntry[] | undefined, timeline: number): SummaryEntry[] {
  const ofTimeline = (all ?? []).filter((entry) => entry.timeline === timeline);
  const outermost: SummaryEntry[] = [];
  // The longest of those that begin together comes first, so a covered summary always follows the one that covers it.
  for (const entry of ofTimeline.toSorted((left, right) => left.first - right.first || right.last - left.last)) {
    if (entry.last > (outermost.at(-1)?.last ?? 0)) outermost.push(entry);
  }
  return outermost;
}

/** Returns the summaries of deletions that can still be undone, which is the case if the revision before the deletion is restorable. */
export function summariesOfRestorable(
  all: readonly SummaryEntry[] | undefined,
  timeline: number,
  ranges: readonly { from: number; to: number }[],
): SummaryEntry[] {
  return outermostSummaries(all, timeline).filter(({ first, last }) =>
    // The revisions before the summary's deletions are `first - 1` to `last - 1`. One of them must be in a range.
    ranges.some(({ from, to }) => from < last && first - 1 <= to),
  );
}
