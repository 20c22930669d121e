import { Fields } from '../tables/fields.ts';
import type { StoredObjects } from './stored-objects.ts';

/** The maximum number of Nodes to read when looking for a Node that has reported its kubelet version. */
const NODES_MAX = 10;

/** Returns the response to `/version`. An API server does not store its own version in etcd, so a kubelet's version is used instead. */
export async function readVersion(objects: StoredObjects): Promise<object> {
  let count = 0;
  // Nodes are stored under their former name, minions.
  for await (const entry of objects.list('minions/')) {
    const gitVersion = 'object' in entry ? new Fields(entry.object).text('status.nodeInfo.kubeletVersion') : '';
    const [, major, minor] = /^v(\d+)\.(\d+)\.\d+/.exec(gitVersion) ?? [];
    if (major !== undefined) return { major, minor, gitVersion };
    if (++count === NODES_MAX) break;
  }
  return { major: '0', minor: '0', gitVersion: 'v0.0.0-unknown' };
}

/**
 * Estimates when a snapshot file was taken, since the file records no time. It uses the newest Lease renewal, because API servers and
 * controllers renew their Leases every few seconds.
 */
export async function newestRenewalMs(objects: StoredObjects): Promise<number | undefined> {
  let newestMs: number | undefined;
  for await (const entry of objects.list('leases/kube-system/')) {
    const renewedMs = 'object' in entry ? Date.parse(new Fields(entry.object).text('spec.renewTime')) : Number.NaN;
    if (renewedMs > (newestMs ?? 0)) newestMs = renewedMs;
  }
  return newestMs;
}
