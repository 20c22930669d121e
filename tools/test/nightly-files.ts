/**
 * The test files that only `bin/test --nightly` runs, unless a filter selects them. Each maps to a test that still covers the same feature
 * against real servers in `.ci/run`. All paths are relative to `test/src`.
 */
export const NIGHTLY_FILES: Readonly<Record<string, string>> = {
  'backup/dispute.e2e': 'backup/cloned-host.e2e',
  'chaos/bursts.chaos': 'chaos/storm.chaos',
  'chaos/clusters.chaos': 'members/advice.e2e',
  'chaos/disks.chaos': 'ensure/ensure.e2e',
  'chaos/mirror.chaos': 'mirror/mirror-requests.e2e',
  'chaos/outages.chaos': 'backup/healing.e2e',
  'chaos/ownership.chaos': 'chaos/storm.chaos',
  'cli/demo.e2e': 'console/demo-command.e2e',
  'compose/administration.e2e': 'fleet/apply-problems.e2e',
  'compose/production.e2e': 'compose/compose.e2e',
  'console/demo-ui.e2e': 'console/demo-command.e2e',
  'console/dex.e2e': 'console/sign-in.e2e',
  'console/kubernetes.e2e': 'console/live.e2e',
  'console/secured-etcd.e2e': 'console/live.e2e',
  'console/store-outage.e2e': 'console/fleet.e2e',
  'deploy/helm-install.e2e': 'operator/operator.e2e',
  'fleet/second-machine.e2e': 'fleet/services.path',
  'fleet/three-nodes.e2e': 'fleet/grow-nats.e2e',
  'health/check-production.e2e': 'health/check.e2e',
  'health/problem-states.e2e': 'health/same-problems.e2e',
  'init/move-and-rotate.e2e': 'init/offsite.e2e',
  'operator/recoveries.e2e': 'operator/operator.e2e',
  'operator/safeguards.e2e': 'operator/operator.e2e',
  'installed/chart-limits.e2e': 'operator/operator.e2e',
  'kubernetes/drill/drill.e2e': 'kubernetes/drill/kubeconfig.e2e',
  'kubernetes/drill/tenants.e2e': 'kubernetes/drill/kubeconfig.e2e',
  'members/members.e2e': 'members/advice.e2e',
  'mirror/mirror-faults.e2e': 'mirror/mirror-requests.e2e',
  'mirror/mirror.e2e': 'mirror/mirror-requests.e2e',
  'model/years.slow': 'model/model',
  'other-tools/older-etcd-ops-faults.e2e': 'other-tools/older-etcd-ops-commands.e2e',
  'packages/bootstrap.e2e': 'packages/npm-package.e2e',
  'real-node/chart.e2e': 'operator/operator.e2e',
  'real-node/kubeadm.e2e': 'deploy/control-plane.e2e',
  'real-node/real-sizes.e2e': 'operator/operator.e2e',
  'releases/scripts/scripts.e2e': 'releases/releases.e2e',
  'restore/after-restore.e2e': 'recover/recover.e2e',
  'restore/busy-cluster.e2e': 'releases/releases.e2e',
  'restore/patroni.e2e': 'restore/all-members.e2e',
  'storage/hosted-stores.e2e': 'storage/locked-bucket.e2e',
  'storage/wrong-answers.e2e': 'failures/store-failures.e2e',
  'undelete/several-deletions.e2e': 'undelete/deleted.e2e',
  'undelete/undelete.chaos': 'undelete/undelete.e2e',
};

/** The nightly files that start a real Kubernetes node. They run only if a filter selects them, and have their own parts in `bin/nightly`. */
export const REAL_NODE_FILES: readonly string[] = Object.keys(NIGHTLY_FILES).filter((name) =>
  name.startsWith('real-node/'),
);

export function testPath(name: string): string {
  return `test/src/${name}.test.ts`;
}
