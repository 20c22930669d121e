import { fetchAll } from '../../base/prefetch.ts';
import { firstFailure } from '../../base/first-failure.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { restorableRanges, type RestorableRange } from '../../repository/planning/coverage.ts';
import { findDivergence } from '../../repository/planning/diverged-deltas.ts';
import { recordDamage } from '../../repository/proofs/record-damage.ts';
import { readStoredLeases } from '../../repository/stored-leases.ts';
import type { DeltaEntry, FullEntry, Inventory, LeaseEntry, TimelineInventory } from '../../repository/inventory.ts';
import { without, type RestorePlan } from '../../repository/planning/plan-restore.ts';
import type { ProofRecord } from '../../repository/proofs/proof-record.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import { makeDirectories } from '../../base/make-directories.ts';
import { DeltaMemory } from '../restore/fetch-deltas.ts';
import type { UnpackedFull } from '../restore/fetch-full.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { ChainWitnesses } from './chain-witnesses.ts';
import { checkDeltaObject, type DigestClaim } from './check-delta-object.ts';
import { checkFullObject } from './check-full-object.ts';
import { hashOfFull, type ExpectedHash } from './hash-comparison.ts';
import { listingFindings } from './listing-findings.ts';
import { comparedCompaction, proveChain } from './prove-chain.ts';
import { outcomeFindings, planOutcome, proveOutcome, withOutcome, type Rehearsal } from './prove-outcome.ts';
import { wasRemovedMeanwhile } from './removed-meanwhile.ts';
import { SharedRevisions, type Disagreement } from './shared-revisions.ts';
import { withoutObjectKey, isUnreadableHere, UNREADABLE_REMEDY, unreadableFinding } from './unreadable.ts';
import { verdictOf, type Finding, type VerifyDepth, type VerifyReport } from './verify-report.ts';
import { leasesOf, scopeOf, type ChainTarget, type Scoped, type VerifyScope } from './verify-scope.ts';
import { makeScratch } from '../../disk/scratch-directory.ts';

// Verifies the backups in a repository. There are three depths, and each includes the ones before it:
//
// 1. `quick`: listing-findings.ts checks the names and sizes of the objects, and the chains.
// 2. `read`: check-full-object.ts and check-delta-object.ts read every byte, and shared-revisions.ts selects the overlapping deltas that
//    `findDivergence` compares.
// 3. `prove`: prove-chain.ts runs a test restore of each chain, and compares its HashKV with later full snapshots and with witnesses. This
//    finds anything that would break a restore, and also an intact chain whose data differs from the cluster's. prove-outcome.ts then
//    compares the newest state with the quota, to find a database that is correct but would refuse writes.
//
// Each full snapshot is verified immediately before it is test-restored, so that it has to be unpacked only once.
//
// In addition, the uploader runs an edge proof (prove-edge.ts) for each new full snapshot. It compares every row in the snapshot with the
// deltas before it. This finds wrong deltas, a snapshot of a corrupt member, and a diverged history that had gone unnoticed. After a
// mismatch, repository/proofs/proof-doubts.ts decides which backups are not trusted.
//
// The maintainer records witnesses after compactions. A hash that cannot be compared with a chain gets the outcome `unusable`.
//
// Guarantees:
// - A problem with one object is reported as a finding, not thrown as an error, so it never hides later problems.
// - An object that cannot be decrypted on this host, or that garbage collection deleted in the meantime, does not count as damaged.
// - Only full snapshots that were taken from the cluster can confirm a chain.

const PROOF_REMEDY =
  'Do not rely on this backup chain alone (the full snapshot and its deltas). See docs/operations/proofs.md#a-proof-failed.';

export interface VerifyOptions {
  store: ObjectStore;
  inventory: Inventory;
  depth: VerifyDepth;
  /** Keys to decrypt objects; without them, encrypted objects are not read. */
  identities?: Identities | undefined;
  scope?: VerifyScope;
  /** The temporary directory for test restores, and for copies of remote, compressed or encrypted objects. */
  scratchDir: string;
  scratchBytesMax?: number | undefined;
  /** Current HashKV results from the running cluster. Each is compared with every test restore that covers its revision. */
  clusterHashes?: readonly ExpectedHash[];
  /** The number of witnesses to compare in each test restore. The default is 3. */
  witnessesMax?: number | undefined;
  /**
   * Runs a boot test, which starts an etcd on the newest of the verified states. It applies only to the depth `prove`. Without this option,
   * only the size of the restored database is checked.
   */
  rehearse?: Rehearsal | undefined;
  /** The quota with which the restored database is compared, instead of the recorded quota. */
  quotaBackendBytes?: number | undefined;
  worker?: string | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: ((phase: string, bytesDone: number, bytesTotal: number) => void) | undefined;
  onFinding?: ((finding: Finding) => void) | undefined;
  /**
   * Stores the result of each test restore when it is complete. Without this callback, a result is stored only if it shows damage to the
   * newest full snapshot or its deltas.
   */
  onProof?: ((record: ProofRecord) => Promise<void>) | undefined;
}

const WITNESSES_DEFAULT = 3;
/** Number of large deltas read in parallel. */
const DELTAS_PARALLEL = 4;
/** The memory limit for each delta that is read in parallel. */
const DELTA_BYTES_MAX = 4 * 1024 * 1024;
/** Deltas up to this size are read without a temporary file, and many of them fit in memory at once. */
const SMALL_BYTES_MAX = 64 * 1024;

/**
 * Verifies a repository at the requested depth, with bounded memory. A problem in the repository is returned as a finding.
 * @throws EtcdOpsError NO_BACKUP, REVISION_NOT_RESTORABLE or STORE_NOT_FOUND about the scope; DISK_FAILED, LIMIT_EXCEEDED.
 */
export async function verifyRepository(options: VerifyOptions): Promise<VerifyReport> {
  return await new Verification(options).run();
}

class Verification {
  readonly #options: VerifyOptions;
  readonly #scoped: Scoped;
  readonly #leases: readonly LeaseEntry[];
  readonly #findings: Finding[] = [];
  readonly #damagedKeys = new Set<string>();
  readonly #proofs: ProofRecord[] = [];
  readonly #unreadFulls: Set<string>;
  /** For each test restore, the hashes of the later full snapshots with which it is compared. */
  readonly #hashesOfFulls = new Map<ChainTarget, ExpectedHash[]>();
  readonly #bytesTotal: number;
  #bytesRead = 0;

  constructor(options: VerifyOptions) {
    this.#options = options;
    this.#scoped = scopeOf(options.inventory, options.scope ?? { kind: 'all' });
    this.#unreadFulls = new Set(this.#scoped.fulls.map(({ key }) => key));
    this.#leases = leasesOf(options.inventory, this.#scoped);
    const objects = [...this.#scoped.fulls, ...this.#scoped.deltas, ...this.#leases];
    this.#bytesTotal = objects.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  async run(): Promise<VerifyReport> {
    const { store, inventory, depth, scratchDir, onProof, signal } = this.#options;
    const beganMs = performance.now();
    // Earlier reports of damage are ignored if the objects are read again, because a damaged object may have been replaced by a good copy.
    const doubts = (inventory.doubts ?? []).filter(({ isDamaged }) => depth === 'quick' || isDamaged !== true);
    for (const finding of listingFindings({ ...inventory, doubts }, this.#scoped.timeline)) this.#addFinding(finding);
    if (depth !== 'quick') {
      await makeDirectories(scratchDir, 0o700);
      // The snapshots from which test restores start are read in `#prove`, so that each is unpacked only once.
      const testedFulls = new Set(depth === 'prove' ? this.#scoped.targets.map(({ full }) => full.key) : []);
      await this.#readFulls(this.#scoped.fulls.filter(({ key }) => !testedFulls.has(key)));
      await this.#readDeltas();
      await this.#readLeases();
    }
    if (depth === 'prove') await this.#prove();
    // Record the damage in the repository, unless `onProof` has stored results that show it.
    if (depth !== 'prove' || onProof === undefined) {
      const damaged = this.#findings.flatMap(({ id, what, why }) =>
        id === 'damaged' ? { key: what, reason: why } : [],
      );
      await recordDamage(store, inventory, damaged, signal);
    }
    const restorable = restorableRanges(without(inventory, this.#damagedKeys));
    if (this.#damagedKeys.size > 0) this.#addFinding(remainderFinding(restorableRanges(inventory), restorable));
    return {
      cluster: inventory.cluster,
      depth,
      verdict: verdictOf(this.#findings),
      fulls: this.#scoped.fulls.length,
      deltas: this.#scoped.deltas.length,
      bytesRead: this.#bytesRead,
      restorable,
      proofs: this.#proofs,
      findings: this.#findings,
      durationMs: Math.round(performance.now() - beganMs),
    };
  }

  async #readFulls(fulls: readonly FullEntry[]): Promise<void> {
    for (const full of fulls) {
      // Only the findings are needed, so the unpacked file is deleted at once.
      await using _unpacked = await this.#readFull(full);
    }
  }

  /** Verifies a full snapshot in the scope, at most once. Returns its database file if this call read it and found it intact. */
  async #readFull(full: FullEntry): Promise<(UnpackedFull & AsyncDisposable) | undefined> {
    if (!this.#unreadFulls.delete(full.key)) return undefined;
    const { store, depth, scratchDir, identities, signal } = this.#options;
    const before = this.#bytesRead;
    const onBytes = (bytes: number): void => this.#reportProgress('fulls', before + bytes);
    let intact: (UnpackedFull & AsyncDisposable) | undefined;
    await this.#checkObject(full, async () => {
      await using onFailure = new AsyncDisposableStack();
      const unpacked = onFailure.use(await checkFullObject({ store, full, scratchDir, identities, signal, onBytes }));
      // While the file is unpacked, hash it for each test restore that will be compared with it.
      for (const target of depth === 'prove' ? this.#scoped.targets : []) {
        if (!target.fulls.some(({ key }) => key === full.key)) continue;
        const compactRevision = comparedCompaction(target.full, full);
        const hash = await hashOfFull(unpacked.path, full.key, { compactRevision, signal });
        this.#hashesOfFulls.set(target, [...(this.#hashesOfFulls.get(target) ?? []), hash]);
      }
      // Nothing has failed, so the caller takes over the file.
      onFailure.move();
      intact = unpacked;
    });
    this.#reportProgress('fulls', before + full.bytes);
    return intact;
  }

  /** Verifies all deltas, and reports each pair of overlapping deltas that disagree. */
  async #readDeltas(): Promise<void> {
    const { deltas } = this.#scoped;
    const claims = claimsFor(this.#options.inventory, deltas);
    const shared = new SharedRevisions(deltas);
    const disagreements = new Map<string, Disagreement<DeltaEntry>>();
    const read = async (entry: DeltaEntry, spoolDir: string, memory: DeltaMemory): Promise<void> => {
      const context = { spoolDir, memory, claims: claims.get(entry.key) ?? [] };
      for (const found of await this.#readDelta(entry, context, shared)) {
        const pair = `${found.one.key} ${found.other.key}`;
        if (!disagreements.has(pair)) disagreements.set(pair, found);
      }
      this.#reportProgress('deltas', this.#bytesRead + entry.bytes);
    };
    const { small = [], large = [] } = Object.groupBy(deltas, ({ bytes }) =>
      bytes > SMALL_BYTES_MAX ? 'large' : 'small',
    );
    await fetchAll(small, (entry) => read(entry, this.#options.scratchDir, new DeltaMemory()));
    // The workers share this iterator, so each large delta is read once. All of them must end before an error is thrown.
    const queue = large.values();
    const worker = async (): Promise<void> => {
      await this.#withSpool(async (spoolDir) => {
        const memory = new DeltaMemory(DELTA_BYTES_MAX);
        for (const entry of queue) await read(entry, spoolDir, memory);
      });
    };
    const outcomes = await Promise.allSettled(Array.from({ length: DELTAS_PARALLEL }, worker));
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    // The digests show only the range that differs. Read each pair again to find the exact revision.
    for (const { one, other, span } of disagreements.values()) {
      const found = await findDivergence(this.#options.store, [[one, other]], this.#options);
      this.#reportDifference(other, found?.revision ?? span.from, one.key);
    }
  }

  async #readLeases(): Promise<void> {
    const { store, identities, signal } = this.#options;
    await fetchAll(this.#leases, async (entry) => {
      try {
        await readStoredLeases(store, entry, { identities, signal });
      } catch (error) {
        this.#reportLeaseError(entry, error);
      }
      this.#reportProgress('leases', this.#bytesRead + entry.bytes);
    });
  }

  #reportLeaseError({ key: what }: LeaseEntry, error: unknown): void {
    if (isUnreadableHere(error)) {
      this.#addFinding(unreadableFinding(what, error));
    } else if (!(error instanceof DamagedObjectError)) {
      throw error;
    } else if (error.code === 'STORE_NOT_FOUND') {
      const why = 'it was deleted during the verification';
      this.#addFinding({
        id: 'removed',
        kind: 'note',
        what,
        why,
        remedy:
          'No action is needed: the lease records in this file were either merged into another backup file, or are no longer needed.',
      });
    } else this.#addFinding({ id: 'leases-damaged', kind: 'damaged', what, why: error.rule, remedy: LEASES_REMEDY });
  }

  /** Verifies a delta. Returns the revision ranges in which it differs from a delta that was read earlier, in ascending order. */
  async #readDelta(
    entry: DeltaEntry,
    context: { spoolDir: string; memory: DeltaMemory; claims: readonly DigestClaim[] },
    shared: SharedRevisions<DeltaEntry>,
  ): Promise<Disagreement<DeltaEntry>[]> {
    const { store, identities, signal } = this.#options;
    const found: Disagreement<DeltaEntry>[] = [];
    await this.#checkObject(entry, async () => {
      const spans = shared.spansOf(entry);
      const checked = await checkDeltaObject({ store, entry, ...context, identities, shared: spans, signal });
      for (const { key, revision } of checked.contradicted) this.#reportDifference(entry, revision, key);
      for (const { span, digest } of checked.shared) {
        const disagreement = shared.compare(entry, span, digest);
        if (disagreement !== undefined) found.push(disagreement);
      }
    });
    return found;
  }

  #reportDifference({ key: what }: DeltaEntry, revision: number, other: string): void {
    const why = `its changes at revision ${revision} differ from those in ${other}`;
    this.#addFinding({ id: 'differs', kind: 'failed', what, why, remedy: PROOF_REMEDY });
  }

  async #withSpool(work: (directory: string) => Promise<void>): Promise<void> {
    await using scratch = await makeScratch(this.#options.scratchDir);
    await work(scratch.path);
  }

  /** Runs the test restores. For the one with the newest state, it also checks that the restored database is usable. */
  async #prove(): Promise<void> {
    const {
      store,
      inventory,
      scratchDir,
      scratchBytesMax,
      clusterHashes = [],
      worker,
      identities,
      signal,
    } = this.#options;
    const { onProgress, onProof, rehearse, witnessesMax = WITNESSES_DEFAULT } = this.#options;
    const witnesses = await ChainWitnesses.list(store, inventory.cluster, signal);
    const outcomeCheck = planOutcome(inventory, this.#options.scope ?? { kind: 'all' }, this.#scoped.targets);
    for (const target of this.#scoped.targets) {
      await this.#readFulls(target.fulls);
      await using unpacked = await this.#readFull(target.full);
      const copy = unpacked?.isCopy === true ? unpacked : undefined;
      // A local snapshot without compression or encryption should be copied only once. If a boot test follows, this test restore reads the
      // snapshot without copying it. The boot test then copies the snapshot, verifies its CRCs, and measures the time of a real restore.
      const isRehearsed =
        target === outcomeCheck.target && rehearse !== undefined && rehearse.obstacle(outcomeCheck.plan) === undefined;
      const chain = await proveChain({
        ...target,
        unpacked: isRehearsed ? unpacked : copy,
        hashesOfFulls: this.#hashesOfFulls.get(target),
        store,
        scratchDir,
        scratchBytesMax,
        identities,
        worker,
        signal,
        onProgress,
        witnesses: [...clusterHashes, ...(await witnesses.of(target, { witnessesMax, signal }))],
      });
      for (const finding of proofFindings(chain)) this.#addFinding(finding);
      // `restoreMs` is set only if the restore has completed.
      const isRebuilt = chain.verdict !== 'failed' && chain.restoreMs !== undefined;
      const record =
        target === outcomeCheck.target && isRebuilt ? await this.#proveOutcome(chain, outcomeCheck.plan, copy) : chain;
      this.#proofs.push(record);
      await onProof?.(record);
    }
    for (const { key, reason } of witnesses.damaged) {
      this.#addFinding({
        id: 'not-comparable',
        kind: 'note',
        what: key,
        why: `this hash recorded from etcd cannot be used: ${reason}`,
        remedy: 'No action is needed: this hash is used only for verification, and restores do not need it.',
      });
    }
  }

  async #proveOutcome(chain: ProofRecord, plan: RestorePlan, unpacked: UnpackedFull | undefined): Promise<ProofRecord> {
    const { store, inventory, identities, quotaBackendBytes, scratchDir, signal, onProgress, rehearse } = this.#options;
    const restore = { store, inventory, plan, unpacked, identities, quotaBackendBytes, scratchDir, signal, onProgress };
    let record = chain;
    await this.#checkObject(plan.full, async () => {
      const outcome = await proveOutcome(restore, rehearse);
      for (const finding of outcomeFindings(outcome, rehearse)) this.#addFinding(finding);
      record = withOutcome(chain, outcome);
    });
    return record;
  }

  /** Checks one object and converts its problems to findings. */
  async #checkObject({ key, timeline }: { key: string; timeline: number }, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (isUnreadableHere(error)) {
        this.#addFinding(unreadableFinding(key, error));
      } else if (await this.#wasRemoved(error, timeline)) {
        const why = 'it was deleted during the verification, and no backup needs it any more';
        this.#addFinding({
          id: 'removed',
          kind: 'note',
          what: key,
          why,
          remedy: 'No action is needed: garbage collection deleted it.',
        });
      } else if (error instanceof DamagedObjectError) {
        this.#damagedKeys.add(key);
        const remedy = error.code === 'STORE_NOT_FOUND' ? GONE_REMEDY : DAMAGE_REMEDY;
        this.#addFinding({
          id: error.code === 'STORE_NOT_FOUND' ? 'gone' : 'damaged',
          kind: 'damaged',
          what: key,
          why: error.rule,
          remedy,
        });
      } else throw error;
    }
  }

  async #wasRemoved(error: unknown, timelineNumber: number): Promise<boolean> {
    const { store, inventory, signal } = this.#options;
    const timeline = inventory.timelines.find((found) => found.timeline === timelineNumber)!;
    return await wasRemovedMeanwhile(error, { store, cluster: inventory.cluster, timeline, signal });
  }

  #addFinding(finding: Finding): void {
    this.#findings.push(finding);
    this.#options.onFinding?.(finding);
  }

  #reportProgress(phase: string, bytesRead: number): void {
    this.#bytesRead = bytesRead;
    this.#options.onProgress?.(phase, bytesRead, this.#bytesTotal);
  }
}

const DAMAGE_REMEDY =
  'Restores use other backups where possible. Find the cause (the disk, the store, or another program that writes to it), and take a full snapshot now.';
const LEASES_REMEDY =
  'Restores print a warning, and use a default TTL for any lease that is recorded only in this file. Find the cause (the disk, the store, or another program that writes to it), and take a full snapshot now.';
const GONE_REMEDY =
  'The object was lost or deleted. Restores use other backups where possible. Find the cause, and take a full snapshot now.';

/**
 * Returns the revision digests that each delta must match, by the key of the delta. A full snapshot records a digest of its last revision,
 * and every delta that contains that revision must match it. The digest in the delta's own footer is verified when the delta is read.
 */
function claimsFor(inventory: Inventory, deltas: readonly DeltaEntry[]): Map<string, DigestClaim[]> {
  const timelines = new Map<number, TimelineInventory>(inventory.timelines.map((found) => [found.timeline, found]));
  const claims = new Map<string, DigestClaim[]>();
  for (const { key, timeline, first, last } of deltas) {
    const fulls = timelines.get(timeline)?.fulls ?? [];
    const found = fulls.flatMap((full): DigestClaim[] => {
      const { lastRevisionDigest: digest } = full.manifest;
      return digest === null || full.revision < first || full.revision > last
        ? []
        : [{ revision: full.revision, digest, key: full.key }];
    });
    if (found.length > 0) claims.set(key, found);
  }
  return claims;
}

/** Reports what can still be restored. `before` has the restorable ranges with the damaged objects, and `left` without them. */
function remainderFinding(before: readonly RestorableRange[], left: readonly RestorableRange[]): Finding {
  const describe = (found: typeof left): string[] => found.map(({ timeline, from, to }) => `${timeline}/${from}-${to}`);
  if (describe(before).join() === describe(left).join()) {
    const why = 'everything can still be restored from other backups';
    return {
      id: 'left',
      kind: 'note',
      what: 'the damage',
      why,
      remedy: 'Restores skip the damaged objects automatically.',
    };
  }
  const still = left.map(({ timeline, from, to }) => `${from} to ${to} (timeline ${timeline})`).join(', ');
  const why = `without the damaged objects, these revisions can be restored: ${still === '' ? 'none' : still}`;
  return {
    id: 'left',
    kind: 'partial',
    what: 'what is left',
    why,
    remedy: 'Take a full snapshot now: `etcd-ops snapshot --once --like-daemon`.',
  };
}

/** Returns the findings of a test restore: why it failed or was inconclusive, and which comparisons were not possible. */
function proofFindings(record: ProofRecord): Finding[] {
  const { verdict, full, to, problem, comparisons = [], isUnreadable: lacksKey = false } = record;
  const findings: Finding[] = [];
  const what = `the chain ${full} to ${to}`;
  // An open proof has `comparisons` only if the restore itself has completed.
  const hasNothingToCompare = verdict === 'open' && record.comparisons !== undefined;
  const recordedProblem = problem === undefined ? verdict : withoutObjectKey(full, problem);
  const why = hasNothingToCompare
    ? `it was restored up to revision ${to}, but not yet compared with etcd`
    : recordedProblem;
  if (verdict === 'failed') findings.push({ id: 'differs', kind: 'failed', what, why, remedy: PROOF_REMEDY });
  else if (verdict === 'open') {
    const remedy = lacksKey
      ? UNREADABLE_REMEDY
      : 'These backups can be compared with etcd once the next full snapshot, or the next data hash that etcd computes, has been uploaded.';
    findings.push({ id: lacksKey ? 'unreadable' : 'unproven', kind: lacksKey ? 'partial' : 'note', what, why, remedy });
  }
  for (const { outcome, key, with: other, revision, reason } of comparisons) {
    if (outcome !== 'unusable') continue;
    const remedy =
      'No action is needed: this comparison was skipped, which does not mean that the backups are damaged.';
    findings.push({
      id: 'not-comparable',
      kind: 'note',
      what: key ?? `the ${other} at ${revision}`,
      why: `unusable: ${reason}`,
      remedy,
    });
  }
  return findings;
}
