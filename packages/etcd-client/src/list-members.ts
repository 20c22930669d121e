import { EtcdOpsError } from '@etcd-ops/core';
import type { EtcdMember } from './etcd-member.ts';
import type { CallOptions } from './grpc/connection.ts';
import type { MemberInfo } from './wire/responses.ts';

/**
 * Returns the members of the cluster behind an endpoint.
 * @throws EtcdOpsError ETCD_FAILED if the endpoint is etcd's gRPC proxy, which lists only itself, without an id
 * (server/proxy/grpcproxy/cluster.go).
 */
export async function listMembers(
  client: Pick<EtcdMember, 'endpoint' | 'memberList'>,
  options: CallOptions = {},
): Promise<MemberInfo[]> {
  const list = await client.memberList(options);
  if (list.length > 0 && list.every(({ id }) => id !== 0n)) return list;
  const { endpoint } = client;
  throw new EtcdOpsError('ETCD_FAILED', {
    message: {
      en: `${endpoint} is a gRPC proxy, which does not list the members`,
      zh: `${endpoint} 是 gRPC 代理，它不会列出成员`,
    },
    remedy: (say) => ({
      en: `Give the client URL of a member with ${say.option('endpoints')}.`,
      zh: '请用 --endpoints 给出某个成员的客户端 URL。',
    }),
    facts: { endpoint },
  });
}
