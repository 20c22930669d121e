import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { SLEEP_MS_MAX } from '@etcd-ops/core';
import { collectDefaultMetrics, Gauge, Histogram, Registry, type Counter as PromCounter } from '@prometheus-io/client';
import { Series } from './series.ts';
import { etcdOpsVersion } from './version.ts';

export const METRICS_PREFIX = 'etcdops_';

/**
 * The possible values of a label: a fixed list, or the name of a set that changes over time. `cluster` is the set of the fleet's clusters.
 * `destination` and `endpoint` are the copy destinations and etcd endpoints in a cluster's configuration. A metric with a `destination` or
 * `endpoint` label is `reset` and set again at each scrape.
 */
export type LabelValues = readonly string[] | 'cluster' | 'destination' | 'endpoint';
export type Labels = Readonly<Record<string, LabelValues>>;
export type LabelsOf<L extends Labels> = {
  [Name in keyof L]: L[Name] extends readonly string[] ? L[Name][number] : string;
};

export interface MetricOptions<L extends Labels> {
  /** The name without the prefix. Counters end in `_total`, durations in `_seconds`, and sizes in `_bytes`. */
  name: string;
  help: string;
  labels: L;
  /**
   * Which series are exported as zero before they get their first value. With `all` (the default), every combination of labels is exported.
   * With `expected`, only the series that were requested with `expect` are exported, which keeps the output small in a fleet of a thousand
   * clusters.
   */
  zeros?: 'all' | 'expected';
}

interface Expecting<L extends Labels> {
  /** Initializes the series with these label values to zero. Without `cluster`, this applies to every current and future cluster. */
  expect(labels: Partial<LabelsOf<L>>): void;
}

export interface CounterMetric<L extends Labels> extends Expecting<L> {
  add(labels: LabelsOf<L>, value?: number): void;
}
export interface GaugeMetric<L extends Labels> extends Expecting<L> {
  set(labels: LabelsOf<L>, value: number): void;
  /** Returns the last value that was set. */
  value(labels: LabelsOf<L>): number | undefined;
  reset(): void;
}
export interface HistogramOptions<L extends Labels> extends Omit<MetricOptions<L>, 'zeros'> {
  buckets?: number[];
}
export interface HistogramMetric<L extends Labels> {
  observe(labels: LabelsOf<L>, value: number): void;
}

/** The histogram buckets in seconds, which range from a quick call to a large restore. */
const DURATION_BUCKETS = [0.01, 0.05, 0.1, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600];

/** Describes a metric without its values, for the documentation and for tests of queries. */
export interface MetricDescription {
  name: string;
  type: 'counter' | 'gauge' | 'histogram';
  help: string;
  labels: Labels;
}

interface Registered extends Omit<MetricDescription, 'name'> {
  removeCluster(cluster: string): void;
  /** The object that `counter`, `gauge` or `histogram` returned. Every service that requests the metric gets this object. */
  facade: unknown;
}

/**
 * The metrics of one process, shared by its services. Every label has a bounded set of values. Series that alerts and rates need are
 * exported as zero as soon as the metric and the cluster are known, and are removed with the cluster.
 */
export class Metrics {
  readonly registry: Registry;
  readonly #metrics = new Map<string, Registered>();
  readonly #clusters = new Set<string>();
  /** The removed clusters. Work that was still running for a removed cluster must not recreate its series. */
  readonly #removed = new Set<string>();
  readonly #collectors = new Set<() => Promise<void> | void>();
  /** Returns additional text that follows our own metrics, with the metric names that other tools use. */
  #appendix: (() => Promise<string>) | undefined;

  constructor(registry: Registry) {
    this.registry = registry;
  }

  counter<const L extends Labels>(options: MetricOptions<L>): CounterMetric<L> {
    return this.#register('counter', options, (name) => {
      const { series, ...expecting } = this.#series('counter', name, options);
      const add = (labels: LabelsOf<L>, value = 1): void => {
        const values = checkLabels(name, options.labels, labels);
        if (!this.#isRemoved(values)) series.add(values, value);
      };
      return { facade: { ...expecting, add }, removeCluster: (cluster) => series.removeCluster(cluster) };
    });
  }

  gauge<const L extends Labels>(options: MetricOptions<L>): GaugeMetric<L> {
    return this.#register('gauge', options, (name) => {
      const { series, ...expecting } = this.#series('gauge', name, options);
      const set = (labels: LabelsOf<L>, value: number): void => {
        const values = checkLabels(name, options.labels, labels);
        if (!this.#isRemoved(values)) series.set(values, value);
      };
      const value = (labels: LabelsOf<L>): number | undefined =>
        series.value(checkLabels(name, options.labels, labels));
      const reset = (): void => series.reset();
      return { facade: { ...expecting, set, value, reset }, removeCluster: (cluster) => series.removeCluster(cluster) };
    });
  }

  histogram<const L extends Labels>(options: HistogramOptions<L>): HistogramMetric<L> {
    return this.#register('histogram', options, (name) => {
      const { help, labels, buckets = DURATION_BUCKETS } = options;
      const histogram = new Histogram({
        name,
        help,
        labelNames: Object.keys(labels),
        registers: [this.registry],
        buckets,
      });
      // A histogram with a `cluster` label gets no zeros in advance. Its series appear with their first value.
      if (!hasCluster(labels)) for (const values of combinations(labels)) histogram.zero(values);
      return {
        facade: {
          observe: (given: LabelsOf<L>, value: number) => {
            const values = checkLabels(name, labels, given);
            if (!this.#isRemoved(values)) histogram.observe(values, value);
          },
        },
        removeCluster: (cluster) => {
          if (hasCluster(labels)) for (const values of combinations(labels, { cluster })) histogram.remove(values);
        },
      };
    });
  }

  /** Creates all series of a cluster in advance. Without this call, each series is created when it gets its first value. */
  addCluster(cluster: string): void {
    this.#clusters.add(cluster);
    this.#removed.delete(cluster);
  }

  removeCluster(cluster: string): void {
    this.#clusters.delete(cluster);
    this.#removed.add(cluster);
    for (const metric of this.#metrics.values()) metric.removeCluster(cluster);
  }

  /**
   * Registers a callback that computes gauges at each scrape. If the callback fails, the old values are kept. Returns a function that
   * unregisters the callback.
   */
  onScrape(collect: () => Promise<void> | void): () => void {
    this.#collectors.add(collect);
    return () => this.#collectors.delete(collect);
  }

  /** Sets the function whose text is added at the end of each scrape. */
  append(appendix: () => Promise<string>): void {
    this.#appendix = appendix;
  }

  /** Yields the text for Prometheus in chunks, because it is several megabytes for a thousand clusters. */
  async *exposition(): AsyncGenerator<string> {
    await Promise.allSettled([...this.#collectors].map(async (collect) => await collect()));
    const all: readonly { name: string }[] = this.registry.getMetricsAsArray();
    for (const metric of all) {
      // Counters and gauges are our own `Series`, which yield their text in chunks. The library renders all other metrics.
      if (metric instanceof Series) yield* metric.text();
      else yield `${await this.registry.getSingleMetricAsString(metric.name)}\n\n`;
    }
    if (this.#appendix !== undefined) yield await this.#appendix();
  }

  async text(): Promise<string> {
    let text = '';
    for await (const part of this.exposition()) text += part;
    return text;
  }

  get clusters(): readonly string[] {
    return [...this.#clusters];
  }

  describe(): MetricDescription[] {
    return [...this.#metrics].map(([name, { type, help, labels }]) => ({ name, type, help, labels }));
  }

  #isRemoved({ cluster }: Readonly<Record<string, string>>): boolean {
    return cluster !== undefined && this.#removed.has(cluster);
  }

  /** Creates a metric, or returns the existing one if another service has already requested it. */
  #register<Facade>(
    type: MetricDescription['type'],
    { name: bareName, help, labels }: MetricOptions<Labels>,
    create: (name: string) => { facade: Facade; removeCluster: (cluster: string) => void },
  ): Facade {
    const name = METRICS_PREFIX + bareName;
    const known = this.#metrics.get(name);
    if (known === undefined) {
      const created = create(name);
      this.#metrics.set(name, { type, help, labels, ...created });
      return created.facade;
    }
    if (known.type === type && isDeepStrictEqual(known.labels, labels)) return known.facade as Facade;
    throw new Error(`The metric ${name} is already registered with different labels`);
  }

  /** Creates the values of a counter or gauge, and the `expect` function for them. */
  #series<L extends Labels>(
    type: 'counter' | 'gauge',
    name: string,
    { help, labels, zeros = 'all' }: MetricOptions<L>,
  ): { series: Series } & Expecting<L> {
    const series = new Series({ name, help, type, labelNames: Object.keys(labels), clusters: this.#clusters });
    series.registerAt(this.registry);
    const expect = (wanted: Partial<LabelsOf<L>>): void => {
      for (const values of combinations(labels, wanted)) if (!this.#isRemoved(values)) series.expect(values);
    };
    // An empty filter selects every combination of label values.
    if (zeros === 'all') expect({});
    return { series, expect };
  }
}

/** The metric whose labels describe the build. Each process has one series. */
export const BUILD_INFO: MetricDescription = {
  name: `${METRICS_PREFIX}build_info`,
  type: 'gauge',
  help: 'Always 1. The labels contain the versions.',
  labels: { name: ['of the process'], version: ['of etcd-ops'], node: ['of Node.js'] },
};

/** Creates the metrics registry of a process, with the build information and the process metrics (CPU, memory, event loop). */
export function createMetrics(name: string): Metrics {
  const registry = new Registry();
  const buildInfo = new Gauge({
    name: BUILD_INFO.name,
    help: BUILD_INFO.help,
    labelNames: Object.keys(BUILD_INFO.labels),
    registers: [registry],
  });
  buildInfo.set({ name, version: etcdOpsVersion(), node: process.versions.node }, 1);
  const metrics = new Metrics(registry);
  let started: Promise<void> | undefined;
  metrics.onScrape(() => (started ??= startProcessMetrics(registry)));
  return metrics;
}

/** How long to wait for the first samples of the event loop's lag. It is sampled every 10 ms, and has no mean before the second sample. */
const FIRST_SAMPLES_MS = 30;

/**
 * Starts the process metrics. This is delayed until the first scrape, because sampling the event loop takes most of an idle service's CPU
 * time.
 */
async function startProcessMetrics(registry: Registry): Promise<void> {
  const { user, system } = process.cpuUsage();
  // The event loop utilization metric is not needed, but the metrics library cannot turn it off. So give its timer the longest possible
  // delay.
  collectDefaultMetrics({ register: registry, eventLoopUtilizationTimeout: SLEEP_MS_MAX });
  for (const kind of ['summary', 'histogram']) registry.removeSingleMetric(`nodejs_eventloop_utilization_${kind}`);
  // The CPU counters start at zero when they are registered, so add the CPU time that the process has used until now.
  for (const [name, micros] of Object.entries({ cpu: user + system, cpu_user: user, cpu_system: system })) {
    (registry.getSingleMetric(`process_${name}_seconds_total`) as PromCounter).inc(micros / 1e6);
  }
  await delay(FIRST_SAMPLES_MS);
}

function hasCluster(labels: Labels): boolean {
  return Object.values(labels).includes('cluster');
}

/** Returns all combinations of label values that match `wanted`. If `wanted` names no cluster, the label `cluster` is left out. */
function combinations(labels: Labels, wanted: Partial<Record<string, string>> = {}): Record<string, string>[] {
  let rows: Record<string, string>[] = [{}];
  for (const [name, values] of Object.entries(labels)) {
    const only = wanted[name];
    if (values === 'cluster' && only === undefined) continue;
    // The values of `destination` and `endpoint` are not known in advance, so such a label yields no combinations unless it is given.
    const choices = only === undefined ? (typeof values === 'string' ? [] : values) : [only];
    rows = rows.flatMap((row) => choices.map((value) => ({ ...row, [name]: value })));
  }
  return rows;
}

/** Checks label values. A value outside a label's list is a bug, and would make the number of series unbounded. */
function checkLabels(metric: string, labels: Labels, values: Record<string, string>): Record<string, string> {
  for (const [name, allowed] of Object.entries(labels)) {
    const value = values[name];
    if (value === undefined || (typeof allowed !== 'string' && !allowed.includes(value))) {
      throw new Error(`${metric}: ${name}=${value} is not one of its values`);
    }
  }
  return values;
}
