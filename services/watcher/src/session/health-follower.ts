import type { ClusterSpec, EtcdFacts } from '@etcd-ops/bus';
import { describeError } from '@etcd-ops/core';
import {
  askHealth,
  memberWords,
  namedAlarms,
  quotaOf,
  type CallOptions,
  type MemberHealth,
  type MemberInfo,
} from '@etcd-ops/etcd-client';
import { etcdAccess, type Logger, type ServiceContext } from '@etcd-ops/service-kit';

/** A capture that begins has more urgent requests. */
const FIRST_LOOK_MS = 5_000;
const LOOK_MS = 60_000;
/** Sooner, while something is wrong. */
const TROUBLE_LOOK_MS = 10_000;
/** Before 3.6, the quota is only in the metrics, which are large. */
const QUOTA_MS = 3_600_000;
const CALL: CallOptions = { timeoutMs: 5_000 };

export interface HealthFollowerOptions {
  spec: ClusterSpec;
  context: ServiceContext;
  logger: Logger;
  signal: AbortSignal;
  onFacts: (facts: EtcdFacts) => void;
}

/** Asks every member for its state, beside the capture: for the pages and commands that show the cluster. */
export async function followHealth({ spec, context, logger, signal, onFacts }: HealthFollowerOptions): Promise<void> {
  const { clock, etcd } = context;
  const quotas = new Map<string, { atMs: number; bytes: number | undefined }>();
  let pauseMs = FIRST_LOOK_MS;
  while (!signal.aborted) {
    // The random part spreads the clusters of a watcher that takes over a hundred of them at once.
    await clock.sleep(pauseMs * (1 + Math.random()), signal).catch(() => undefined);
    if (signal.aborted) return;
    try {
      await using loan = await etcd.borrow(spec, { signal });
      const [list, asked] = await Promise.all([
        loan.cluster.memberList({ ...CALL, signal }),
        Promise.all(loan.cluster.members().map((member) => askHealth(member, { ...CALL, signal }))),
      ]);
      const quotaBytes = await lowestQuota(asked, { spec, quotas, nowMs: clock.now() });
      const facts = describeEtcd(list, asked);
      onFacts({
        at: new Date(clock.now()).toISOString(),
        ...facts,
        ...(quotaBytes === undefined ? {} : { quotaBytes }),
      });
      const isWell = facts.alarms.length === 0 && facts.members.every(({ version }) => version !== undefined);
      pauseMs = isWell ? LOOK_MS : TROUBLE_LOOK_MS;
    } catch (error) {
      if (signal.aborted) return;
      // Outages are reported by the capture.
      logger.debug({ reason: describeError(error) }, 'Could not read the state of the members');
      pauseMs = TROUBLE_LOOK_MS;
    }
  }
}

/** A member whose address is not among the endpoints is unknown, not down: it is left out. */
export function describeEtcd(
  list: readonly MemberInfo[],
  asked: readonly Pick<MemberHealth, 'status' | 'latencyMs'>[],
): Pick<EtcdFacts, 'members' | 'alarms'> {
  const statuses = asked.flatMap(({ status }) => status ?? []);
  const newest = statuses.reduce((most, { raftIndex }) => (raftIndex > most ? raftIndex : most), 0n);
  const silent = asked.length - statuses.length;
  const missing = list.filter(({ id }) => !statuses.some(({ memberId }) => memberId === id));
  const wordOf = memberWords(list);
  const answering = list.flatMap(({ id, isLearner, peerUrls }): EtcdFacts['members'] => {
    const found = asked.find(({ status }) => status?.memberId === id);
    if (found?.status === undefined) return [];
    const { version, isLeader, dbBytes, dbInUseBytes, raftAppliedIndex } = found.status;
    const lag = newest > raftAppliedIndex ? Number(newest - raftAppliedIndex) : 0;
    return [
      {
        name: wordOf(id),
        version,
        databaseBytes: dbBytes,
        inUseBytes: dbInUseBytes,
        raftLag: lag,
        ...peerOf(peerUrls),
        ...(isLeader ? { leader: true as const } : {}),
        ...(isLearner ? { learner: true as const } : {}),
        ...(found.latencyMs === undefined ? {} : { latencyMs: found.latencyMs }),
      },
    ];
  });
  // Each endpoint without an answer is one of the missing members.
  const down = missing.slice(0, silent).map(({ id, isLearner, peerUrls }): EtcdFacts['members'][number] => ({
    name: wordOf(id),
    ...peerOf(peerUrls),
    ...(isLearner ? { learner: true } : {}),
  }));
  return {
    members: [...answering, ...down].toSorted((left, right) =>
      left.name.localeCompare(right.name, 'en', { numeric: true }),
    ),
    alarms: namedAlarms(statuses, wordOf),
  };
}

function peerOf([peerUrl]: readonly string[]): { peerUrl?: string } {
  return peerUrl === undefined ? {} : { peerUrl };
}

interface QuotaOptions {
  spec: ClusterSpec;
  quotas: Map<string, { atMs: number; bytes: number | undefined }>;
  nowMs: number;
}

/** Returns the lowest quota of the members. */
async function lowestQuota(
  asked: readonly MemberHealth[],
  { spec, quotas, nowMs }: QuotaOptions,
): Promise<number | undefined> {
  const found = await Promise.all(
    asked.map(async ({ endpoint, status }) => {
      if (status === undefined || status.quotaBytes !== undefined) return status?.quotaBytes;
      const known = quotas.get(endpoint);
      if (known !== undefined && nowMs - known.atMs < QUOTA_MS) return known.bytes;
      const bytes = await quotaOf(endpoint, etcdAccess(spec));
      quotas.set(endpoint, { atMs: nowMs, bytes });
      return bytes;
    }),
  );
  const quotaBytes = found.filter((bytes) => bytes !== undefined && bytes > 0) as number[];
  return quotaBytes.length === 0 ? undefined : Math.min(...quotaBytes);
}
