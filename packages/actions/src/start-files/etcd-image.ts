/**
 * The image tag for each minor version of etcd, used if the patch version is unknown. Each is the newest tag that a kubeadm release uses
 * for that minor version. The images that Kubernetes publishes are tagged `<etcd version>-<revision of the image>` (kubernetes/kubernetes,
 * cluster/images/etcd), and kubeadm hosts already have them.
 */
const OF_RELEASE_LINE: Readonly<Record<string, string>> = {
  '3.4': '3.4.13-0',
  '3.5': '3.5.24-0',
  '3.6': '3.6.8-0',
  '3.7': '3.7.1-0',
};

/**
 * Returns the static pod image for an etcd version. The version is exact, such as `3.5.16`, or it is `3.5` or `3.5.0` if the patch version
 * is unknown.
 */
export function etcdImage(etcdVersion: string): string {
  const [major, minor, patch = '0'] = etcdVersion.replace(/^v/, '').split('.');
  const line = OF_RELEASE_LINE[`${major}.${minor}`];
  const tag = patch === '0' && line !== undefined ? line : `${major}.${minor}.${patch}-0`;
  return `registry.k8s.io/etcd:${tag}`;
}
