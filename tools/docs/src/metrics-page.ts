import { COMPAT_NAMES, type LabelValues, type MetricDescription } from '@etcd-ops/service-kit';
import { declaredMetrics } from './declared-metrics.ts';
import { item } from './list-item.ts';

/** Labels with more values than this are not listed value by value. */
const VALUES_MAX = 12;

/** Metrics whose names do not say all that a query has to know. */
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

const HEAD = `# Metrics

<!-- made by tools/docs/src/write-docs.ts -->

\`GET /metrics\` of every process, on the address of \`--http\` or of \`ETCD_OPS_HTTP_HOST\` and \`ETCD_OPS_HTTP_PORT\`. \`process_*\` and \`nodejs_*\` describe the process. Metrics with clear names have no description here; all have one in their \`# HELP\` line.

- Names ending in \`_total\` are counters, histograms are marked, all others are gauges. Timestamps are seconds since 1970; 0 means never, as far as the history goes back.
- Metrics that alerts and rates need exist from the start with 0; others begin with their first value. Series of a removed cluster disappear.
- The metrics of the last full snapshot, delta and test restore also come from the repository, so they survive a failover and a lost state directory. They have no series until the repository was read, or a task has ended. A standby exports them too, up to ten minutes late.
- Every scheduler reports the same task results, read from the history on NATS: use \`max by (cluster, kind)\`. Other services count their own work: use \`sum by (cluster)\`.
`;

const COMPAT_HEAD = `
## Names of other tools

\`--metrics-compat seed|gardener\`, \`metricsCompat\` in the file of \`up\`, or \`ETCD_OPS_METRICS_COMPAT\` adds the metrics of the Go etcd-ops or of gardener's etcd-backup-restore, for their dashboards and alerts. \`snapshot\` and \`up\` serve all of them, single services those whose source they have, mostly the scheduler. Kinds are \`Full\`, \`Incr\` and \`Chunk\` (always 0). With several clusters, all but the durations of snapshots and restores have the label \`cluster\`.

`;

const COMPAT_FOOT = `
\`failure\` has the failure code instead of its text; durations exclude failed attempts; histogram buckets are ours; refused deletions count under \`Full\`. Not available: cluster size and learners, adding and removing members, validation of a data directory, network bytes.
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

/** Lists metrics with clear names, those with the same labels together. */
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

/** Returns the values that several metrics have for the same label; of different lists, the one most often used. */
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
  return `\nLabels have these values, where a metric lists no others:\n\n| label | values |\n|---|---|\n${rows.join('')}`;
}

/** Lists the values of labels that differ from the usual ones; where all of these apply, only the additional ones. */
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

/** Lists the names of each tool. */
function compatNames(): string {
  return Object.entries(COMPAT_NAMES)
    .map(([tool, names]) => `- ${tool}: \`${Object.values(names).join(', ')}\`\n`)
    .join('');
}
