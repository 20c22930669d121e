import { METRICS_PREFIX, type Metrics } from './metrics.ts';

/** Tools whose metric names can be served beside ours: `seed` is the Go etcd-ops, and `gardener` is etcd-backup-restore. */
export const METRICS_COMPAT = ['off', 'seed', 'gardener'] as const;
export type MetricsCompat = (typeof METRICS_COMPAT)[number];

const COMPAT_KINDS = { full: 'Full', delta: 'Incr' } as const;
/** A snapshot kind that the Go etcd-ops and gardener's tool have, but that this etcd-ops does not have. Its series stay at zero. */
const CHUNK = 'Chunk';

interface Names {
  gc: string;
  revision: string;
  timestamp: string;
  required: string;
  duration: string;
  defrag: string;
  deltas: string;
  deltaRevisions: string;
  failure: string;
  /** This metric exists only in gardener's tool. */
  restoration?: string;
}

export const COMPAT_NAMES: Readonly<Record<Exclude<MetricsCompat, 'off'>, Names>> = {
  seed: {
    gc: 'gc_total',
    revision: 'latest_revision',
    timestamp: 'latest_timestamp',
    required: 'required',
    duration: 'duration_seconds',
    defrag: 'defrag_duration_seconds',
    deltas: 'latest_deltas_total',
    deltaRevisions: 'latest_deltas_revisions_total',
    failure: 'failure',
  },
  gardener: {
    gc: 'etcdbr_snapshot_gc_total',
    revision: 'etcdbr_snapshot_latest_revision',
    timestamp: 'etcdbr_snapshot_latest_timestamp',
    required: 'etcdbr_snapshot_required',
    duration: 'etcdbr_snapshot_duration_seconds',
    defrag: 'etcdbr_defragmentation_duration_seconds',
    deltas: 'etcdbr_snapstore_latest_deltas_total',
    deltaRevisions: 'etcdbr_snapstore_latest_deltas_revisions_total',
    failure: 'etcdbr_snapshotter_failure',
    restoration: 'etcdbr_restoration_duration_seconds',
  },
};

/**
 * Also serves the metrics of the Go etcd-ops, or of gardener's etcd-backup-restore, so that existing dashboards and alerts keep working.
 * They are derived from our own metrics at each scrape. Those tools serve one cluster per process and have no cluster label. With several
 * clusters, each series gets the additional label `cluster`.
 */
export function serveCompatMetrics(metrics: Metrics, compat: MetricsCompat): void {
  if (compat === 'off') return;
  metrics.append(async () => await new CompatPage(metrics, COMPAT_NAMES[compat]).render());
}

type LabelMap = Record<string, string>;

interface Sample {
  /** Suffix of a histogram's series: `_bucket`, `_sum`, `_count`. */
  suffix: string;
  labels: LabelMap;
  value: number;
}

class CompatPage {
  readonly #source: Metrics;
  readonly #names: Names;
  readonly #lines: string[] = [];
  readonly #samples = new Map<string, Sample[]>();

  constructor(source: Metrics, names: Names) {
    this.#source = source;
    this.#names = names;
  }

  async render(): Promise<string> {
    for (const metric of await this.#source.registry.getMetricsAsJSON()) {
      const samples = metric.values.map((value: { metricName?: string; labels: object; value: number }) => ({
        suffix: (value.metricName ?? metric.name).slice(metric.name.length),
        // Convert all label values to strings, because the bounds of histogram buckets are numbers.
        labels: Object.fromEntries(Object.entries(value.labels).map(([name, text]) => [name, String(text)])),
        value: value.value,
      }));
      this.#samples.set(metric.name, samples);
    }
    this.#writeGauges();
    this.#writeCounters();
    this.#writeHistograms();
    return `${this.#lines.join('\n')}\n`;
  }

  #writeGauges(): void {
    const { revision, timestamp, required, deltas, deltaRevisions } = this.#names;
    const perClusterAndKind = (ourMetric: string): Sample[] => [
      // Export 0 while no value is known, as the Go etcd-ops and gardener's tool do.
      ...Object.entries(COMPAT_KINDS).flatMap(([kind, compatKind]) =>
        this.#source.clusters.map((cluster) =>
          this.#sample(cluster, { kind: compatKind }, this.#find(ourMetric, { cluster, kind })[0]?.value ?? 0),
        ),
      ),
      ...this.#zeroPerCluster({ kind: CHUNK }),
    ];
    this.#write(revision, 'gauge', 'Revision of the newest snapshot of each kind.', perClusterAndKind('last_revision'));
    const timestamps = perClusterAndKind('last_success_timestamp_seconds');
    this.#write(timestamp, 'gauge', 'When the newest snapshot of each kind was taken.', timestamps);
    this.#write(
      required,
      'gauge',
      '1 while etcd has revisions that no snapshot of this kind contains.',
      this.#requiredSamples(),
    );
    this.#write(deltas, 'gauge', 'Deltas since the newest full snapshot.', this.#relabel('chain_deltas', {}, {}));
    const revisions = this.#relabel('chain_delta_revisions', {}, {});
    this.#write(deltaRevisions, 'gauge', 'Revisions in deltas since the newest full snapshot.', revisions);
  }

  /**
   * Reports for each kind of snapshot, full and delta, whether etcd has revisions that are newer than the last such snapshot. A new full
   * snapshot also brings the deltas up to date.
   */
  #requiredSamples(): Sample[] {
    return this.#source.clusters.flatMap((cluster) => {
      const valueOf = (ourMetric: string, labels: LabelMap = {}): number =>
        this.#find(ourMetric, { cluster, ...labels })[0]?.value ?? 0;
      const etcdRevision = valueOf('watcher_head_revision');
      const full = valueOf('last_revision', { kind: 'full' });
      const stored = { full, delta: Math.max(full, valueOf('last_revision', { kind: 'delta' })) };
      return [
        ...(['full', 'delta'] as const).map((kind) =>
          this.#sample(cluster, { kind: COMPAT_KINDS[kind] }, etcdRevision > stored[kind] ? 1 : 0),
        ),
        this.#sample(cluster, { kind: CHUNK }, 0),
      ];
    });
  }

  #writeCounters(): void {
    const { gc, failure } = this.#names;
    const collected = this.#source.clusters.flatMap((cluster) => {
      const sum = (ourMetric: string, labels: LabelMap): number =>
        this.#find(ourMetric, { cluster, ...labels }).reduce((all, { value }) => all + value, 0);
      return [
        ...Object.entries({ ...COMPAT_KINDS, chunk: CHUNK }).map(([kind, compatKind]) =>
          this.#sample(cluster, { kind: compatKind, succeeded: 'true' }, sum('gc_removed_total', { kind })),
        ),
        // Report every deletion that the store refused as a deletion of a full snapshot, because the kind of object is not recorded.
        this.#sample(cluster, { kind: COMPAT_KINDS.full, succeeded: 'false' }, sum('gc_refused_total', {})),
        ...[COMPAT_KINDS.delta, CHUNK].map((kind) => this.#sample(cluster, { kind, succeeded: 'false' }, 0)),
      ];
    });
    this.#write(gc, 'counter', 'Snapshots that retention removed.', collected);
    const failures = this.#find('task_failures_total', {}).filter(({ value }) => value > 0);
    this.#write(failure, 'counter', 'Failed attempts, by error code.', [
      // This sample makes the metric exist before the first failure.
      { suffix: '', labels: { error: '' }, value: 0 },
      ...failures.map(({ labels, value }) => ({ suffix: '', labels: { error: labels['code'] ?? '' }, value })),
    ]);
  }

  #writeHistograms(): void {
    const { duration, defrag, restoration } = this.#names;
    const snapshots = Object.entries(COMPAT_KINDS).flatMap(([kind, compatKind]) =>
      this.#relabel('task_duration_seconds', { kind }, { kind: compatKind, succeeded: 'true' }),
    );
    this.#write(duration, 'histogram', 'Duration of stored snapshots.', snapshots);
    const defrags = this.#relabel('defrag_duration_seconds', {}, { succeeded: 'true', endpoint: '' });
    this.#write(defrag, 'histogram', 'Duration of defragmentations.', defrags);
    if (restoration === undefined) return;
    const restored = { restore: 'single_node', succeeded: 'true' };
    const restores = this.#relabel('task_duration_seconds', { kind: 'restore' }, restored);
    this.#write(restoration, 'histogram', 'Duration of restores.', restores);
  }

  /** Returns the samples of one of our metrics that match `filter`, with `newLabels`. Only `cluster` and the bucket bound `le` are kept. */
  #relabel(ourMetric: string, filter: LabelMap, newLabels: LabelMap): Sample[] {
    return this.#find(ourMetric, filter).map(({ suffix, value, labels: { cluster, le } }) => {
      const sample = this.#sample(cluster, newLabels, value);
      return { ...sample, suffix, labels: { ...sample.labels, ...(le === undefined ? {} : { le }) } };
    });
  }

  #find(ourMetric: string, wanted: LabelMap): Sample[] {
    const samples = this.#samples.get(METRICS_PREFIX + ourMetric) ?? [];
    return samples.filter(({ labels }) => Object.entries(wanted).every(([name, value]) => labels[name] === value));
  }

  #zeroPerCluster(labels: LabelMap): Sample[] {
    return this.#source.clusters.map((cluster) => this.#sample(cluster, labels, 0));
  }

  /** Builds a sample. It gets the label `cluster` only if the process has several clusters, and the value belongs to one of them. */
  #sample(cluster: string | undefined, labels: LabelMap, value: number): Sample {
    const isNamed = cluster !== undefined && this.#source.clusters.length > 1;
    return { suffix: '', labels: { ...labels, ...(isNamed ? { cluster } : {}) }, value };
  }

  #write(name: string, type: 'counter' | 'gauge' | 'histogram', help: string, samples: Sample[]): void {
    this.#lines.push(`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`);
    for (const { suffix, labels, value } of samples) {
      const labelPairs = Object.entries(labels).map(([label, text]) => `${label}=${JSON.stringify(text)}`);
      this.#lines.push(`${name}${suffix}${labelPairs.length === 0 ? '' : `{${labelPairs.join(',')}}`} ${value}`);
    }
  }
}
