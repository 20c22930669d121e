import type { Dashboard } from './dashboard.ts';

/** This dashboard shows the state of the processes, the queue, NATS and the stores. */
export const SERVICES_DASHBOARD: Dashboard = {
  uid: 'etcd-ops-services',
  title: 'etcd-ops: services',
  description: 'The state of the etcd-ops processes, the task queue, NATS and the backup stores.',
  variables: [{ name: 'instance', label: 'Instance', metric: 'etcdops_build_info' }],
  rows: [
    {
      title: 'Processes',
      panels: [
        {
          title: 'Running processes',
          description: 'All etcd-ops processes and their versions.',
          type: 'table',
          unit: 'short',
          queries: [['sum by (instance, name, version, node) (etcdops_build_info{instance=~"$instance"})', '']],
        },
        {
          title: 'Connected to NATS',
          description: 'A value of 0 means that the process is waiting to reconnect to NATS. No data is lost.',
          type: 'timeseries',
          unit: 'short',
          thresholds: { warn: 1, bad: 1, below: true },
          queries: [
            ['min by (instance, account) (etcdops_nats_connected{instance=~"$instance"})', '{{instance}} {{account}}'],
          ],
        },
        {
          title: 'Memory',
          description: 'The resident memory (RSS) of each process.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [['process_resident_memory_bytes{instance=~"$instance"}', '{{instance}}']],
        },
        {
          title: 'CPU',
          description: 'The number of CPU cores that each process uses.',
          type: 'timeseries',
          unit: 'short',
          queries: [['rate(process_cpu_seconds_total{instance=~"$instance"}[5m])', '{{instance}}']],
        },
      ],
    },
    {
      title: 'Tasks',
      panels: [
        {
          title: 'Tasks in the queue',
          description:
            'Queued and running tasks, by kind. If a line only rises, no service is processing that kind of task.',
          type: 'timeseries',
          unit: 'short',
          queries: [['max by (kind) (etcdops_queue_tasks)', '{{kind}}']],
        },
        {
          title: 'Running tasks',
          description: 'Running tasks by kind, and tasks that a service has accepted but cannot start yet, by reason.',
          type: 'timeseries',
          unit: 'short',
          queries: [
            ['sum by (kind) (etcdops_tasks_running{instance=~"$instance"})', '{{kind}}'],
            ['sum by (reason) (etcdops_tasks_waiting{instance=~"$instance"})', 'waiting for {{reason}}'],
          ],
        },
        {
          title: 'Duration of tasks',
          description: 'The 90th percentile of the duration, by kind of task.',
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
          title: 'Clusters per watcher',
          description:
            'The numbers should be similar. When a watcher stops, its clusters fail over to the other watchers.',
          type: 'timeseries',
          unit: 'short',
          queries: [['sum by (instance) (etcdops_watcher_owned{instance=~"$instance"})', '{{instance}}']],
        },
        {
          title: 'Spool directory',
          description:
            'The disk space used by full snapshots that are not yet uploaded, and the remaining free disk space.',
          type: 'timeseries',
          unit: 'bytes',
          queries: [
            ['etcdops_spool_bytes{instance=~"$instance"}', '{{instance}} in use'],
            ['etcdops_spool_free_bytes{instance=~"$instance"}', '{{instance}} free'],
          ],
        },
        {
          title: 'Notifications',
          description:
            'Notifications that were sent by webhook or command, and those that were dropped after all attempts failed.',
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
          description: 'Store operations per second. Your provider may charge for each request.',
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
          description: 'The 90th percentile of the duration of store operations, including retries.',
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
          description: 'Operations that failed after all retries, and individual requests that were retried.',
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
              '{{provider}} retried',
            ],
          ],
        },
        {
          title: 'Traffic',
          description: 'The bytes uploaded and downloaded per second.',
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
