import type { Dashboard } from './dashboard.ts';

/** This dashboard shows the backup state of all clusters. */
export const FLEET_DASHBOARD: Dashboard = {
  uid: 'etcd-ops-fleet',
  title: 'etcd-ops: fleet',
  description: 'An overview of the backups of all etcd clusters. Most graphs show the ten worst clusters.',
  variables: [],
  rows: [
    {
      title: 'Current state',
      panels: [
        {
          title: 'Managed clusters',
          description: 'The number of clusters that are configured for backups.',
          type: 'stat',
          unit: 'short',
          width: 6,
          queries: [['max(etcdops_clusters)', 'clusters']],
        },
        {
          title: 'Captured clusters',
          description: 'The number of clusters whose changes are being captured.',
          type: 'stat',
          unit: 'short',
          width: 6,
          queries: [['sum(max by (cluster) (etcdops_watcher_watching))', 'captured']],
        },
        {
          title: 'Longest time without a full snapshot',
          description: 'The age of the last full snapshot, for the cluster that has waited longest.',
          type: 'stat',
          unit: 's',
          width: 6,
          thresholds: { warn: 90_000, bad: 180_000 },
          queries: [
            ['max(time() - max by (cluster) (etcdops_last_success_timestamp_seconds{kind="full"} > 0))', 'oldest'],
          ],
        },
        {
          title: 'Firing alerts',
          description: 'The number of firing alerts from deploy/prometheus/alerts.yml. Each alert links to a runbook.',
          type: 'stat',
          unit: 'short',
          width: 6,
          thresholds: { warn: 1, bad: 1 },
          queries: [['count(ALERTS{alertname=~"EtcdOps.*",alertstate="firing"}) or vector(0)', 'firing']],
        },
        {
          title: 'Outcomes that are not good',
          description:
            'A row without a cluster is about a whole daemon or fleet. Run `etcd-ops status` for the causes.',
          type: 'table',
          unit: 'level',
          width: 24,
          queries: [['max by (cluster, outcome) (etcdops_outcome) > 0', 'level']],
        },
      ],
    },
    {
      title: 'Data at risk',
      panels: [
        {
          title: 'Changes not yet captured',
          description: 'The age of the oldest change that exists only in etcd, for the ten worst clusters.',
          type: 'timeseries',
          unit: 's',
          thresholds: { warn: 10, bad: 60 },
          queries: [['topk(10, max by (cluster) (etcdops_watcher_lag_seconds))', '{{cluster}}']],
        },
        {
          title: 'Revisions not yet uploaded',
          description:
            'Captured revisions that are buffered in NATS until the next upload, for the ten worst clusters.',
          type: 'timeseries',
          unit: 'short',
          queries: [
            [
              'topk(10, max by (cluster) (etcdops_watcher_captured_revision) - on (cluster) max by (cluster) (etcdops_last_revision))',
              '{{cluster}}',
            ],
          ],
        },
        {
          title: 'Age of the last full snapshot',
          description: 'A restore starts from the last full snapshot, and applies all later deltas.',
          type: 'timeseries',
          unit: 's',
          thresholds: { warn: 90_000, bad: 180_000 },
          queries: [
            [
              'topk(10, time() - max by (cluster) (etcdops_last_success_timestamp_seconds{kind="full"} > 0))',
              '{{cluster}}',
            ],
          ],
        },
        {
          title: 'Age of the last successful test restore',
          description: 'The time since a restored backup last matched a hash recorded from etcd.',
          type: 'timeseries',
          unit: 's',
          thresholds: { warn: 172_800, bad: 691_200 },
          queries: [
            [
              'topk(10, time() - max by (cluster) (etcdops_last_proof_timestamp_seconds{verdict="ok"} > 0))',
              '{{cluster}}',
            ],
          ],
        },
      ],
    },
    {
      title: 'Failures',
      panels: [
        {
          title: 'Failed task attempts',
          description: 'Failed attempts by error code. docs/operations/failures.md explains what to do for each code.',
          type: 'timeseries',
          unit: 'short',
          queries: [['sum by (code) (increase(etcdops_task_failures_total[5m])) > 0', '{{code}}']],
        },
        {
          title: 'Failed tasks',
          description: 'Tasks that failed in all their attempts, by kind.',
          type: 'timeseries',
          unit: 'short',
          thresholds: { warn: 1, bad: 5 },
          queries: [['sum by (kind) (increase(etcdops_tasks_total{result="dead"}[15m]))', '{{kind}}']],
        },
        {
          title: 'Gaps and diverged histories in the last day',
          description:
            '"gap" means that some revisions cannot be restored. "fork" means that the cluster was restored or replaced.',
          type: 'table',
          unit: 'dateTimeFromNow',
          queries: [
            [
              'max by (cluster, cause) (etcdops_last_start_timestamp_seconds{cause=~"gap|fork"}) * 1000 > (time() - 86400) * 1000',
              'began',
            ],
          ],
        },
        {
          title: 'Failed verifications',
          description: 'Clusters whose latest test restore or consistency check failed.',
          type: 'table',
          unit: 'dateTimeFromNow',
          queries: [
            [
              'max by (cluster) (etcdops_last_proof_timestamp_seconds{verdict="failed"}) * 1000 > max by (cluster) (etcdops_last_proof_timestamp_seconds{verdict="ok"}) * 1000',
              'test restore',
            ],
            [
              'max by (cluster) (etcdops_last_edge_timestamp_seconds{verdict="failed"}) * 1000 > max by (cluster) (etcdops_last_edge_timestamp_seconds{verdict="ok"}) * 1000',
              'consistency check',
            ],
          ],
        },
      ],
    },
    {
      title: 'Throughput',
      panels: [
        {
          title: 'Changes captured',
          description: 'The bytes of changes captured per second, for the ten busiest clusters.',
          type: 'timeseries',
          unit: 'Bps',
          queries: [['topk(10, sum by (cluster) (rate(etcdops_watcher_bytes_total[5m])))', '{{cluster}}']],
        },
        {
          title: 'Traffic to and from the stores',
          description: 'The bytes transferred per second, by operation. Your provider may charge for this traffic.',
          type: 'timeseries',
          unit: 'Bps',
          queries: [
            ['sum by (provider, operation) (rate(etcdops_store_bytes_total[5m]))', '{{provider}} {{operation}}'],
          ],
        },
      ],
    },
  ],
};
