import {
  readAccessWithRecord,
  surveyCluster,
  urlsFromHere,
  type Assessment,
  type QuotaCache,
} from '@etcd-ops/health/members';
import { findProblems, OUTAGE_IDS, summarizeLease, type HealthProblem } from '@etcd-ops/health';
import { failureOf, type ClusterSpec, type LeaseFacts } from '@etcd-ops/bus';
import {
  lastWriter,
  monotonicMs,
  readInventory,
  renewalDueMs,
  responseTimeout,
  withFreshEnd,
  type Clock,
  type ObjectStore,
  type WriterEntry,
} from '@etcd-ops/core';
import { EtcdMember } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import type { Survey } from '@etcd-ops/alerting';
import type { WriterPoll } from '@etcd-ops/writer';

/** How often a standby reads the daemons' leases in the store. A clean stop of the active daemon is noticed within this time. */
const READ_EVERY_MS = 20_000;
/** After this time without a renewal, a standby looks for later uploads. It is shorter than the limit at which it would page. */
const LIST_AFTER_MS = 210_000;
const PROBE_EVERY_MS = 10_000;
const TIMEOUT_MS = 5_000;
/** How long a failover may take after a crash, counted from the first time that the active daemon failed to renew its lease. */
const TAKEOVER_MS = 150_000;

/**
 * Lets a standby monitor the cluster while no daemon is active. This matters if etcd loses its quorum and the active daemon's host fails at
 * the same time. No standby takes over during an outage of etcd, so nothing else would report the outage.
 */
export class StandbyObserver {
  readonly #spec: ClusterSpec;
  readonly #writers: WriterPoll;
  readonly #clock: Clock;
  readonly #probes;
  #probeDueMs = -Infinity;
  #hasNoQuorum = false;
  /** Since when no daemon has been backing up the cluster, or undefined while one is. */
  #unattendedSinceMs: number | undefined;
  #entries: readonly WriterEntry[] = [];
  #renewalSeenMs = 0;
  /** When the store received the newest delta, by its own clock, and when that is read again. */
  readonly #upload = { atMs: 0, dueMs: -Infinity };

  constructor(spec: ClusterSpec, writers: WriterPoll, clock: Clock, probes = { assess, lacksLeader, lastUploadMs }) {
    this.#probes = probes;
    this.#spec = spec;
    this.#writers = writers;
    this.#clock = clock;
    this.#unattendedSinceMs = monotonicMs(clock);
  }

  /** Whether this standby sends alerts itself, instead of leaving that to the active daemon. */
  get isActiveSender(): boolean {
    return this.#unattendedSinceMs !== undefined || this.#hasNoQuorum;
  }

  /** Records that a daemon was active until just now. */
  noteAttended(): void {
    this.#unattendedSinceMs = undefined;
  }

  async survey(): Promise<Survey> {
    const found: HealthProblem[] = [];
    // While the store is unreachable, the last known state of the other daemons stays.
    await this.#readWriters().catch((error: unknown) => {
      found.push({ id: 'store-unreadable', facts: { failure: failureOf(error) } });
    });
    const [name, sinceMs] = [this.#spec.name, this.#unattendedSinceMs];
    // Another daemon is active, so only a loss of quorum is reported here.
    if (sinceMs === undefined) {
      // Without the store, this standby cannot see whether the active daemon has already sent an alert about the quorum.
      const lost = found.length === 0 ? await this.#checkQuorum() : [];
      this.#hasNoQuorum = lost.length > 0;
      return { clusters: new Map(this.#hasNoQuorum ? [[name, { found: lost }]] : []), problems: [], extent: 'standby' };
    }
    // No daemon is active, so this standby reports the state of etcd and of the store itself.
    const [members] = await Promise.all([this.#probes.assess(this.#spec), this.#readLastUpload()]);
    const { refusal } = this.#writers;
    if (refusal !== undefined) {
      found.push({ id: 'not-stored', facts: { failure: { of: 'delta', ...failureOf(refusal) } } });
    }
    // An outage of etcd or of the store explains why no standby has taken over.
    const isExplained =
      found.length > 0 ||
      findProblems({ members }, { nowMs: this.#clock.now() }).some(({ id }) => OUTAGE_IDS.includes(id));
    const isStuck = !isExplained && monotonicMs(this.#clock) - sinceMs > TAKEOVER_MS;
    return {
      clusters: new Map([[name, { members, found, lease: this.#lease() }]]),
      problems: isStuck ? [{ id: 'no-daemon', facts: {} }] : [],
      extent: 'standby',
    };
  }

  /**
   * Checks etcd's quorum even while another daemon seems to be active. That daemon may have failed together with the majority of the
   * members. Its lease in the store reveals that failure only after a minute.
   */
  async #checkQuorum(): Promise<HealthProblem[]> {
    const nowMs = monotonicMs(this.#clock);
    // A cheap probe for a leader comes first. While the quorum is known to be lost, every call asks all members.
    if (!this.#hasNoQuorum) {
      if (nowMs < this.#probeDueMs) return [];
      this.#probeDueMs = nowMs + PROBE_EVERY_MS;
      if (!(await this.#probes.lacksLeader(this.#spec).catch(() => false))) return [];
    }
    // Report only a confirmed loss of quorum. If this host's member is merely partitioned from the others, the loss is not confirmed, and
    // no alert is sent while another daemon is active.
    return findProblems({ members: await this.#probes.assess(this.#spec) }, { nowMs: this.#clock.now() }).filter(
      ({ id }) => id === 'no-quorum',
    );
  }

  /**
   * Summarises the lease, which counts as renewed when this standby first saw its newest record. A host with a wrong clock, or one that was
   * suspended, would otherwise page for a lease that has just been renewed. A writer has also run until its last upload, which may be
   * a whole renewal later.
   */
  #lease(): LeaseFacts {
    const renewedMs = this.#clock.now() - (monotonicMs(this.#clock) - this.#renewalSeenMs);
    const aheadMs = renewedMs - (lastWriter(this.#entries)?.modifiedAtMs ?? renewedMs);
    const lease = summarizeLease(this.#entries, aheadMs);
    const uploadedMs = Math.min(this.#clock.now(), this.#upload.atMs + aheadMs);
    const hasUploadedSince = uploadedMs > Date.parse(lease.renewedAt ?? '');
    return hasUploadedSince ? { ...lease, renewedAt: new Date(uploadedMs).toISOString() } : lease;
  }

  /** An ordinary failover ends before a page could be due, so the backups are listed only after a longer time without a daemon. */
  async #readLastUpload(): Promise<void> {
    const nowMs = monotonicMs(this.#clock);
    if (nowMs - this.#renewalSeenMs < LIST_AFTER_MS || nowMs < this.#upload.dueMs) return;
    this.#upload.dueMs = nowMs + READ_EVERY_MS;
    this.#upload.atMs = await this.#writers
      .openStore()
      .then((store) => this.#probes.lastUploadMs(store, this.#spec.name))
      .catch(() => this.#upload.atMs);
  }

  async #readWriters(): Promise<void> {
    const nowMs = monotonicMs(this.#clock);
    const entries = await this.#writers.read({ ageMsMax: READ_EVERY_MS, signal: responseTimeout(TIMEOUT_MS) });
    // A daemon counts as active until it has missed the renewal of its lease.
    const isAttended = entries.some(
      (one) => one.record.state === 'writes' && renewalDueMs(one) > this.#writers.storeNowMs,
    );
    if (lastWriter(entries)?.modifiedAtMs !== lastWriter(this.#entries)?.modifiedAtMs) this.#renewalSeenMs = nowMs;
    this.#entries = entries;
    this.#unattendedSinceMs = isAttended ? undefined : (this.#unattendedSinceMs ?? nowMs);
  }
}

/** Queries all members. Unlike `askMembers`, it also assesses a cluster in which no member responds. */
export async function assess(spec: ClusterSpec, quotas?: QuotaCache): Promise<Assessment | undefined> {
  const access = await readAccessWithRecord(spec);
  const cluster = await surveyCluster(access, undefined, 'never', quotas).catch(() => undefined);
  // The result stands if the cluster was reached, at the configured endpoints or at other addresses.
  if (cluster?.facts.failure === undefined || cluster.facts.elsewhere !== undefined) return cluster;
  // Also query the member addresses that were saved with the backups. The query above falls back to those addresses only if a majority of
  // the members is running. But even one surviving member shows that etcd is not entirely down.
  const endpoints = urlsFromHere(
    access.recorded?.members.flatMap(({ clientUrls }) => clientUrls) ?? [],
    access.endpoints,
  );
  const others = await surveyCluster({ ...access, endpoints }).catch(() => undefined);
  return others === undefined || others.facts.failure !== undefined ? cluster : others;
}

/** Returns whether etcd has no leader. It queries the last endpoint in the list, because the active daemon already polls the first one. */
async function lacksLeader(spec: ClusterSpec): Promise<boolean> {
  using member = new EtcdMember(spec.endpoints.at(-1)!, etcdAccess(spec));
  return (await member.status({ timeoutMs: TIMEOUT_MS })).leaderId === 0n;
}

async function lastUploadMs(store: ObjectStore, cluster: string): Promise<number> {
  const signal = responseTimeout(TIMEOUT_MS);
  const { timelines } = await readInventory(await withFreshEnd(store, cluster, signal), cluster, { signal });
  return timelines.at(-1)?.deltas.at(-1)?.modifiedAtMs ?? 0;
}
