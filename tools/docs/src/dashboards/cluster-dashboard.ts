import type { Dashboard } from './dashboard.ts';

/** This dashboard shows the state of the selected clusters. */
export const CLUSTER_DASHBOARD: Dashboard = {
  uid: 'etcd-ops-cluster',
  title: 'etcd-ops: cluster',
  description:
    'Details of the selected etcd clusters: capture of changes, backups, test restores, health and maintenance.',
  variables: [{ name: 'cluster', label: 'Cluster', metric: 'etcdops_watcher_watching' }],
  rows: [
    {
      title: 'Current state',
      panels: [
        {
          title: 'Outcomes',
          description:
            'Whether the backups are current and restorable, etcd works, and the data is intact. The worst is the verdict of `etcd-ops status`.',
          type: 'stat',
          unit: 'level',
          width: 24,
          queries: [
            ['max by (cluster, outcome) (etcdops_outcome{cluster!="",cluster=~"$cluster"})', '{{cluster}} {{outcome}}'],
          ],
        },
      ],
    },
    {
      title: 'Capture of changes',
      panels: [
        {
          title: 'Revisions: etcd, NATS, store',
          description:
            'The latest revision in etcd, captured in NATS, and uploaded to the store. The three lines should overlap.',
          type: 'timeseries',
          unit: 'short',
          anyScale: true,
          queries: [
            ['max by (cluster) (etcdops_watcher_head_revision{cluster=~"$cluster"})', '{{cluster}} etcd'],
            ['max by (cluster) (etcdops_watcher_captured_revision{cluster=~"$cluster"})', '{{cluster}} NATS'],
            ['max by (cluster) (etcdops_last_revision{cluster=~"$cluster"})', '{{cluster}} store'],
          ],
        },
        {
          title: 'Capture lag',
          description: 'The age of the oldest change in etcd that has not been captured yet.',
          type: 'timeseries',
          unit: 's',
          thresholds: { warn: 10, bad: 60 },
          queries: [['max by (cluster) (etcdops_watcher_lag_seconds{cluster=~"$cluster"})', '{{cluster}}']],
        },
        {
          title: 'Capture latency',
          description: 'The 99th percentile of the time from receiving a change until NATS has stored it.',
          type: 'timeseries',
          unit: 's',
          queries: [
            [
              'histogram_quantile(0.99, sum by (cluster, le) (rate(etcdops_watcher_acknowledged_seconds_bucket{cluster=~"$cluster"}[5m])))',
              '{{cluster}}',
            ],
          ],
        },
        {
          title: 'Change buffer in NATS',
          description:
            'How full the stream of captured changes is. When the stream is full, new changes are not captured.',
          type: 'timeseries',
          unit: 'percentunit',
          thresholds: { warn: 0.5, bad: 0.8 },
          queries: [
            [
              'max by (cluster) (etcdops_events_stream_bytes{cluster=~"$cluster"}) / max by (cluster) (etcdops_events_stream_limit_bytes{cluster=~"$cluster"} > 0)',
              '{{cluster}}',
            ],
          ],
        },
      ],
    },
    {
      title: 'Backups',
      panels: [
        {
          title: 'Last success',
          description: 'When each kind of task last succeeded.',
          type: 'table',
          unit: 'dateTimeFromNow',
          queries: [
            ['max by (cluster, kind) (etcdops_last_success_timestamp_seconds{cluster=~"$cluster"} > 0) * 1000', 'done'],
          ],
        },
        {
          title: 'Next scheduled run',
          description: 'When each kind of task runs next.',
          type: 'table',
          unit: 'dateTimeFromNow',
          queries: [
            [
              'max by (cluster, kind) (etcdops_next_tick_timestamp_seconds{cluster=~"$cluster"} > 0) * 1000',
              'next run',
            ],
          ],
        },
        {
          title: 'Deltas since the last full snapshot',
          description: 'The size of the deltas that a restore of the latest state has to apply.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [['max by (cluster) (etcdops_chain_delta_bytes{cluster=~"$cluster"})', '{{cluster}}']],
        },
        {
          title: 'Size of the last full snapshot',
          description: 'The size in the store, after compression.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [['max by (cluster) (etcdops_last_bytes{cluster=~"$cluster",kind="full"})', '{{cluster}}']],
        },
        {
          title: 'Duration of the last task',
          description: 'How long the last task of each kind took.',
          type: 'timeseries',
          unit: 's',
          queries: [
            ['max by (cluster, kind) (etcdops_last_duration_seconds{cluster=~"$cluster"})', '{{cluster}} {{kind}}'],
          ],
        },
        {
          title: 'Deleted by retention',
          description: 'The bytes of backups deleted in the last hour, by reason.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [
            [
              'sum by (cluster, cause) (increase(etcdops_gc_removed_bytes_total{cluster=~"$cluster"}[1h]))',
              '{{cluster}} {{cause}}',
            ],
          ],
        },
      ],
    },
    {
      title: 'Test restores',
      panels: [
        {
          title: 'Last test restore, by result',
          description:
            '"open" means that the restored data could not be compared with etcd yet. For "failed", see the runbook.',
          type: 'table',
          unit: 'dateTimeFromNow',
          queries: [
            [
              'max by (cluster, verdict) (etcdops_last_proof_timestamp_seconds{cluster=~"$cluster"} > 0) * 1000',
              'tested',
            ],
          ],
        },
        {
          title: 'Duration of a restore',
          description:
            'The duration of the latest test restore. "recovery" also includes starting etcd, until its first write.',
          type: 'timeseries',
          unit: 's',
          queries: [
            ['max by (cluster) (etcdops_chain_restore_seconds{cluster=~"$cluster"} > 0)', '{{cluster}}'],
            ['max by (cluster) (etcdops_chain_recovery_seconds{cluster=~"$cluster"} > 0)', '{{cluster}} recovery'],
          ],
        },
      ],
    },
    {
      title: 'Health of etcd',
      panels: [
        {
          title: 'Problems',
          description: 'A value of 1 means that the problem is present. Where a line is missing, the state is unknown.',
          type: 'timeseries',
          unit: 'short',
          queries: [
            ['1 - max by (cluster) (etcdops_cluster_assessed{cluster=~"$cluster"})', '{{cluster}} state unknown'],
            ['1 - max by (cluster) (etcdops_cluster_has_leader{cluster=~"$cluster"})', '{{cluster}} no leader'],
            ['max by (cluster) (etcdops_cluster_members_differ{cluster=~"$cluster"})', '{{cluster}} members differ'],
            ['max by (cluster, alarm) (etcdops_cluster_alarm{cluster=~"$cluster"})', '{{cluster}} {{alarm}}'],
          ],
        },
        {
          title: 'Quota used',
          description: 'The largest database file of any member, relative to the quota. At 100 %, etcd rejects writes.',
          type: 'timeseries',
          unit: 'percentunit',
          thresholds: { warn: 0.8, bad: 0.95 },
          queries: [['max by (cluster) (etcdops_cluster_quota_used_ratio{cluster=~"$cluster"})', '{{cluster}}']],
        },
        {
          title: 'Days until a certificate expires',
          description:
            'Covers the client certificates of etcd-ops, the server and peer certificates of etcd, and their CAs.',
          type: 'table',
          unit: 'short',
          queries: [
            [
              'min by (cluster, certificate, endpoint) (etcdops_cluster_certificate_expiry_days{cluster=~"$cluster"})',
              'days',
            ],
          ],
        },
      ],
    },
    {
      title: 'Maintenance of etcd',
      panels: [
        {
          title: 'Blocked by defragmentation',
          description: 'The average time for which a defragmentation blocked a member.',
          type: 'timeseries',
          unit: 's',
          queries: [
            [
              'sum by (cluster) (rate(etcdops_defrag_duration_seconds_sum{cluster=~"$cluster"}[1d])) / sum by (cluster) (rate(etcdops_defrag_duration_seconds_count{cluster=~"$cluster"}[1d]) > 0)',
              '{{cluster}}',
            ],
          ],
        },
        {
          title: 'Reclaimed by defragmentation',
          description: 'The disk space that defragmentation freed on all members in the last day.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [
            [
              'sum by (cluster) (increase(etcdops_defrag_reclaimed_bytes_total{cluster=~"$cluster"}[1d]))',
              '{{cluster}}',
            ],
          ],
        },
      ],
    },
  ],
};
