import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import type { Revision } from '../../formats/rows/revision.ts';

/** Expired leases are removed from `LeaseIndex` periodically. At least this many leases (about 2 MB) are added between two such sweeps. */
const SWEEP_LEASES_MIN = 8_192;

export interface LeasePlanInput {
  /** Granted TTLs, in seconds, of the leases in the full snapshot. */
  base: ReadonlyMap<bigint, number>;
  leaseIndex: LeaseIndex;
  /** The leases that the restored rows refer to, each with the last revision that refers to it. */
  referenced: ReadonlyMap<bigint, Revision>;
  unknownTtlSeconds: number;
}

export interface LeasePlan {
  /** The leases to write, with their TTLs in seconds, sorted by the bytes of their IDs. */
  ttlSeconds: Map<bigint, number>;
  /** Numbers of leases whose TTL comes from the full snapshot (`kept`) and from captured lease records (`fromDeltas`). */
  kept: number;
  fromDeltas: number;
  /** The leases that were given `unknownTtlSeconds`. */
  unknown: bigint[];
}

/**
 * Selects the leases of a restored database. A key whose lease is missing would never expire. So every lease that a restored row refers to
 * is included, with an assumed TTL if necessary. An unnecessary lease is harmless, because it expires.
 */
export function planLeases(input: LeasePlanInput): LeasePlan {
  const { facts } = input.leaseIndex;
  const plan: LeasePlan = { ttlSeconds: new Map(), kept: 0, fromDeltas: 0, unknown: [] };
  const candidates = new Set([...input.base.keys(), ...input.referenced.keys()]);
  for (const [id, fact] of facts) if (fact.known !== undefined) candidates.add(id);
  for (const id of [...candidates].toSorted(compareAsBytes)) {
    const fact = facts.get(id);
    // Omit a lease that had ended by the restored revision.
    if (fact?.gone !== undefined && !wasGrantedAgain(id, fact.gone, fact, input)) continue;
    const ofFull = input.base.get(id);
    // Prefer the newest record, because a lease ID can be granted again with a different TTL. The hint ranks below the snapshot.
    const fromDelta =
      fact?.known?.grantedTtlSeconds ?? (ofFull === undefined ? fact?.hint?.grantedTtlSeconds : undefined);
    if (fromDelta !== undefined) plan.fromDeltas++;
    else if (ofFull !== undefined) plan.kept++;
    else plan.unknown.push(id);
    plan.ttlSeconds.set(id, fromDelta ?? ofFull ?? input.unknownTtlSeconds);
  }
  return plan;
}

interface LeaseSummary {
  /** The lease's newest record that has a TTL and is not later than the restored revision. */
  known?: LeaseRecord;
  /**
   * The lease record to use if `known` is missing. Of the records that have a TTL, this is the oldest one after the restored revision. If
   * there is none, it is the newest record from before the full snapshot.
   */
  hint?: LeaseRecord;
  /** The newest revision at which etcd reported the lease as expired or revoked. Revisions after the restored revision are ignored. */
  gone?: Revision;
}

export interface LeaseIndexScope {
  /** The revision to restore. */
  revision: Revision;
  /** The revision of the full snapshot. Its leases take precedence over older lease records. */
  fullRevision: Revision;
  /** The leases in the full snapshot. */
  ofFull: ReadonlyMap<bigint, unknown>;
}

/**
 * Summarises lease records by lease, as of the revision to restore. A record gives a lease's TTL, or says that the lease was gone, at the
 * revision at which etcd was queried (`askedAtRevision`).
 */
export class LeaseIndex {
  readonly facts = new Map<bigint, LeaseSummary>();
  /** Leases that had ended by this revision may have been removed from this index to save memory. */
  forgottenUpTo: Revision = -1;
  readonly #scope: LeaseIndexScope;
  /** The next sweep runs when the index has `atSize` leases, and removes those that ended by the revision `upTo`. */
  #nextSweep = { atSize: SWEEP_LEASES_MIN, upTo: -1 };

  constructor(scope: LeaseIndexScope) {
    this.#scope = scope;
  }

  /** Adds the next lease records. They may include records that were read from etcd after the revision to restore. */
  add(records: readonly LeaseRecord[]): void {
    const { revision, fullRevision } = this.#scope;
    // The leases in the full snapshot normally take precedence over lease records from before the snapshot. But a snapshot that is later
    // than the restored revision has the leases of that later revision. In that case, the lease records are more accurate.
    const outdatedBelow = fullRevision <= revision ? fullRevision : 0;
    for (const record of records) {
      const fact = this.facts.get(record.id) ?? {};
      const { askedAtRevision } = record;
      const isInRange = askedAtRevision <= revision && askedAtRevision >= outdatedBelow;
      // A record in range sets `gone` or `known`. One out of range is at most a `hint`, and only if it has a TTL.
      if (record.source === 'gone' && isInRange) fact.gone = Math.max(fact.gone ?? 0, askedAtRevision);
      else if (record.source === 'gone' || record.grantedTtlSeconds <= 0) continue;
      else if (!isInRange) fact.hint = isBetterHint(record, fact.hint, revision) ? record : fact.hint!;
      else if (fact.known === undefined || fact.known.askedAtRevision <= askedAtRevision) fact.known = record;
      this.facts.set(record.id, fact);
    }
  }

  /**
   * Records that the database will be compacted at `revision` or later. After that compaction, no key refers to a lease that ended before
   * `revision`. Such leases are therefore removed from the index in periodic sweeps, so that memory use does not grow with the number of
   * deltas. A lease stays in the index for one extra sweep, because etcd reports a lease as ended shortly before it deletes the lease's
   * keys.
   */
  compactedAt(revision: Revision): void {
    const { atSize, upTo } = this.#nextSweep;
    if (this.facts.size < atSize) return;
    for (const [id, { gone = Infinity, known, hint }] of this.facts) {
      const lastSeenRevision = Math.max(known?.askedAtRevision ?? 0, hint?.askedAtRevision ?? 0);
      // Keep a lease that was granted again. Keep one of the full snapshot too, because without `gone` it would be restored.
      if (gone <= upTo && lastSeenRevision <= gone && !this.#scope.ofFull.has(id)) this.facts.delete(id);
    }
    this.forgottenUpTo = upTo;
    const { size } = this.facts;
    this.#nextSweep = { atSize: size + Math.max(SWEEP_LEASES_MIN, size / 4), upTo: revision };
  }
}

/**
 * Decides which of two lease records is the better fallback for a lease's TTL. The first choice is the oldest record after the restored
 * revision. The second choice is the newest record before the full snapshot.
 */
function isBetterHint(
  { askedAtRevision: asked }: LeaseRecord,
  best: LeaseRecord | undefined,
  revision: Revision,
): boolean {
  if (best === undefined) return true;
  const [isLater, bestIsLater] = [asked > revision, best.askedAtRevision > revision];
  if (isLater !== bestIsLater) return isLater;
  return isLater ? asked < best.askedAtRevision : asked > best.askedAtRevision;
}

/** Returns true if the lease was seen again after it had ended, which means that its ID was granted again. */
function wasGrantedAgain(id: bigint, gone: Revision, fact: LeaseSummary, input: LeasePlanInput): boolean {
  return (input.referenced.get(id) ?? 0) > gone || (fact.known?.askedAtRevision ?? 0) > gone;
}

function compareAsBytes(left: bigint, right: bigint): number {
  const a = BigInt.asUintN(64, left);
  const b = BigInt.asUintN(64, right);
  return a < b ? -1 : a > b ? 1 : 0;
}
