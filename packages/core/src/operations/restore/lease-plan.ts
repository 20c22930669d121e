import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import type { Revision } from '../../formats/rows/revision.ts';

/** Minimum number of new leases (about 2 MB) between two sweeps that remove expired leases from the index. */
const SWEEP_LEASES_MIN = 8_192;

export interface LeasePlanInput {
  /** Granted TTLs, in seconds, of the leases in the full. */
  base: ReadonlyMap<bigint, number>;
  leaseIndex: LeaseIndex;
  /** Leases that the restored rows refer to, each with the last revision that does. */
  referenced: ReadonlyMap<bigint, Revision>;
  unknownTtlSeconds: number;
}

export interface LeasePlan {
  /** TTL in seconds by lease, sorted by id as bytes: the rows to write. */
  ttlSeconds: Map<bigint, number>;
  /** Numbers of leases whose TTL comes from the full (`kept`) and from captured lease records (`fromDeltas`). */
  kept: number;
  fromDeltas: number;
  /** Leases whose TTL is unknown. */
  unknown: bigint[];
}

/**
 * Selects the leases of a restored store. A key whose lease is missing would never expire, so the plan has every lease that a row refers
 * to, with an assumed TTL if necessary. A surplus lease is harmless: it expires.
 */
export function planLeases(input: LeasePlanInput): LeasePlan {
  const { facts } = input.leaseIndex;
  const plan: LeasePlan = { ttlSeconds: new Map(), kept: 0, fromDeltas: 0, unknown: [] };
  const candidates = new Set([...input.base.keys(), ...input.referenced.keys()]);
  for (const [id, fact] of facts) if (fact.known !== undefined) candidates.add(id);
  for (const id of [...candidates].toSorted(compareAsBytes)) {
    const fact = facts.get(id);
    if (fact?.gone !== undefined && !usedAfter(id, fact.gone, fact, input)) continue;
    const base = input.base.get(id);
    // Newest record first: an id can be granted again with another TTL.
    const fromDelta =
      fact?.known?.grantedTtlSeconds ?? (base === undefined ? fact?.hint?.grantedTtlSeconds : undefined);
    if (fromDelta !== undefined) plan.fromDeltas++;
    else if (base !== undefined) plan.kept++;
    else plan.unknown.push(id);
    plan.ttlSeconds.set(id, fromDelta ?? base ?? input.unknownTtlSeconds);
  }
  return plan;
}

interface LeaseFacts {
  /** The newest record with a TTL that is not later than the revision. */
  known?: LeaseRecord;
  /** Fallback: the oldest later record with a TTL, or the newest one from before the full. */
  hint?: LeaseRecord;
  /** The newest revision, up to the restored one, at which etcd reported the lease as expired or revoked. */
  gone?: Revision;
}

export interface LeaseIndexScope {
  /** The revision to restore. */
  revision: Revision;
  /** Revision of the full: its leases replace older lease records. */
  fullRevision: Revision;
  /** The leases in the full. */
  ofFull: ReadonlyMap<bigint, unknown>;
}

/**
 * Summarises lease records by lease, as of the revision to restore. A record gives a lease's TTL, or says that the lease was gone, at the
 * revision at which etcd was queried (`askedAtRevision`).
 */
export class LeaseIndex {
  readonly facts = new Map<bigint, LeaseFacts>();
  /** Leases that had ended by this revision may be missing. */
  forgottenUpTo: Revision = -1;
  readonly #scope: LeaseIndexScope;
  #sweep = { atSize: SWEEP_LEASES_MIN, upTo: -1 };

  constructor(scope: LeaseIndexScope) {
    this.#scope = scope;
  }

  /** Takes the next records, including those queried after the revision. */
  add(records: readonly LeaseRecord[]): void {
    const { revision, fullRevision } = this.#scope;
    // The leases of a truncated full are from after the revision: the records are closer to it.
    const outdatedBelow = fullRevision <= revision ? fullRevision : 0;
    for (const record of records) {
      const fact = this.facts.get(record.id) ?? {};
      const { askedAtRevision } = record;
      const inTime = askedAtRevision <= revision && askedAtRevision >= outdatedBelow;
      if (record.source === 'gone' && inTime) fact.gone = Math.max(fact.gone ?? 0, askedAtRevision);
      else if (record.source === 'gone' || record.grantedTtlSeconds <= 0) continue;
      else if (!inTime) fact.hint = isBetterHint(record, fact.hint, revision) ? record : fact.hint!;
      else if (fact.known === undefined || fact.known.askedAtRevision <= askedAtRevision) fact.known = record;
      this.facts.set(record.id, fact);
    }
  }

  /**
   * Notes that the database will be compacted at least at `revision`. None of its rows then names a lease that had ended before, so memory
   * need not grow with the chain. A lease stays for one more sweep, because etcd reports it as ended a little before it deletes its keys.
   */
  compactedAt(revision: Revision): void {
    const { atSize, upTo } = this.#sweep;
    if (this.facts.size < atSize) return;
    for (const [id, { gone = Infinity, known, hint }] of this.facts) {
      const seen = Math.max(known?.askedAtRevision ?? 0, hint?.askedAtRevision ?? 0);
      if (gone <= upTo && seen <= gone && !this.#scope.ofFull.has(id)) this.facts.delete(id);
    }
    this.forgottenUpTo = upTo;
    const { size } = this.facts;
    this.#sweep = { atSize: size + Math.max(SWEEP_LEASES_MIN, size / 4), upTo: revision };
  }
}

/** Prefers later records, the oldest of them first; among those before the full, the newest. */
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

/** True when the lease was seen again after it was gone: granted anew with the same id. */
function usedAfter(id: bigint, gone: Revision, fact: LeaseFacts, input: LeasePlanInput): boolean {
  return (input.referenced.get(id) ?? 0) > gone || (fact.known?.askedAtRevision ?? 0) > gone;
}

function compareAsBytes(left: bigint, right: bigint): number {
  const a = BigInt.asUintN(64, left);
  const b = BigInt.asUintN(64, right);
  return a < b ? -1 : a > b ? 1 : 0;
}
