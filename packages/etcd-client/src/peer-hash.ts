import { describeError, EtcdOpsError, type SpecificCode } from '@etcd-ops/core';
import type { EtcdTlsAccess } from './access.ts';
import { bodyOf, getFromEtcd } from './etcd-http.ts';
import { abortedCall } from './grpc/etcd-failure.ts';
import { LONG_REQUEST_TIMEOUT_MS, type HashKv } from './etcd-member.ts';

export interface PeerHashOptions {
  peerUrl: string;
  clusterId: bigint;
  /** 0: the newest. */
  revision: number;
  tls: EtcdTlsAccess | undefined;
  signal: AbortSignal | undefined;
}

/** Go omits fields that are 0. */
interface HashAnswer {
  header?: { revision?: number };
  hash?: number;
  compact_revision?: number;
}

/**
 * Asks for HashKV on a peer URL, as etcd's own corruption check does (server/etcdserver/corrupt.go). Only there does a learner give it.
 * @throws EtcdOpsError ETCD_UNREACHABLE, also where the peer URL accepts only the certificates of members; ETCD_FAILED, CANCELLED.
 */
export async function hashOfPeer(options: PeerHashOptions): Promise<Omit<HashKv, 'memberId'>> {
  const { peerUrl: endpoint, clusterId, revision, tls, signal } = options;
  let code: SpecificCode = 'ETCD_UNREACHABLE';
  try {
    // A member that hangs must not get the time that a large database needs.
    await getFromEtcd({ endpoint, tls, path: '/version', signal }, bodyOf);
    code = 'ETCD_FAILED';
    const body = JSON.stringify({ revision });
    const request = { endpoint, tls, path: '/members/hashkv', body, timeoutMs: LONG_REQUEST_TIMEOUT_MS, signal };
    return await getFromEtcd(request, async (answer) => {
      const text = await bodyOf(answer);
      if (answer.statusCode !== 200) throw new Error(text.trim());
      if (answer.headers['x-etcd-cluster-id'] !== clusterId.toString(16)) throw new Error('it is of another cluster');
      const { header, hash = 0, compact_revision: compactRevision = 0 } = JSON.parse(text) as HashAnswer;
      return { hash, revision: revision > 0 ? revision : (header?.revision ?? 0), compactRevision };
    });
  } catch (error) {
    if (signal?.aborted === true) throw abortedCall({ call: 'HashKV', endpoint }, signal);
    throw new EtcdOpsError(code, { message: `${endpoint}: ${describeError(error)}`, facts: { endpoint } });
  }
}
