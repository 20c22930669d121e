import type { Dashboard } from './dashboard.ts';

/** State of the processes, the queue, NATS and the stores. */
export const SERVICES_DASHBOARD: Dashboard = {
  uid: 'etcd-ops-services',
  title: 'etcd-ops: services',
  description: 'Processes, queue, NATS and stores.',
  variables: [{ name: 'instance', label: 'Instance', metric: 'etcdops_build_info' }],
  rows: [
    {
      title: 'Processes',
      panels: [
        {
          title: 'Running processes',
          description: 'Each process with its version.',
          type: 'table',
          unit: 'short',
          queries: [['sum by (instance, name, version, node) (etcdops_build_info{instance=~"$instance"})', '']],
        },
        {
          title: 'Connected to NATS',
          description: 'Below 1, the process waits for NATS; no data is lost.',
          type: 'timeseries',
          unit: 'short',
          thresholds: { warn: 1, bad: 1, below: true },
          queries: [
            ['min by (instance, account) (etcdops_nats_connected{instance=~"$instance"})', '{{instance}} {{account}}'],
          ],
        },
        {
          title: 'Memory',
          description: 'Resident.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [['process_resident_memory_bytes{instance=~"$instance"}', '{{instance}}']],
        },
        {
          title: 'Processor',
          description: 'Cores in use.',
          type: 'timeseries',
          unit: 'short',
          queries: [['rate(process_cpu_seconds_total{instance=~"$instance"}[5m])', '{{instance}}']],
        },
      ],
    },
    {
      title: 'Work',
      panels: [
        {
          title: 'Tasks in the queue',
          description: 'Waiting or running. A kind that only grows has no worker.',
          type: 'timeseries',
          unit: 'short',
          queries: [['max by (kind) (etcdops_queue_tasks)', '{{kind}}']],
        },
        {
          title: 'Running tasks',
          description: 'By kind, over all processes, and those that wait in a worker.',
          type: 'timeseries',
          unit: 'short',
          queries: [
            ['sum by (kind) (etcdops_tasks_running{instance=~"$instance"})', '{{kind}}'],
            ['sum by (reason) (etcdops_tasks_waiting{instance=~"$instance"})', 'waiting for {{reason}}'],
          ],
        },
        {
          title: 'Duration of tasks',
          description: '90th percentile.',
          type: 'timeseries',
          unit: 's',
          queries: [
            [
              'histogram_quantile(0.9, sum by (kind, le) (rate(etcdops_task_duration_seconds_bucket{instance=~"$instance"}[15m])))',
              '{{kind}}',
            ],
          ],
        },
        {
          title: 'Clusters that each watcher owns',
          description: 'Should be similar; when a watcher stops, the others take over its clusters.',
          type: 'timeseries',
          unit: 'short',
          queries: [['sum by (instance) (etcdops_watcher_owned{instance=~"$instance"})', '{{instance}}']],
        },
        {
          title: 'Spool',
          description: 'Snapshots waiting for their upload, and the free space for more.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [
            ['etcdops_spool_bytes{instance=~"$instance"}', '{{instance}} in use'],
            ['etcdops_spool_free_bytes{instance=~"$instance"}', '{{instance}} free'],
          ],
        },
        {
          title: 'Notifications',
          description: 'Sent by webhook or command, and dropped after all attempts.',
          type: 'timeseries',
          unit: 'short',
          queries: [['sum by (result) (increase(etcdops_notifications_total[1h]))', '{{result}}']],
        },
      ],
    },
    {
      title: 'Stores',
      panels: [
        {
          title: 'Requests',
          description: 'Operations per second; stores may charge for requests.',
          type: 'timeseries',
          unit: 'ops',
          queries: [
            [
              'sum by (provider, operation) (rate(etcdops_store_operation_seconds_count{instance=~"$instance"}[5m]))',
              '{{provider}} {{operation}}',
            ],
          ],
        },
        {
          title: 'Latency',
          description: '90th percentile, including retries.',
          type: 'timeseries',
          unit: 's',
          queries: [
            [
              'histogram_quantile(0.9, sum by (provider, operation, le) (rate(etcdops_store_operation_seconds_bucket{instance=~"$instance"}[5m])))',
              '{{provider}} {{operation}}',
            ],
          ],
        },
        {
          title: 'Failures and retries',
          description: 'Operations that failed after all retries, and single requests that were retried.',
          type: 'timeseries',
          unit: 'short',
          thresholds: { warn: 1, bad: 5 },
          queries: [
            [
              'sum by (provider, operation) (increase(etcdops_store_failures_total{instance=~"$instance"}[5m]))',
              '{{provider}} {{operation}} failed',
            ],
            [
              'sum by (provider) (increase(etcdops_store_retries_total{instance=~"$instance"}[5m]))',
              '{{provider}} again',
            ],
          ],
        },
        {
          title: 'Bytes',
          description: 'Written and read.',
          type: 'timeseries',
          unit: 'Bps',
          queries: [
            [
              'sum by (provider, operation) (rate(etcdops_store_bytes_total{instance=~"$instance"}[5m]))',
              '{{provider}} {{operation}}',
            ],
          ],
        },
      ],
    },
  ],
};
