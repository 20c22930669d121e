import { bodyOf, getFromEtcd, type EtcdTlsAccess } from '@etcd-ops/etcd-client';
import { shellLine, type LocalizedText } from '@etcd-ops/texts';

export const V2_NAMES_MAX = 5;

/**
 * Returns the first top-level names of the v2 API, whose keys no v3 snapshot includes. Only etcd up to 3.5 with --enable-v2 serves it, and
 * any other answer gives undefined.
 */
export async function fetchV2Names(endpoint: string, tls?: EtcdTlsAccess): Promise<string[] | undefined> {
  try {
    const answer = await getFromEtcd({ endpoint, tls, path: '/v2/keys/' }, bodyOf);
    const { node } = JSON.parse(answer) as { node: { nodes?: { key: string }[] } };
    return (node.nodes ?? [])
      .map(({ key }) => key)
      .toSorted()
      .slice(0, V2_NAMES_MAX);
  } catch {
    return undefined;
  }
}

/** Names the keys, and the command that saves them on a host. Without names, it is unknown whether there are any. */
export function describeV2Keys(
  names: readonly string[],
  { host, dataDir, logDir }: { host: string; dataDir: string; logDir?: string | undefined },
): LocalizedText {
  const log = logDir === undefined ? [] : ['--wal-dir', logDir];
  const command = `\`${shellLine(['sudo', 'etcd-ops', 'v2', 'export', dataDir, ...log, '-o', 'json'])} >v2-keys.json\``;
  const list = [...names, ...(names.length < V2_NAMES_MAX ? [] : ['...'])].join(', ');
  const [en, zh] =
    names.length === 0
      ? ['Keys of the v2 API, if there are any,', 'v2 API 的 key（如有）']
      : [`The keys of the v2 API (${list})`, `v2 API 的 key（${list}）`];
  return {
    en: `${en} are in no backup, and a recovered cluster lacks them. Save them on ${host} with ${command}.`,
    zh: `${zh}不在任何备份中，恢复后的集群也没有它们。请在 ${host} 上用 ${command} 保存。`,
  };
}
