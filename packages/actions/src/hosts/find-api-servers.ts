import { isIP } from 'node:net';
import type { MemberSpec } from '@etcd-ops/core';
import { flagsOfWords } from '../start-files/member-config.ts';
import { apiServersOf } from './host-services.ts';
import { runScript } from './host-shell.ts';
import { onEach } from './run-steps.ts';
import type { MemberHost } from './member-host.ts';
import { hostOfUrl } from './reach/destinations.ts';

export interface KubernetesFacts {
  /**
   * True if the data belongs to Kubernetes. It is also true if the search did not finish. That is the safe assumption, because the extra
   * recovery steps for Kubernetes cause no data loss for other applications.
   */
  isKubernetes: boolean;
  /**
   * The addresses of API servers that run outside the etcd hosts, where a recovery cannot stop them. The user is warned whenever this field
   * is set, even to an empty list. An empty list means that the search did not finish, or that the data belongs to Kubernetes but no API
   * server was found.
   */
  otherApiServers: string[] | undefined;
}

/** The output line that marks an unfinished search. It sorts before all keys. */
const UNFINISHED = '+unfinished';
/**
 * This script searches the database file for the key `<prefix>/masterleases/<address>`, which each API server maintains. Searching the file
 * needs no quorum, no login and no knowledge of the prefix. In a stored KeyValue, the key is followed by the byte 0x10, which is the tag of
 * `create_revision`. An exit status above 2 does not come from grep.
 */
const FIND_KEYS = String.raw`{ timeout 60 grep -saozE "/(masterleases/[0-9a-f.:]+|namespaces/kube-system)$(printf '\020')" "$data/member/snap/db" ||
  [ $? -le 2 ] || printf '\n%s\n' ${UNFINISHED}; } | tr '\0\020' '\n\n' | sort -u | head -n 100`;
const LIST_ADDRESSES = 'ip -o address 2>/dev/null || hostname -I 2>/dev/null || :';

/**
 * Finds out whether an etcd belongs to Kubernetes, and whether API servers run outside its hosts, where a recovery cannot stop them. It
 * searches the largest member's database file. `absent` are the members that the recovery leaves out.
 */
export async function inspectKubernetes(
  hosts: readonly MemberHost[],
  absent: readonly MemberSpec[],
  signal: AbortSignal,
): Promise<KubernetesFacts> {
  const { shell, dataDir: data } = hosts.toSorted((left, right) => right.disk.usedBytes - left.disk.usedBytes)[0]!;
  const keys = (await runScript(shell, FIND_KEYS, { values: { data }, signal })).split('\n').filter(Boolean);
  const controlPlane = hosts.filter((host) => apiServersOf(host).length > 0);
  // The database has no trace of Kubernetes, so only the hosts' own services decide.
  if (keys.length === 0) return { isKubernetes: controlPlane.length > 0, otherApiServers: undefined };
  // The key of an API server outlives it, so a host's address counts even if that host runs none at present.
  const interfaces = await onEach(hosts, (host) => runScript(host.shell, LIST_ADDRESSES, { signal }));
  const ownAddresses = new Set([
    ...interfaces.flatMap((text) => text.split(/[\s/]+/)),
    ...controlPlane.flatMap(apiServersOf).map(({ words }) => flagsOfWords(words).get('advertise-address')),
    ...[...hosts, ...absent].flatMap(({ peerUrls }) => peerUrls.map(hostOfUrl)),
  ]);
  const others = keys
    .map((key) => key.split('/').at(-1)!)
    .filter((address) => isIP(address) !== 0 && !ownAddresses.has(address));
  const mayHaveOthers = others.length > 0 || controlPlane.length === 0 || keys.includes(UNFINISHED);
  return { isKubernetes: true, otherApiServers: mayHaveOthers ? others : undefined };
}
