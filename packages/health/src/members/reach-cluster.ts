import type { ClusterSpec } from '@etcd-ops/bus';
import {
  fallbackRecord,
  isEtcdOpsError,
  openStore,
  orError,
  readRecordedCluster,
  recordedVoters,
  responseTimeout,
  type ObjectStore,
  type RecordedCluster,
} from '@etcd-ops/core';
import type { EtcdAccess } from '@etcd-ops/etcd-client';
import { etcdAccess, type ServiceContext } from '@etcd-ops/service-kit';
import { assessCluster } from './assess-cluster.ts';
import type { Assessment } from './assessment.ts';
import type { MemberFacts } from './member-facts.ts';
import { isAmong } from './member-urls.ts';
import type { QuotaCache } from './quota-cache.ts';
import { MemberReader, type HashMode } from './read-members.ts';

/** Timeout for reading the recorded members, so that an unreachable store does not delay a request to etcd for long. */
const RECORD_MS = 5_000;
/** The timeout for a member to respond. A slower member is not used as an endpoint. The value allows for a TLS handshake on a busy host. */
const MEMBER_MS = 5_000;

/** Returns the cluster id and members recorded with the backups, or undefined if there are none or the store fails or is too slow. */
export async function tryReadRecordedCluster(
  store: ObjectStore,
  cluster: string,
): Promise<RecordedCluster | undefined> {
  return await readRecordedCluster(store, cluster, { signal: responseTimeout(RECORD_MS) }).catch(() => undefined);
}

/** Returns a cluster's connection settings. They include the recorded members, which are tried if the configured endpoints fail. */
export async function readAccessWithRecord(
  spec: ClusterSpec,
  open: (location: ClusterSpec['store']) => Promise<ObjectStore> = openStore,
): Promise<EtcdAccess> {
  const store = await open(spec.store).catch(() => undefined);
  const recorded = store && (await tryReadRecordedCluster(store, spec.name));
  await store?.close?.();
  return { ...etcdAccess(spec), recorded };
}

/**
 * Assesses a cluster just enough to choose which members to connect to. An etcd failure is returned in `facts.failure`. A split brain is
 * returned in `facts.sides`, one side for each separate cluster. `split: 'sides'` skips the slow comparison of what each has written.
 * @param quotas If given, the size of each database is also compared with its quota.
 * @throws EtcdOpsError as `MemberReader.observe`.
 */
export async function surveyCluster(
  access: EtcdAccess,
  signal?: AbortSignal,
  hash: HashMode = 'never',
  quotas: QuotaCache | false = false,
): Promise<Assessment> {
  using reader = new MemberReader(access, { timeoutMs: MEMBER_MS, electionMs: 0, quotas });
  return assessCluster(await reader.observe({ signal, hash, split: 'sides', isMajorityEnough: true }));
}

/**
 * Returns the endpoints for an ordinary etcd client. These are normally the configured endpoints. If the backed-up cluster can be reached
 * only through other members, it returns the endpoints of those members.
 */
export async function findReachableEndpoints(access: EtcdAccess): Promise<string[]> {
  if (access.recorded === undefined) return access.endpoints;
  const cluster = await orError(async () => await surveyCluster(access));
  return (isEtcdOpsError(cluster) ? undefined : chooseFallback(cluster, access)) ?? access.endpoints;
}

/**
 * Keeps backups going when the configured member is down or has left the cluster, by pointing this process's next connection at the
 * majority. Each service calls this itself, because the services may run in separate processes.
 * @throws EtcdOpsError ETCD_* while the majority runs and cannot be reached from here.
 */
export async function followMajority(
  spec: ClusterSpec,
  context: Pick<ServiceContext, 'etcd' | 'openStore'>,
  signal: AbortSignal,
): Promise<void> {
  const stored = await tryReadRecordedCluster(await context.openStore(spec.store), spec.name);
  const hasFallback = context.etcd.fallbackEndpoints(spec) !== undefined;
  // This is undefined for a cluster that has only ever had one member, which has no fallback.
  const recorded = fallbackRecord(stored, hasFallback);
  // With `allowStale`, the user wants the state of the configured member, even without a quorum.
  if (spec.snapshots.allowStale === true || recorded === undefined) return;
  const areAllVotersConfigured = recordedVoters(recorded).every(({ clientUrls }) =>
    spec.endpoints.some((endpoint) => isAmong(endpoint, clientUrls)),
  );
  // If every voter is a configured endpoint, the client already chooses among them.
  if (areAllVotersConfigured && !hasFallback) return;
  const access = { ...(await context.etcd.accessOf(spec)), recorded };
  const cluster = await surveyCluster(access, signal, 'auto');
  const { elsewhere, failure } = cluster.facts;
  // Fail if the majority still runs but cannot be queried from here (`elsewhere`). The configured endpoint has left that majority, so a
  // snapshot of it would start a new timeline from the wrong etcd.
  if (elsewhere !== undefined && failure !== undefined) throw failure;
  context.etcd.setFallback(spec, chooseFallback(cluster, access));
}

/** Returns the majority's endpoints if no configured endpoint leads to it. Without a quorum, every responding member qualifies. */
export function chooseFallback(
  cluster: Assessment,
  { endpoints, recorded }: Pick<EtcdAccess, 'endpoints' | 'recorded'>,
): string[] | undefined {
  const { facts, members } = cluster;
  const voters = recorded === undefined ? [] : recordedVoters(recorded);
  const isMajority = (some: readonly MemberFacts[]): boolean =>
    some.filter(({ id }) => voters.some((voter) => voter.id === id)).length * 2 > voters.length;
  // In a split brain, only the side with a majority of the recorded voters is acceptable.
  const sound: readonly MemberFacts[] =
    facts.sides === undefined
      ? members.filter((member) => member.sound.value !== 'no')
      : (facts.sides.find((side) => isMajority(side.members))?.members ?? []);
  const answering = sound.filter(({ status, isLearner }) => status !== undefined && !isLearner);
  const serving = answering.filter(({ readRevision }) => readRevision !== undefined);
  const usable = serving.length > 0 ? serving : answering;
  const isReached = facts.endpoints.some(
    ({ endpoint, status }) => endpoints.includes(endpoint) && usable.some(({ id }) => id === status?.memberId),
  );
  // A fallback is also needed if the configured endpoints lead to different clusters, because the client then refuses to connect.
  const isMixed = new Set(facts.endpoints.flatMap(({ status }) => status?.clusterId ?? [])).size > 1;
  return (isReached && !isMixed) || usable.length === 0 ? undefined : usable.map(({ endpoint }) => endpoint!);
}
