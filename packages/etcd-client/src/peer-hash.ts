import { describeError, EtcdOpsError, type SpecificCode } from '@etcd-ops/core';
import type { EtcdTlsAccess } from './access.ts';
import { bodyOf, getFromEtcd } from './etcd-http.ts';
import { abortedCall } from './grpc/etcd-failure.ts';
import { LONG_REQUEST_TIMEOUT_MS, type HashKv } from './etcd-member.ts';

export interface PeerHashOptions {
  peerUrl: string;
  clusterId: bigint;
  /** The revision to hash. 0 means the newest. */
  revision: number;
  tls: EtcdTlsAccess | undefined;
  signal: AbortSignal | undefined;
}

/** The JSON response of the peer API. Go omits fields that are 0. */
interface HashAnswer {
  header?: { revision?: number };
  hash?: number;
  compact_revision?: number;
}

/**
 * Requests HashKV on a peer URL, as etcd's own corruption check does (server/etcdserver/corrupt.go). A learner answers HashKV only on its
 * peer URL.
 * @throws EtcdOpsError ETCD_UNREACHABLE, including when the peer URL accepts only member certificates; ETCD_FAILED, CANCELLED.
 */
export async function hashOfPeer(options: PeerHashOptions): Promise<Omit<HashKv, 'memberId'>> {
  const { peerUrl: endpoint, clusterId, revision, tls, signal } = options;
  let code: SpecificCode = 'ETCD_UNREACHABLE';
  try {
    // A quick request comes first, so that a hung member fails early instead of using the long timeout for hashing.
    await getFromEtcd({ endpoint, tls, path: '/version', signal }, bodyOf);
    code = 'ETCD_FAILED';
    const body = JSON.stringify({ revision });
    const request = { endpoint, tls, path: '/members/hashkv', body, timeoutMs: LONG_REQUEST_TIMEOUT_MS, signal };
    return await getFromEtcd(request, async (answer) => {
      const text = await bodyOf(answer);
      if (answer.statusCode !== 200) throw new Error(text.trim());
      if (answer.headers['x-etcd-cluster-id'] !== clusterId.toString(16)) {
        throw new Error('it belongs to another cluster');
      }
      const { header, hash = 0, compact_revision: compactRevision = 0 } = JSON.parse(text) as HashAnswer;
      return { hash, revision: revision > 0 ? revision : (header?.revision ?? 0), compactRevision };
    });
  } catch (error) {
    if (signal?.aborted === true) throw abortedCall({ call: 'HashKV', endpoint }, signal);
    throw new EtcdOpsError(code, { message: `${endpoint}: ${describeError(error)}`, facts: { endpoint } });
  }
}
