/**
 * The files that only `bin/test --nightly` runs, unless a filter names them. Beside each stands a test that keeps its feature in `.ci/run`,
 * against real parts. All are below `test/src`.
 */
export const NIGHTLY_FILES: Readonly<Record<string, string>> = {
  'chaos/bursts.chaos': 'chaos/storm.chaos',
  'chaos/clusters.chaos': 'members/advice.e2e',
  'chaos/mirror.chaos': 'mirror/mirror.e2e',
  'chaos/outages.chaos': 'backup/healing.e2e',
  'chaos/ownership.chaos': 'chaos/storm.chaos',
  'kubernetes/drill/drill.e2e': 'kubernetes/drill/kubeconfig.e2e',
  'packages/bootstrap.e2e': 'packages/npm-package.e2e',
  'real-node/chart.e2e': 'operator/operator.e2e',
  'real-node/kubeadm.e2e': 'deploy/control-plane.e2e',
  'undelete/undelete.chaos': 'undelete/undelete.e2e',
};

export function testPath(name: string): string {
  return `test/src/${name}.test.ts`;
}
