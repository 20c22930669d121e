import { isDeepStrictEqual } from 'node:util';
import { readFingerprints, readRepositoryProblems, type RepositoryReading } from '@etcd-ops/health';
import type { ClusterSpec, ClusterReport } from '@etcd-ops/bus';
import {
  listingCacheOf,
  listProofs,
  monotonicMs,
  orError,
  readClusterRecord,
  responseTimeout,
  type Identities,
  type ObjectStore,
} from '@etcd-ops/core';
import type { IdentityLoader, ServiceContext } from '@etcd-ops/service-kit';
import { acceptVerify, specOf } from '../accept-request.ts';
import { ChainProbe } from '../reconcile/chain-probe.ts';
import { InheritedAlarms } from '../reconcile/inherited-alarms.ts';
import { mayRepair, RepositoryRepair } from '../reconcile/repository-repair.ts';
import { LASTING as RESOLVED_BY_TIME, type RepositorySource } from './repository-readings.ts';

/** Timeout for inspecting one repository. The other repositories in the same store wait meanwhile. */
const READING_TIMEOUT_MS = 120_000;
const PROBE_TIMEOUT_MS = 15_000;
/** While an object is damaged, the whole repository is listed at this interval, to detect that the object was deleted or restored. */
const DAMAGED_LISTING_MS = 10 * 60_000;
/** Minimum interval between two requests for a test restore of one repository. */
const REQUEST_AGAIN_MS = 6 * 3_600_000;
/** The tolerance for the time of a test restore, which comes from another host's clock, and whose record is uploaded a little later. */
const PROOF_DELAY_MS = 5 * 60_000;
/** The problems that end only with a test restore, with `gc confirm`, or with the passing of time. */
const WAITING_PROBLEMS = new Set(['nothing-proven', 'settings-weakened', ...RESOLVED_BY_TIME]);

/**
 * Inspects the repository of one cluster for problems, and repairs what it can. `RepositoryReadings` schedules the inspections. The method
 * `read` inspects the whole repository, and its result is called a *reading*. The method `confirm` is a *probe*: a cheap check that the
 * last reading is still valid.
 */
export class RepositoryReader implements RepositorySource {
  readonly #context: ServiceContext;
  readonly #loadIdentities: IdentityLoader;
  readonly #stop: AbortSignal;
  /** When a test restore was last requested, by whether a decryption key was available at that time. */
  readonly #requestedMs = new Map<boolean, number>();
  readonly #alarms = new InheritedAlarms();
  /** The repair keeps state about one store, so it is replaced when the cluster's store changes. */
  #repair: { store: string; repair: RepositoryRepair } | undefined;
  /** The state of the repository that the probes compare against. It is set only if the last inspection left nothing to repair. */
  #lastIntact: { settings: string; probe: ChainProbe; record: unknown } | undefined;
  /**
   * True if repairs were not allowed during the last inspection. That inspection may have found lost backups without being able to record
   * the loss. A new inspection is therefore forced as soon as repairs are allowed again.
   */
  #isRepairDeferred = false;
  /** The maximum age of a cached listing of the store that the next inspection may use. */
  #listingAgeMs = Infinity;

  constructor(context: ServiceContext, loadIdentities: IdentityLoader, stop: AbortSignal) {
    this.#context = context;
    this.#loadIdentities = loadIdentities;
    this.#stop = stop;
  }

  async read(report: ClusterReport, recent: RepositoryReading | undefined): Promise<RepositoryReading | undefined> {
    try {
      const spec = specOf(this.#context, report.cluster);
      const signal = AbortSignal.any([this.#stop, responseTimeout(READING_TIMEOUT_MS)]);
      if (recent !== undefined && (await this.#isStillWaiting(spec, recent, signal))) return recent;
      const { reading, contents } = await this.#inspect(spec, report, signal);
      // Without contents, the repository could not be read, so there is nothing to repair.
      if (contents === undefined) return reading;
      const store = await this.#context.openStore(spec.store);
      if (this.#repair?.store !== store.description) {
        this.#repair = { store: store.description, repair: new RepositoryRepair(this.#context) };
      }
      this.#isRepairDeferred = !mayRepair(spec, report);
      const isChanged = await this.#repair.repair
        .reconcile({ ...contents, spec, store, line: report, reading, signal })
        .catch((error: unknown) => {
          if (!this.#stop.aborted) {
            this.#context.logger.warn('repair-failed', { cluster: spec.name, error });
          }
        });
      const identities = (): Promise<Identities | undefined> => this.#loadIdentities(spec.name);
      const { inventory } = contents;
      const hasEndedAlarm = await this.#alarms.review({ spec, report, store, inventory, identities, signal });
      if (isChanged !== true && !hasEndedAlarm) return reading;
      // The repository was just changed, so inspect it again with a new listing.
      this.#listingAgeMs = 0;
      return (await this.#inspect(spec, report, signal)).reading;
    } catch (error) {
      return this.#logFailure(report.cluster, error);
    }
  }

  async confirm(report: ClusterReport): Promise<boolean> {
    try {
      const spec = specOf(this.#context, report.cluster);
      // Returning false forces a complete inspection.
      if (this.#isRepairDeferred && mayRepair(spec, report)) return false;
      const settings = settingsFingerprint(spec, await readFingerprints(spec));
      if (this.#lastIntact?.settings !== settings) return false;
      const signal = AbortSignal.any([this.#stop, responseTimeout(PROBE_TIMEOUT_MS)]);
      return await this.#lastIntact.probe.confirm(await this.#context.openStore(spec.store), report.durable, signal);
    } catch {
      // If this quick check of the repository throws, count it as failed. A complete inspection then follows, and reports the cause.
      return false;
    }
  }

  async #inspect(
    spec: ClusterSpec,
    { cluster, durable }: ClusterReport,
    signal: AbortSignal,
  ): ReturnType<typeof readRepositoryProblems> {
    let loadedIdentities: Promise<Identities | undefined> | undefined;
    const prover = {
      // Ignore a decryption key that cannot be read. The test restore then fails, and reports the cause.
      identities: () => (loadedIdentities ??= this.#loadIdentities(cluster).catch(() => undefined)),
      requestProof: spec.proof.enabled ? (hasKey: boolean) => this.#requestProof(cluster, hasKey, signal) : undefined,
    };
    const recipients = await readFingerprints(spec);
    const beganMs = performance.now();
    let listingUsed: { state: symbol; isFresh: boolean } | undefined;
    const read = (listingAgeMsMax: number): ReturnType<typeof readRepositoryProblems> => {
      const open = async (): Promise<ObjectStore> => {
        const cache = listingCacheOf(await this.#context.openStore(spec.store), cluster);
        if (listingAgeMsMax === 0) cache.expire();
        // `whole` is the maximum age of the complete listing. `others: 0` refreshes the listing of each single folder.
        const view = await cache.view({ whole: listingAgeMsMax, others: 0 }, signal);
        listingUsed = { state: cache.state, isFresh: cache.isListedSince(beganMs) };
        return view;
      };
      return readRepositoryProblems(open, { cluster, durable, recipients, prover, nowMs: Date.now(), signal });
    };
    this.#lastIntact = undefined;
    let inspection = await read(this.#listingAgeMs);
    // Never report or repair a problem based on a cached listing. List the store again first.
    if (!isIntact(inspection.reading) && listingUsed?.isFresh === false) inspection = await read(0);
    this.#listingAgeMs = inspection.reading.problems.some(({ id }) => id === 'damaged') ? DAMAGED_LISTING_MS : Infinity;
    if (inspection.contents !== undefined && isIntact(inspection.reading)) {
      const probe = new ChainProbe(inspection.contents.inventory, listingUsed!.state);
      this.#lastIntact = {
        settings: settingsFingerprint(spec, recipients),
        probe,
        record: inspection.contents.backups.record,
      };
    }
    return inspection;
  }

  /** Returns whether only `WAITING_PROBLEMS` remain. They can last for months, so they must not cause an inspection every minute. */
  async #isStillWaiting(spec: ClusterSpec, { problems, at }: RepositoryReading, signal: AbortSignal): Promise<boolean> {
    const ids = new Set(problems.map(({ id }) => id));
    const lastIntact = this.#lastIntact;
    if (lastIntact === undefined || [...ids].some((id) => !WAITING_PROBLEMS.has(id))) return false;
    // `gc confirm` ends this problem by changing the cluster's record.
    if (ids.has('settings-weakened')) {
      const store = await this.#context.openStore(spec.store);
      const record = await orError(() => readClusterRecord(store, spec.name, { signal }));
      if (!isDeepStrictEqual(record, lastIntact.record)) return false;
    }
    return !ids.has('nothing-proven') || (await this.#isStillUntested(spec, at, signal));
  }

  /** Returns true only if the cluster has no key file of its own, and no test restore was recorded since the inspection. */
  async #isStillUntested(spec: ClusterSpec, inspectedAt: string, signal: AbortSignal): Promise<boolean> {
    if (spec.identityFile !== undefined) return false;
    const proofs = await listProofs(await this.#context.openStore(spec.store), spec.name, { signal }).catch(
      () => undefined,
    );
    const sinceMs = Date.parse(inspectedAt) - PROOF_DELAY_MS;
    // An `edge` record is not a test restore.
    return proofs?.every(({ proof, provedAtMs }) => proof === 'edge' || provedAtMs < sinceMs) === true;
  }

  async #requestProof(cluster: string, hasKey: boolean, signal: AbortSignal): Promise<void> {
    if (monotonicMs() - (this.#requestedMs.get(hasKey) ?? 0) < REQUEST_AGAIN_MS) return;
    await acceptVerify({ cluster, depth: 'prove' }, this.#context, signal).then(
      () => this.#requestedMs.set(hasKey, monotonicMs()),
      (error: unknown) => this.#logFailure(cluster, error),
    );
  }

  #logFailure(cluster: string, error: unknown): undefined {
    if (!this.#stop.aborted) this.#context.logger.warn('request-failed', { endpoint: 'fleet', cluster, error });
  }
}

function isIntact({ invariants }: RepositoryReading): boolean {
  return invariants !== undefined && !Object.values(invariants).includes('no');
}

function settingsFingerprint({ store, retention }: ClusterSpec, recipients: readonly string[] | undefined): string {
  return JSON.stringify([store, retention, recipients]);
}
