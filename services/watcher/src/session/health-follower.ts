import { describeEtcd, outageStart, urlsFromHere, withProblemTimes, type Assessment } from '@etcd-ops/health/members';
import { expiresSoon } from '@etcd-ops/health';
import { failureOf, type ClusterSpec, type EtcdFacts } from '@etcd-ops/bus';
import { describeError, isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import {
  certificateEnds,
  findUnreadableTlsFile,
  peerCertificateEnds,
  type CertificateEnd,
  type EtcdAccess,
} from '@etcd-ops/etcd-client';
import type { Logger, ServiceContext } from '@etcd-ops/service-kit';
import type { HealthMetrics } from '../health-metrics.ts';
import type { Reading } from './cluster-poll.ts';
import type { MemberTracker } from './member-tracker.ts';

/** The interval between health checks grows by this much for each cluster, so that even a thousand clusters cause little load. */
const PAUSE_MS_PER_CLUSTER = 1_000;
const PAUSE_MS_MIN = 5_000;
const PAUSE_MS_MAX = 60_000;
/** Maximum interval between health checks while the cluster has a problem. */
const TROUBLE_PAUSE_MS = 10_000;
const CERTIFICATES_PERIOD_MS = 600_000;
/** The interval for reading peer certificates. It is long because etcd rejects the TLS handshake at a peer URL, and logs each rejection. */
const PEER_CERTIFICATES_PERIOD_MS = 3_600_000;
/** The interval for reading a certificate that expires soon. It is short, so that the warning ends soon after a renewal. */
const EXPIRING_PERIOD_MS = 60_000;

export interface HealthFollowerOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  logger: Logger;
  metrics: HealthMetrics;
  members: MemberTracker;
  signal: AbortSignal;
  onFacts: (facts: EtcdFacts) => void;
  /** Called after each check with the endpoints of the members whose data differs from the majority's. */
  onDiverged: (endpoints: string[]) => void;
  /** Returns the endpoint that the capture uses. */
  watched: () => string | undefined;
}

/** Polls the state of every member alongside capture. The console, commands, metrics and notifications use the results. */
export class HealthFollower implements Disposable {
  readonly #options: HealthFollowerOptions;
  /** The cached expiry times (`ends`) of the certificates on client connections, and when they were read. */
  readonly #clientCertificates = { atMs: -Infinity, everyMs: CERTIFICATES_PERIOD_MS, ends: [] as CertificateEnd[] };
  readonly #peerCertificates = { atMs: -Infinity, everyMs: PEER_CERTIFICATES_PERIOD_MS, ends: [] as CertificateEnd[] };
  #facts: EtcdFacts | undefined;
  #unreadableFile: string | undefined;

  constructor(options: HealthFollowerOptions) {
    this.#options = options;
  }

  [Symbol.dispose](): void {
    this.#options.metrics.forget(this.#options.spec.name);
  }

  /** Reads the state of all members and publishes it. The promise never rejects. */
  async read(): Promise<Reading> {
    const { spec, context, logger, metrics, members, signal, onDiverged, watched } = this.#options;
    const { clock, etcd, clusters } = context;
    const startedAt = new Date(clock.now()).toISOString();
    // Fallback endpoints are searched only at the first failure. If some are found, the read is repeated with them.
    const mayFallBack = etcd.fallbackEndpoints(spec) === undefined && this.#facts?.silentSince === undefined;
    try {
      // Read the certificates before querying the members, because the query fails once the certificates have expired.
      await this.#readCertificates(this.#clientCertificates, (access) => certificateEnds(access, signal));
      await using loan = await etcd.borrow(spec, { signal });
      this.#unreadableFile = findUnreadableTlsFile(loan.cluster.access);
      const assessment = await members.read(loan.cluster, signal);
      metrics.assessed(spec.name, assessment);
      // Carry over from the previous facts when each silent member last responded, and since when each problem has existed.
      this.#publish(withProblemTimes(withLastAnswers(describeEtcd(assessment), this.#facts), this.#facts));
      onDiverged(divergedEndpoints(assessment, watched()));
      const peerUrls = assessment.members.flatMap((member) => member.peerUrls);
      await this.#readCertificates(this.#peerCertificates, (access) =>
        peerCertificateEnds(urlsFromHere(peerUrls, access.endpoints), access, signal),
      );
      const { endpoints } = assessment.facts;
      const isWell = assessment.writable.value === 'yes' && endpoints.every(({ failure }) => !failure);
      return { statuses: endpoints.flatMap(({ status }) => status ?? []), pauseMs: pauseFor(clusters.size, isWell) };
    } catch (error) {
      const needsFallback = mayFallBack && !signal.aborted && isEtcdOpsError(error, 'ETCD_UNREACHABLE');
      if (needsFallback && (await members.findFallback(signal))) return await this.read();
      if (!signal.aborted) {
        metrics.assessed(spec.name, undefined);
        // Log at debug level only, because the code that watches the cluster already logs outages.
        logger.debug('members-unseen', { reason: describeError(error) });
        this.#noteFailure(error, startedAt);
      }
      return { statuses: [], pauseMs: pauseFor(clusters.size, false) };
    }
  }

  /** Records since when etcd has not responded. A watch on a frozen etcd stays open for a while, so capture would notice it late. */
  #noteFailure(error: unknown, at: string): void {
    if (this.#facts === undefined) return;
    // The start of an outage is kept from the first failure. Any other error clears it, because etcd has then responded.
    const silentSince = outageStart(this.#facts) ?? at;
    const { silentSince: _since, silentBecause: _earlier, problemsSince: _, ...facts } = this.#facts;
    const isSilent = isEtcdOpsError(error, 'ETCD_UNREACHABLE') || isEtcdOpsError(error, 'ETCD_TIMEOUT');
    this.#publish(isSilent ? { ...facts, silentSince, silentBecause: failureOf(error) } : facts);
  }

  async #readCertificates(
    cache: { atMs: number; everyMs: number; ends: CertificateEnd[] },
    read: (access: EtcdAccess) => Promise<CertificateEnd[]>,
  ): Promise<void> {
    const { spec, context, metrics } = this.#options;
    const nowMs = context.clock.now();
    const everyMs = cache.ends.some(({ endMs }) => expiresSoon(endMs, nowMs)) ? EXPIRING_PERIOD_MS : cache.everyMs;
    if (monotonicMs(context.clock) - cache.atMs < everyMs) return;
    cache.atMs = monotonicMs(context.clock);
    const current = await read(await context.etcd.accessOf(spec));
    // A member that is down keeps its last known certificate, so that an outage does not look like a renewal.
    const isDown =
      this.#facts?.silentSince !== undefined ||
      this.#facts?.members.some(({ version }) => version === undefined) === true;
    const unread = cache.ends.filter(({ endpoint }) => isDown && !current.some((end) => end.endpoint === endpoint));
    cache.ends = [...current, ...unread];
    metrics.certificates(spec.name, [...this.#clientCertificates.ends, ...this.#peerCertificates.ends]);
    if (this.#facts !== undefined) this.#publish(this.#facts);
  }

  #publish(facts: EtcdFacts): void {
    this.#facts = facts;
    const [earliest] = [...this.#clientCertificates.ends, ...this.#peerCertificates.ends].toSorted(
      (left, right) => left.endMs - right.endMs,
    );
    const certificate = earliest && {
      kind: earliest.certificate,
      endpoint: earliest.endpoint,
      endsAt: new Date(earliest.endMs).toISOString(),
    };
    const unreadableFile = this.#unreadableFile;
    this.#options.onFacts({ ...facts, ...(certificate && { certificate }), ...(unreadableFile && { unreadableFile }) });
  }
}

/**
 * Returns the endpoints of diverged members, which capture must avoid. In a split brain, capture stays with the members that it currently
 * watches, because only a user may decide which side is right.
 */
function divergedEndpoints({ members, facts }: Assessment, watched: string | undefined): string[] {
  const otherSides = facts.sides?.filter((side) => !side.members.some(({ endpoint }) => endpoint === watched));
  const diverged = otherSides?.flatMap((side) => side.members) ?? members.filter(({ sound }) => sound.value === 'no');
  return diverged.flatMap(({ endpoint }) => endpoint ?? []);
}

function pauseFor(clusters: number, isWell: boolean): number {
  return Math.min(Math.max(PAUSE_MS_MIN, clusters * PAUSE_MS_PER_CLUSTER), isWell ? PAUSE_MS_MAX : TROUBLE_PAUSE_MS);
}

/** Adds the time of the last response to each member that did not respond. Such a member has no `version`. */
export function withLastAnswers(facts: EtcdFacts, before: EtcdFacts | undefined): EtcdFacts {
  const members = facts.members.map((member) => {
    const previous = before?.members.find(({ name }) => name === member.name);
    // If the member responded in the previous poll, that poll's time is its last response. Otherwise the older time is kept.
    const answeredAt = previous?.version === undefined ? previous?.answeredAt : before?.at;
    return member.version !== undefined || answeredAt === undefined ? member : { ...member, answeredAt };
  });
  return { ...facts, members };
}
