import type { Dashboard } from './dashboard.ts';

/** State of one cluster. */
export const CLUSTER_DASHBOARD: Dashboard = {
  uid: 'etcd-ops-cluster',
  title: 'etcd-ops: cluster',
  description: 'One or several clusters: capture, repository, proofs, health, maintenance.',
  variables: [{ name: 'cluster', label: 'Cluster', metric: 'etcdops_watcher_watching' }],
  rows: [
    {
      title: 'Capture',
      panels: [
        {
          title: 'Revisions: etcd, NATS, store',
          description: 'Newest revision in etcd, in NATS and in the repository. The lines should coincide.',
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
          description: 'Age of the oldest change that is not in NATS yet.',
          type: 'timeseries',
          unit: 's',
          thresholds: { warn: 10, bad: 60 },
          queries: [['max by (cluster) (etcdops_watcher_lag_seconds{cluster=~"$cluster"})', '{{cluster}}']],
        },
        {
          title: 'Time to the acknowledgement',
          description: 'From the receipt of a change until NATS has stored it; 99th percentile.',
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
          title: 'Event stream',
          description: 'Share of its limit that is in use. When it is full, capture waits.',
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
      title: 'Repository',
      panels: [
        {
          title: 'Last success',
          description: 'By kind of task.',
          type: 'table',
          unit: 'dateTimeFromNow',
          queries: [
            ['max by (cluster, kind) (etcdops_last_success_timestamp_seconds{cluster=~"$cluster"} > 0) * 1000', 'done'],
          ],
        },
        {
          title: 'Next tick',
          description: 'Next run of each schedule.',
          type: 'table',
          unit: 'dateTimeFromNow',
          queries: [
            ['max by (cluster, kind) (etcdops_next_tick_timestamp_seconds{cluster=~"$cluster"} > 0) * 1000', 'comes'],
          ],
        },
        {
          title: 'Chain since the newest full',
          description: 'Bytes of deltas that a restore has to replay.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [['max by (cluster) (etcdops_chain_delta_bytes{cluster=~"$cluster"})', '{{cluster}}']],
        },
        {
          title: 'Size of the last full',
          description: 'Stored size, after compression.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [['max by (cluster) (etcdops_last_bytes{cluster=~"$cluster",kind="full"})', '{{cluster}}']],
        },
        {
          title: 'Duration of the last task',
          description: 'By kind.',
          type: 'timeseries',
          unit: 's',
          queries: [
            ['max by (cluster, kind) (etcdops_last_duration_seconds{cluster=~"$cluster"})', '{{cluster}} {{kind}}'],
          ],
        },
        {
          title: 'Removed by retention',
          description: 'Bytes, by reason.',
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
      title: 'Proof',
      panels: [
        {
          title: 'Last proof of a chain, by verdict',
          description: 'open: there was nothing to compare with. failed: see the runbook.',
          type: 'table',
          unit: 'dateTimeFromNow',
          queries: [
            [
              'max by (cluster, verdict) (etcdops_last_proof_timestamp_seconds{cluster=~"$cluster"} > 0) * 1000',
              'proven',
            ],
          ],
        },
        {
          title: 'Duration of a restore',
          description: 'As measured by the newest test restore; recovery lasts until an etcd on it took a write.',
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
          description: '1 while the problem lasts. A gap means that it is unknown.',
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
          description: 'Database file of the fullest member. At 100 %, etcd refuses writes.',
          type: 'timeseries',
          unit: 'percentunit',
          thresholds: { warn: 0.8, bad: 0.95 },
          queries: [['max by (cluster) (etcdops_cluster_quota_used_ratio{cluster=~"$cluster"})', '{{cluster}}']],
        },
        {
          title: 'Days until a certificate expires',
          description: 'Those of etcd-ops, of the endpoints and peer URLs, and of their CAs.',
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
          description: 'Mean time that a member did not answer.',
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
          description: 'Bytes by which the files of members shrank within a day.',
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
