import type { Assessment } from '@etcd-ops/health/members';
import type { CertificateEnd } from '@etcd-ops/etcd-client';
import type { Metrics } from '@etcd-ops/service-kit';

const ALARMS = ['NOSPACE', 'CORRUPT'] as const;
const DAY_MS = 86_400_000;

/** The values that the gauges need, with undefined for unknown. Whole assessments of a thousand clusters would use too much memory. */
interface Health {
  hasLeader: boolean | undefined;
  membersDiffer: boolean | undefined;
  quotaShare: number | undefined;
  alarms: string[] | undefined;
}

/**
 * Exports metrics for the health of the clusters that this process captures. If a value is unknown, its time series is removed, because
 * both 0 and the last known value would be misleading.
 */
export class HealthMetrics {
  readonly #health = new Map<string, Health | undefined>();
  readonly #certificates = new Map<string, readonly CertificateEnd[]>();

  constructor(metrics: Metrics) {
    const gauges = createGauges(metrics);
    metrics.onScrape(() => this.#collect(gauges));
  }

  /** Updates the gauges of a cluster. `assessment` is undefined if the cluster could not be queried. */
  assessed(cluster: string, assessment: Assessment | undefined): void {
    this.#health.set(cluster, assessment && healthOf(assessment));
  }

  certificates(cluster: string, ends: readonly CertificateEnd[]): void {
    this.#certificates.set(cluster, ends);
  }

  /** Removes the series of a cluster that this process no longer watches. */
  forget(cluster: string): void {
    this.#health.delete(cluster);
    this.#certificates.delete(cluster);
  }

  #collect(gauges: ReturnType<typeof createGauges>): void {
    for (const gauge of Object.values(gauges)) gauge.reset();
    for (const [cluster, health] of this.#health) {
      const { hasLeader, membersDiffer, quotaShare, alarms } = health ?? {};
      gauges.assessed.set({ cluster }, Number(hasLeader !== undefined));
      if (hasLeader !== undefined) gauges.hasLeader.set({ cluster }, Number(hasLeader));
      if (membersDiffer !== undefined) gauges.membersDiffer.set({ cluster }, Number(membersDiffer));
      if (quotaShare !== undefined) gauges.quotaUsed.set({ cluster }, quotaShare);
      if (alarms === undefined) continue;
      for (const alarm of ALARMS) gauges.alarm.set({ cluster, alarm }, Number(alarms.includes(alarm)));
    }
    for (const [cluster, ends] of this.#certificates) {
      for (const { endMs, ...labels } of ends) gauges.expiry.set({ cluster, ...labels }, (endMs - Date.now()) / DAY_MS);
    }
  }
}

function healthOf({ leader, equal, members, majority, alarms }: Assessment): Health {
  const quotaShares = members.flatMap(({ quotaShare }) => quotaShare ?? []);
  // The periodic health poll requests no hashes, so it may stay unknown whether the members have equal data. The gauge for diverged members
  // is set to 0 if all voting members report consistent revisions.
  const votersAgree = majority.length > 0 && members.every((member) => member.isLearner || majority.includes(member));
  return {
    hasLeader: leader.value === 'unknown' ? undefined : leader.value === 'yes',
    // The result is true if the members differ, false if they agree, and undefined if neither is known.
    membersDiffer: equal.value === 'no' || (votersAgree ? false : undefined),
    quotaShare: quotaShares.length === 0 ? undefined : Math.max(...quotaShares),
    // Every member lists the alarms in its status.
    alarms: members.some(({ status }) => status !== undefined) ? alarms.map(({ kind }) => kind) : undefined,
  };
}

function createGauges(metrics: Metrics) {
  const labels = { cluster: 'cluster' } as const;
  const zeros = 'expected';
  return {
    assessed: metrics.gauge({
      name: 'cluster_assessed',
      help: '1 if the most recent check of the etcd members could determine whether the cluster has a leader. Other health metrics are left out while their value is unknown.',
      labels,
      zeros,
    }),
    hasLeader: metrics.gauge({
      name: 'cluster_has_leader',
      help: '0 if the cluster is known to have no leader.',
      labels,
      zeros,
    }),
    membersDiffer: metrics.gauge({
      name: 'cluster_members_differ',
      help: '1 if members report different revisions at the same raft index. This check does not compare the hashes of their data.',
      labels,
      zeros,
    }),
    quotaUsed: metrics.gauge({
      name: 'cluster_quota_used_ratio',
      help: 'Database size as a fraction of the quota, for the member that is closest to its quota.',
      labels,
      zeros,
    }),
    alarm: metrics.gauge({
      name: 'cluster_alarm',
      help: '1 while this etcd alarm is active.',
      labels: { ...labels, alarm: ALARMS },
      zeros,
    }),
    expiry: metrics.gauge({
      name: 'cluster_certificate_expiry_days',
      help: "Days until a certificate expires, or a negative number if it has expired. Covers etcd-ops' client certificate, the certificate of each endpoint and peer URL, and their CAs.",
      labels: { ...labels, certificate: ['client', 'server', 'peer', 'ca'], endpoint: 'endpoint' },
      zeros,
    }),
  };
}
