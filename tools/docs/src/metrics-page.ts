import { COMPAT_NAMES, type LabelValues, type MetricDescription } from '@etcd-ops/service-kit';
import { declaredMetrics } from './declared-metrics.ts';
import { item } from './list-item.ts';

/** Labels with more values than this are not listed value by value. */
const VALUES_MAX = 12;

/** Metrics that get a description, because the name alone is not enough to write a query. */
const DESCRIBED = new Set(
  `nats_connected clusters_unreadable tasks_total scheduler_tasks_total last_success_timestamp_seconds
  last_start_timestamp_seconds last_loss_timestamp_seconds last_deletion_alarm_timestamp_seconds
  timeline_restored watcher_acknowledged_seconds watcher_owned
  uploader_edge_proofs_total gc_removed_total gc_pending witness_disagreements_total verify_reports_total
  mirror_change_delay_seconds mirror_lag_seconds cluster_assessed cluster_members_differ cluster_quota_used_ratio
  cluster_certificate_expiry_days`
    .split(/\s+/)
    .map((name) => `etcdops_${name}`),
);

const HEAD = `# Prometheus metrics

<!-- made by tools/docs/src/write-docs.ts -->

Every etcd-ops process serves Prometheus metrics at \`GET /metrics\`. Set the address with \`--http\`, or with the environment variables \`ETCD_OPS_HTTP_HOST\` and \`ETCD_OPS_HTTP_PORT\`. The metrics \`process_*\` and \`nodejs_*\` describe the process itself. This page does not describe metrics with self-explanatory names, but every metric has a description in its \`# HELP\` line.

- Metrics whose names end in \`_total\` are counters, and histograms are marked as such. All other metrics are gauges. Timestamps are Unix times in seconds, and 0 means that the event has not occurred within the recorded history.
- Metrics that alert rules and rates depend on are exported as 0 from the start. Other metrics appear with their first value. When you remove a cluster, its series disappear.
- The metrics of the last full snapshot, delta and test restore also come from the repository, so they survive a failover and a lost state directory. They have no series until the repository has been read, or a task has finished. A standby daemon also exports these metrics, with a delay of up to ten minutes.
- All schedulers report the same task results, which they read from the task history in NATS, so aggregate those metrics with \`max by (cluster, kind)\`. Each other service counts only its own work, so aggregate those with \`sum by (cluster)\`.
`;

const COMPAT_HEAD = `
## Metrics compatible with other tools

To keep using the dashboards and alerts of another backup tool, you can export its metric names in addition. Choose \`seed\` for the Go implementation of etcd-ops, or \`gardener\` for Gardener's etcd-backup-restore. Set this with \`--metrics-compat\`, with \`metricsCompat\` in the configuration file of \`up\`, or with \`ETCD_OPS_METRICS_COMPAT\`. \`snapshot\` and \`up\` export all of these metrics. A service that runs as a separate process exports those for which it has the data, and most of them come from the scheduler. The snapshot kinds are \`Full\`, \`Incr\` and \`Chunk\`, which is always 0. If you back up several clusters, all these metrics have the label \`cluster\`, except the durations of snapshots and restores.

`;

const COMPAT_FOOT = `
These metrics differ from the originals in four ways. The failure metric is labelled with the error code instead of the error text. Durations exclude failed attempts. Histograms use the buckets of etcd-ops. Deletions that the store rejected are counted under \`Full\`.

There are no compatible metrics for the cluster size, learners, adding and removing members, the validation of a data directory, or network traffic.
`;

/** Returns docs/METRICS.md. */
export function metricsPage(): string {
  const declared = declaredMetrics();
  const usual = usualValues(declared.flatMap(({ metrics }) => metrics));
  const sections = declared.map(({ who, metrics }) => {
    const rows = metrics
      .filter(({ name }) => DESCRIBED.has(name))
      .map((metric) => {
        const names = Object.keys(metric.labels);
        const type = metric.type === 'histogram' ? ' (histogram)' : '';
        const left = names.length === 0 ? metric.name : `${metric.name}{${names.join(', ')}}`;
        return item(left, `${metric.help.replace(/\.$/, '')}${type}${ownValues(metric, usual)}`);
      });
    return `\n## ${who}\n\n${[...rows, ...clearRows(metrics, usual)].join('\n')}\n`;
  });
  return `${HEAD}${labelTable(usual)}${sections.join('')}${COMPAT_HEAD}${compatNames()}${COMPAT_FOOT}`;
}

/** Lists the metrics whose names need no explanation, grouped by their labels. */
function clearRows(metrics: readonly MetricDescription[], usual: ReadonlyMap<string, string>): string[] {
  const byLabels = Map.groupBy(
    metrics.filter(({ name }) => !DESCRIBED.has(name)),
    (metric) => {
      const labels = Object.keys(metric.labels).map((label) => `\`${label}\``);
      const type = metric.type === 'histogram' ? ' (histogram)' : '';
      return `${labels.length === 0 ? '' : ` by ${labels.join(', ')}`}${type}${ownValues(metric, usual)}`;
    },
  );
  return [...byLabels].map(([labels, members]) => `- \`${members.map(({ name }) => name).join(', ')}\`${labels}`);
}

/** Returns the usual values of each label: its most common list of values, provided that several metrics use that list. */
function usualValues(metrics: readonly MetricDescription[]): Map<string, string> {
  const lists = metrics.flatMap(({ labels }) =>
    Object.entries(labels).map(([name, values]) => ({ name, text: valuesOf(name, values) })),
  );
  const usual = new Map<string, string>();
  for (const [name, members] of Map.groupBy(lists, (list) => list.name)) {
    const [text = '', same] =
      [...Map.groupBy(members, (member) => member.text)].toSorted(([, a], [, b]) => b.length - a.length)[0] ?? [];
    if (text !== '' && (same?.length ?? 0) > 1) usual.set(name, text);
  }
  return usual;
}

function labelTable(usual: ReadonlyMap<string, string>): string {
  const rows = [...usual].map(([name, text]) => `| \`${name}\` | ${text} |\n`);
  return `\nLabels have the following values, unless the description of a metric lists different ones:\n\n| label | values |\n|---|---|\n${rows.join('')}`;
}

/** Lists a metric's label values where they differ from the usual values. If they include all usual values, lists only the extra ones. */
function ownValues({ labels }: MetricDescription, usual: ReadonlyMap<string, string>): string {
  return Object.entries(labels)
    .map(([name, values]) => ({ name, text: valuesOf(name, values) }))
    .filter(({ name, text }) => text !== '' && text !== usual.get(name))
    .map(({ name, text }) => {
      const values = text.split(', ');
      const known = usual.get(name)?.split(', ') ?? [];
      const isMore = known.length > 0 && known.every((value) => values.includes(value));
      return isMore
        ? `; ${name}: also ${values.filter((value) => !known.includes(value)).join(', ')}`
        : `; ${name}: ${text}`;
    })
    .join('');
}

function valuesOf(name: string, values: LabelValues): string {
  if (typeof values === 'string') return '';
  if (values.length > VALUES_MAX) return name === 'code' ? 'the failure codes' : `${values.length} values`;
  return values.join(', ');
}

/** Lists the compatibility metric names, grouped by the backup tool that they come from. */
function compatNames(): string {
  return Object.entries(COMPAT_NAMES)
    .map(([tool, names]) => `- ${tool}: \`${Object.values(names).join(', ')}\`\n`)
    .join('');
}
