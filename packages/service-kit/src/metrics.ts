import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { SLEEP_MS_MAX } from '@etcd-ops/core';
import { collectDefaultMetrics, Gauge, Histogram, Registry, type Counter as PromCounter } from '@prometheus-io/client';
import { Series } from './series.ts';
import { etcdOpsVersion } from './version.ts';

export const METRICS_PREFIX = 'etcdops_';

/**
 * Possible values of a label. `cluster` stands for the clusters of the fleet, `destination` and `endpoint` for those of a cluster's spec; all
 * change over time. A metric with one of the last two is set anew at each scrape, after a `reset`.
 */
export type LabelValues = readonly string[] | 'cluster' | 'destination' | 'endpoint';
export type Labels = Readonly<Record<string, LabelValues>>;
export type LabelsOf<L extends Labels> = {
  [Name in keyof L]: L[Name] extends readonly string[] ? L[Name][number] : string;
};

export interface MetricOptions<L extends Labels> {
  /** Without the prefix. Counters end in `_total`, durations in `_seconds`, sizes in `_bytes`. */
  name: string;
  help: string;
  labels: L;
  /**
   * Which series are exported as zero before their first value: `all` combinations of labels (the default), or only the `expected` ones,
   * which were requested with `expect`. The latter keeps the output small in a fleet of a thousand clusters.
   */
  zeros?: 'all' | 'expected';
}

interface Expecting<L extends Labels> {
  /** Starts the series with these values at zero: of one cluster, or without `cluster` of every current and future one. */
  expect(labels: Partial<LabelsOf<L>>): void;
}

export interface CounterMetric<L extends Labels> extends Expecting<L> {
  add(labels: LabelsOf<L>, value?: number): void;
}
export interface GaugeMetric<L extends Labels> extends Expecting<L> {
  set(labels: LabelsOf<L>, value: number): void;
  /** Returns the last value that was set. */
  value(labels: LabelsOf<L>): number | undefined;
  /** Removes all series. */
  reset(): void;
}
export interface HistogramOptions<L extends Labels> extends Omit<MetricOptions<L>, 'zeros'> {
  buckets?: number[];
}
export interface HistogramMetric<L extends Labels> {
  observe(labels: LabelsOf<L>, value: number): void;
}

/** Seconds, from a quick call to a large restore. */
const DURATION_BUCKETS = [0.01, 0.05, 0.1, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 900, 3600];

/** Facts about a metric without values, for documentation and for tests of queries. */
export interface MetricDescription {
  name: string;
  type: 'counter' | 'gauge' | 'histogram';
  help: string;
  labels: Labels;
}

interface Registered extends Omit<MetricDescription, 'name'> {
  removeCluster(cluster: string): void;
  /** The object that `counter`, `gauge` or `histogram` returned, for other services that request the same metric. */
  facade: unknown;
}

/**
 * The metrics of one process, shared by its services. Every label is bounded. Series that alerts and rates need exist at zero as soon as
 * metric and cluster are known, and disappear with the cluster.
 */
export class Metrics {
  readonly registry: Registry;
  readonly #metrics = new Map<string, Registered>();
  readonly #clusters = new Set<string>();
  /** Work that still ran for a cluster when it was removed must not bring its series back. */
  readonly #removed = new Set<string>();
  readonly #collectors = new Set<() => Promise<void> | void>();
  /** Additional text after our own metrics: names that other tools expect. */
  #appendix: (() => Promise<string>) | undefined;

  constructor(registry: Registry) {
    this.registry = registry;
  }

  counter<const L extends Labels>(options: MetricOptions<L>): CounterMetric<L> {
    return this.#register('counter', options, (name) => {
      const { series, ...expecting } = this.#series('counter', name, options);
      const add = (labels: LabelsOf<L>, value = 1): void => {
        const values = checked(name, options.labels, labels);
        if (!this.#isRemoved(values)) series.add(values, value);
      };
      return { facade: { ...expecting, add }, removeCluster: (cluster) => series.removeCluster(cluster) };
    });
  }

  gauge<const L extends Labels>(options: MetricOptions<L>): GaugeMetric<L> {
    return this.#register('gauge', options, (name) => {
      const { series, ...expecting } = this.#series('gauge', name, options);
      const set = (labels: LabelsOf<L>, value: number): void => {
        const values = checked(name, options.labels, labels);
        if (!this.#isRemoved(values)) series.set(values, value);
      };
      const value = (labels: LabelsOf<L>): number | undefined => series.value(checked(name, options.labels, labels));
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
      if (!hasCluster(labels)) for (const values of combinations(labels)) histogram.zero(values);
      return {
        facade: {
          observe: (of: LabelsOf<L>, value: number) => {
            const values = checked(name, labels, of);
            if (!this.#isRemoved(values)) histogram.observe(values, value);
          },
        },
        removeCluster: (cluster) => {
          if (hasCluster(labels)) for (const values of combinations(labels, { cluster })) histogram.remove(values);
        },
      };
    });
  }

  /** Creates every series of a cluster. Series of an unknown cluster are created by their first value. */
  addCluster(cluster: string): void {
    this.#clusters.add(cluster);
    this.#removed.delete(cluster);
  }

  removeCluster(cluster: string): void {
    this.#clusters.delete(cluster);
    this.#removed.add(cluster);
    for (const metric of this.#metrics.values()) metric.removeCluster(cluster);
  }

  /** Called at each scrape, for gauges that are computed then; after a failure the old values stay. Returns a function that removes it. */
  onScrape(collect: () => Promise<void> | void): () => void {
    this.#collectors.add(collect);
    return () => this.#collectors.delete(collect);
  }

  append(appendix: () => Promise<string>): void {
    this.#appendix = appendix;
  }

  /** The text for Prometheus, in pieces: that of a thousand clusters is megabytes. */
  async *exposition(): AsyncGenerator<string> {
    await Promise.allSettled([...this.#collectors].map(async (collect) => await collect()));
    const all: readonly { name: string }[] = this.registry.getMetricsAsArray();
    for (const metric of all) {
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

  /** Clusters that were added. */
  get clusters(): readonly string[] {
    return [...this.#clusters];
  }

  describe(): MetricDescription[] {
    return [...this.#metrics].map(([name, { type, help, labels }]) => ({ name, type, help, labels }));
  }

  #isRemoved({ cluster }: Readonly<Record<string, string>>): boolean {
    return cluster !== undefined && this.#removed.has(cluster);
  }

  #register<Facade>(
    type: MetricDescription['type'],
    { name: bare, help, labels }: MetricOptions<Labels>,
    create: (name: string) => { facade: Facade; removeCluster: (cluster: string) => void },
  ): Facade {
    const name = METRICS_PREFIX + bare;
    const known = this.#metrics.get(name);
    if (known === undefined) {
      const created = create(name);
      this.#metrics.set(name, { type, help, labels, ...created });
      return created.facade;
    }
    if (known.type === type && isDeepStrictEqual(known.labels, labels)) return known.facade as Facade;
    throw new Error(`The metric ${name} is already there with other labels`);
  }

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
    if (zeros === 'all') expect({});
    return { series, expect };
  }
}

/** Its labels are facts of the build, one series a process. */
export const BUILD_INFO: MetricDescription = {
  name: `${METRICS_PREFIX}build_info`,
  type: 'gauge',
  help: 'Always 1; the labels have the versions.',
  labels: { name: ['of the process'], version: ['of etcd-ops'], node: ['of Node.js'] },
};

/** One registry for the process, with the build's facts and the process's own metrics (CPU, memory, event loop). */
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

/** The lag of the event loop is sampled every 10 ms, and has no mean before the second sample. */
const FIRST_SAMPLES_MS = 30;

/** That sampling is most of the CPU time of an idle service, so it waits for the first scrape. */
async function startProcessMetrics(registry: Registry): Promise<void> {
  const { user, system } = process.cpuUsage();
  // The library cannot leave out the utilization of the event loop, which is not among our metrics, so its timer is put off.
  collectDefaultMetrics({ register: registry, eventLoopUtilizationTimeout: SLEEP_MS_MAX });
  for (const kind of ['summary', 'histogram']) registry.removeSingleMetric(`nodejs_eventloop_utilization_${kind}`);
  // These counters begin at their registration.
  for (const [name, micros] of Object.entries({ cpu: user + system, cpu_user: user, cpu_system: system })) {
    (registry.getSingleMetric(`process_${name}_seconds_total`) as PromCounter).inc(micros / 1e6);
  }
  await delay(FIRST_SAMPLES_MS);
}

function hasCluster(labels: Labels): boolean {
  return Object.values(labels).includes('cluster');
}

/** All combinations of label values, restricted to those named in `wanted`. Without a cluster, that label is left out. */
function combinations(labels: Labels, wanted: Partial<Record<string, string>> = {}): Record<string, string>[] {
  let rows: Record<string, string>[] = [{}];
  for (const [name, values] of Object.entries(labels)) {
    const only = wanted[name];
    if (values === 'cluster' && only === undefined) continue;
    const choices = only === undefined ? (typeof values === 'string' ? [] : values) : [only];
    rows = rows.flatMap((row) => choices.map((value) => ({ ...row, [name]: value })));
  }
  return rows;
}

/** A value outside a label's list is a bug, and would make the number of series unbounded. */
function checked(metric: string, labels: Labels, values: Record<string, string>): Record<string, string> {
  for (const [name, allowed] of Object.entries(labels)) {
    const value = values[name];
    if (value === undefined || (typeof allowed !== 'string' && !allowed.includes(value))) {
      throw new Error(`${metric}: ${name}=${value} is not one of its values`);
    }
  }
  return values;
}
