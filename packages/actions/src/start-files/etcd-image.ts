/**
 * Image tags for stores that reveal only their release line: the newest that a kubeadm release uses for each line. The images that
 * Kubernetes publishes are tagged `<etcd version>-<revision of the image>` (kubernetes/kubernetes, cluster/images/etcd), and kubeadm hosts
 * have them.
 */
const OF_RELEASE_LINE: Readonly<Record<string, string>> = {
  '3.4': '3.4.13-0',
  '3.5': '3.5.24-0',
  '3.6': '3.6.8-0',
  '3.7': '3.7.1-0',
};

/** Returns the image of a static pod for an etcd of this version: `3.5.16`, or `3.5` and `3.5.0` where the patch release is unknown. */
export function etcdImage(etcdVersion: string): string {
  const [major, minor, patch = '0'] = etcdVersion.replace(/^v/, '').split('.');
  const line = OF_RELEASE_LINE[`${major}.${minor}`];
  const tag = patch === '0' && line !== undefined ? line : `${major}.${minor}.${patch}-0`;
  return `registry.k8s.io/etcd:${tag}`;
}
