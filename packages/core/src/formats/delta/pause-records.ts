/**
 * The records of pauses in a delta (docs/internals/FORMAT.md, "Pauses"). They have the form of lease records without a TTL or a source.
 * Every version of etcd-ops ignores such a record in a restore, and keeps it in a merge.
 */
import type { LeaseRecord } from '../mvcc/lease-record.ts';
import type { ObservedTime } from './delta-format.ts';

/** The state is known for this long after the capture was last current. A longer delay is a pause. */
export const PAUSE_MS_MIN = 5_000;

/** How some revisions were captured. */
export interface Capture {
  /** The last time at which etcd is known to have had none of these revisions, or 0 if no such time is known. */
  currentMs: number;
  /** Set if the process ran only for one backup. */
  isOneOff?: true;
}

/** A timestamp of a delta, with what the delta records about the revisions since the previous timestamp. */
export interface CapturedTime extends ObservedTime {
  /** Absent if the writer did not record pauses. */
  capturedBy?: 'daemon' | 'one-off';
  /** Set if the revisions were captured after a pause. It is the time at which the pause began, or 0 if that is unknown. */
  pausedMs?: number;
}

/** The first byte of a record's ID, whose other seven bytes hold a number. etcd never chooses such an ID, because it is negative. */
const TAGS = { daemon: 0x81, 'one-off': 0x82, pause: 0x83 } as const;
type Kind = keyof typeof TAGS;
const KINDS = Object.keys(TAGS) as Kind[];
const NUMBER_BITS = 56;

interface PauseRecord {
  kind: Kind;
  /** The start time of a pause, or else the first revision that was captured in this way. */
  from: number;
  revision: number;
}

/** Collects the records for one delta. */
export class PauseRecords {
  readonly #spans: PauseRecord[] = [];
  readonly #pauses: PauseRecord[] = [];

  /** Notes the revisions from `first` up to the timestamp `time`. */
  add(first: number, { revision, observedMs }: ObservedTime, { currentMs, isOneOff }: Capture): void {
    const kind = isOneOff ? 'one-off' : 'daemon';
    const span = this.#spans.at(-1);
    if (span?.kind === kind && span.revision + 1 === first) span.revision = revision;
    else this.#spans.push({ kind, from: first, revision });
    if (observedMs - currentMs > PAUSE_MS_MIN) this.#pauses.push({ kind: 'pause', from: currentMs, revision });
  }

  /** Returns the records for `DeltaEncoder.addLeases`, and starts again for the next delta. */
  take(): LeaseRecord[] {
    return [...this.#spans.splice(0), ...this.#pauses.splice(0)].map(({ kind, from, revision }) => ({
      id: BigInt.asIntN(64, (BigInt(TAGS[kind]) << BigInt(NUMBER_BITS)) | BigInt(from)),
      grantedTtlSeconds: 0,
      askedAtRevision: revision,
      source: 'unknown',
    }));
  }
}

/** Returns the records of a delta that describe leases. */
export function withoutPauseRecords(records: readonly LeaseRecord[]): LeaseRecord[] {
  return records.filter((record) => decode(record) === undefined);
}

/** Combines the timestamps of a delta with the records in its leases block. */
export function capturedTimes(times: readonly ObservedTime[], leases: readonly LeaseRecord[]): CapturedTime[] {
  const records = leases.flatMap((record) => decode(record) ?? []);
  const pauses = new Map(records.filter(({ kind }) => kind === 'pause').map(({ revision, from }) => [revision, from]));
  const spans = records.filter(({ kind }) => kind !== 'pause').sort((left, right) => left.revision - right.revision);
  let index = 0;
  return times.map((time) => {
    while (index < spans.length && spans[index]!.revision < time.revision) index++;
    const span = spans[index];
    if (span === undefined || span.from > time.revision) return time;
    const pausedMs = pauses.get(time.revision);
    const capturedBy = span.kind === 'one-off' ? 'one-off' : 'daemon';
    return { ...time, capturedBy, ...(pausedMs !== undefined && { pausedMs }) };
  });
}

function decode({ id, source, askedAtRevision }: LeaseRecord): PauseRecord | undefined {
  if (source !== 'unknown') return undefined;
  const tag = Number(BigInt.asUintN(64, id) >> BigInt(NUMBER_BITS));
  const kind = KINDS.find((one) => TAGS[one] === tag);
  return kind && { kind, from: Number(BigInt.asUintN(NUMBER_BITS, id)), revision: askedAtRevision };
}
