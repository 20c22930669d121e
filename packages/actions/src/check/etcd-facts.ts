import { assessCluster, MemberReader, type ClusterFacts, type EndpointFacts } from '@etcd-ops/health/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError, monotonicMs, orError, type EtcdOpsError } from '@etcd-ops/core';
import { EtcdCluster, EtcdMember, type EtcdAccess, getFromEtcd, type EtcdTlsAccess } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';
import type { EtcdFacts } from './judge-etcd.ts';

/** The maximum request timeout, which is long enough for a busy etcd and short enough for an interactive check. */
const TIMEOUT_MS_MAX = 10_000;

/**
 * Collects what `etcd-ops check` needs from the running etcd: the members' health, the user's missing permissions, and each endpoint's
 * clock skew. `recorded` is the membership that was saved with the backups.
 * @throws EtcdOpsError CANCELLED, CONFIG_INVALID.
 */
export async function readEtcdFacts(
  spec: ClusterSpec,
  recorded: EtcdAccess['recorded'],
  signal: AbortSignal,
): Promise<EtcdFacts> {
  const given = etcdAccess(spec);
  const timeoutMs = Math.min(given.requestTimeoutMs ?? TIMEOUT_MS_MAX, TIMEOUT_MS_MAX);
  const connectTimeoutMs = Math.min(given.connectTimeoutMs ?? TIMEOUT_MS_MAX, TIMEOUT_MS_MAX);
  const access: EtcdAccess = { ...given, recorded, connectTimeoutMs, requestTimeoutMs: timeoutMs };
  using reader = new MemberReader(access, { timeoutMs: Math.min(timeoutMs, connectTimeoutMs) });
  const factsOrError = await orError(async () => await reader.observe({ signal, hash: 'auto' }));
  if (isEtcdOpsError(factsOrError, 'CONFIG_INVALID')) throw factsOrError;
  const observed = isEtcdOpsError(factsOrError) ? unreachedCluster(access, factsOrError) : factsOrError;
  const readRevisions = [...observed.endpoints, ...observed.members].flatMap(({ readRevision }) => readRevision ?? []);
  const answering = observed.endpoints.filter(({ status }) => status !== undefined);
  const [namespaced, rights, clocks] = await Promise.all([
    Promise.all(answering.map(async ({ endpoint }) => await findNamespace(endpoint, access, signal))),
    // If no member has served a read, the permissions cannot be tested, and the cluster's failure is their result.
    observed.failure !== undefined && readRevisions.length === 0
      ? observed.failure
      : orError(async () => {
          const endpoints = answering.length === 0 ? access.endpoints : answering.map(({ endpoint }) => endpoint);
          await using cluster = await EtcdCluster.connect({ ...access, endpoints }, { signal });
          return await cluster.checkRights({ signal, timeoutMs });
        }),
    Promise.all(
      answering.map(async ({ endpoint }) => ({ endpoint, aheadMs: await measureClockSkew(endpoint, access.tls) })),
    ),
  ]);
  return { cluster: assessCluster(observed), rights, clocks, namespaced: namespaced.flat() };
}

/** Detects an endpoint that serves only one prefix, such as a gRPC proxy with a namespace. Other checks report any other error. */
async function findNamespace(endpoint: string, access: EtcdAccess, signal: AbortSignal): Promise<EndpointFacts[]> {
  using member = new EtcdMember(endpoint, access);
  const failure = await orError(async () => await member.requireWholeKeySpace({ signal }));
  return isEtcdOpsError(failure, 'ETCD_NAMESPACED') ? [{ endpoint, failure }] : [];
}

/** Builds the facts of a cluster that could not be contacted because the TLS files cannot be read. */
function unreachedCluster({ endpoints }: EtcdAccess, failure: EtcdOpsError): ClusterFacts {
  return {
    atMs: Date.now(),
    clusterId: 0n,
    endpoints: endpoints.map((endpoint) => ({ endpoint, failure })),
    members: [],
    alarms: [],
    isHashed: false,
    listFailure: failure,
    failure,
  };
}

/**
 * Returns how far a member's clock is ahead of this host's. etcd's API does not report the time, but each HTTP response has a `Date` header
 * in whole seconds. Returns undefined on any error, because only the clock check depends on this request.
 */
async function measureClockSkew(endpoint: string, tls: EtcdTlsAccess | undefined): Promise<number | undefined> {
  try {
    const askedMs = monotonicMs();
    const date = await getFromEtcd({ endpoint, tls, path: '/version' }, ({ headers }) => headers.date);
    const [answeredMs, tookMs] = [Date.now(), Math.round(monotonicMs() - askedMs)];
    const serverMs = date === undefined ? Number.NaN : Date.parse(date);
    if (Number.isNaN(serverMs)) return undefined;
    // `Date` is truncated to seconds, so add half a second; compare with the midpoint between request and response.
    const aheadMs = serverMs + 500 - (answeredMs - tookMs / 2);
    const uncertaintyMs = 500 + tookMs / 2;
    // Report only the part of the skew that exceeds the uncertainty of the measurement.
    return Math.sign(aheadMs) * Math.max(0, Math.abs(aheadMs) - uncertaintyMs);
  } catch {
    return undefined;
  }
}
