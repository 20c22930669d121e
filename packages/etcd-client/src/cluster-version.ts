import type { EtcdAccess } from './access.ts';
import { askAll } from './ask-members.ts';
import { bodyOf, getFromEtcd } from './etcd-http.ts';
import type { CallOptions } from './grpc/connection.ts';

interface Member extends Disposable {
  readonly endpoint: string;
  status(options: CallOptions): Promise<{ memberId: bigint; version: string }>;
  memberList(options: CallOptions): Promise<{ id: bigint }[]>;
}

/**
 * Matches the field `etcdcluster` in the response of `/version`. That field holds the lowest etcd version among the members. A new cluster
 * reports `not_decided` or `3.0.0` for a few seconds.
 */
const CLUSTER_VERSION = /"etcdcluster":"([^"]+)"/;
const SERVER_VERSION = /"etcdserver":"([^"]+)"/;

/** Returns 5 for `3.5.16`, and NaN for an unknown version. */
function minorOf(version: string | undefined): number {
  return Number(/^3\.(\d+)\./.exec(version ?? '')?.[1]);
}

/**
 * Returns true only if every member, including any stopped member, is known to run etcd 3.5 or newer.
 * @param open Connects to another endpoint of `access`.
 */
export async function hasNoMemberBefore35(
  member: Member,
  { endpoints, tls }: EtcdAccess,
  open: (endpoint: string) => Member,
  options: CallOptions,
): Promise<boolean> {
  const get = { endpoint: member.endpoint, tls, path: '/version', signal: options.signal };
  // Ignore a failure. The endpoint does not serve `/version` if etcd runs with `--listen-client-http-urls`, or if the endpoint is a gRPC
  // proxy.
  const page = await getFromEtcd(get, bodyOf).catch(() => '');
  if (minorOf(CLUSTER_VERSION.exec(page)?.[1]) >= 5) return true;
  const ownMinor = minorOf(SERVER_VERSION.exec(page)?.[1] ?? (await member.status(options)).version);
  // The members of a cluster differ by at most one minor version. If this member runs 3.6 or newer, every member therefore runs at least
  // 3.5. The other members have to be asked only if this member runs exactly 3.5.
  if (ownMinor !== 5) return ownMinor > 5;
  using opened = new DisposableStack();
  const others = endpoints.filter((endpoint) => endpoint !== member.endpoint).map((one) => opened.use(open(one)));
  const answers = await askAll([member, ...others], options, async (one, inTime) => await one.status(inTime));
  const upgraded = answers.flatMap((answer) =>
    answer.status === 'fulfilled' && minorOf(answer.value.version) >= 5 ? [answer.value.memberId] : [],
  );
  return (await member.memberList(options)).every(({ id }) => upgraded.includes(id));
}
