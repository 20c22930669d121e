import { bodyOf, getFromEtcd, type EtcdTlsAccess } from '@etcd-ops/etcd-client';
import { v2NamesOf } from '../restore/applications/v2-warning.ts';

/**
 * Returns the first few top-level keys of the v2 API, which no v3 snapshot includes. Only etcd up to 3.5 with --enable-v2 serves that API.
 * Returns undefined for any other response.
 */
export async function fetchV2Names(endpoint: string, tls?: EtcdTlsAccess): Promise<string[] | undefined> {
  try {
    const answer = await getFromEtcd({ endpoint, tls, path: '/v2/keys/' }, bodyOf);
    const { node } = JSON.parse(answer) as { node: { nodes?: { key: string }[] } };
    return v2NamesOf(node.nodes ?? []);
  } catch {
    return undefined;
  }
}
