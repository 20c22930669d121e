import type { Metric, MetricObjectWithValues, MetricValue, Registry } from '@prometheus-io/client';

type LabelMap = Readonly<Record<string, string>>;

/** The series of a metric that differ only in their cluster. */
interface Group {
  /** All labels but `cluster`. */
  labels: LabelMap;
  /** The value for each cluster. A metric without the label `cluster` has its single value under the key ''. */
  values: Map<string, number>;
  /** Whether every cluster has a series, which is zero until a value is set. */
  isExpected: boolean;
}

export interface SeriesOptions {
  name: string;
  help: string;
  type: 'counter' | 'gauge';
  labelNames: readonly string[];
  /** The clusters for which series are exported as zero before their first value. The list is read at each scrape. */
  clusters: Iterable<string>;
}

/** The text is written in pieces of about this length. */
const PIECE_LENGTH = 64 * 1024;

/**
 * A memory-efficient counter or gauge for the metrics library's registry. It keeps one number per series, and writes its text in chunks. A
 * series that is only exported as an initial zero takes no memory. The library's own metrics keep two objects and a string per series, and
 * build all lines before sending the first. With 1,000 clusters, the library's metrics take 20 to 60 MB per process and three times as much
 * CPU, and delay the capture of changes.
 */
export class Series {
  readonly name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge';
  readonly #clusters: Iterable<string>;
  readonly #otherLabelNames: readonly string[];
  readonly #hasCluster: boolean;
  readonly #groups = new Map<string, Group>();

  constructor({ name, help, type, labelNames, clusters }: SeriesOptions) {
    this.name = name;
    this.help = help;
    this.type = type;
    this.#hasCluster = labelNames.includes('cluster');
    this.#otherLabelNames = labelNames.filter((label) => label !== 'cluster');
    // A metric without the label `cluster` is treated as having the single cluster ''.
    this.#clusters = this.#hasCluster ? clusters : [''];
  }

  registerAt(registry: Registry): void {
    // The registry uses only the name and the values of a metric.
    registry.registerMetric(this as unknown as Metric);
  }

  add(labels: LabelMap, value: number): void {
    const { values } = this.#groupOf(labels);
    const cluster = labels['cluster'] ?? '';
    values.set(cluster, (values.get(cluster) ?? 0) + value);
  }

  set(labels: LabelMap, value: number): void {
    this.#groupOf(labels).values.set(labels['cluster'] ?? '', value);
  }

  value(labels: LabelMap): number | undefined {
    return this.#groupOf(labels).values.get(labels['cluster'] ?? '');
  }

  /** Creates the series with these labels for every cluster, or for the given one. */
  expect(labels: LabelMap): void {
    if (this.#hasCluster && labels['cluster'] !== undefined) this.add(labels, 0);
    else this.#groupOf(labels).isExpected = true;
  }

  removeCluster(cluster: string): void {
    for (const { values } of this.#groups.values()) values.delete(cluster);
  }

  reset(): void {
    for (const [key, { values, isExpected }] of this.#groups) {
      if (isExpected) values.clear();
      else this.#groups.delete(key);
    }
  }

  /** Returns all samples at once, as readers of the registry expect. */
  async get(): Promise<MetricObjectWithValues<MetricValue<string>>> {
    const { name, help, type } = this;
    const values = [...this.#groups.values()].flatMap((group) =>
      this.#mapSamples(group, (cluster, value) => ({
        labels: this.#hasCluster ? { cluster, ...group.labels } : group.labels,
        value,
      })),
    );
    return { name, help, type: type as never, aggregator: 'sum', collect: () => undefined, values };
  }

  /** Yields the metric in the text format of Prometheus (docs/instrumenting/exposition_formats.md in its repository). */
  *text(): Generator<string> {
    const { name, help, type } = this;
    let piece = `# HELP ${name} ${escapeText(help)}\n# TYPE ${name} ${type}\n`;
    for (const group of this.#groups.values()) {
      const others = Object.entries(group.labels).map(([label, value]) => `${label}="${escapeLabelValue(value)}"`);
      // The line is built once per group, with a line break as the placeholder for the cluster's name. Escaped values never contain one.
      const labels = (this.#hasCluster ? ['cluster="\n"', ...others] : others).join(',');
      const [beforeCluster = '', afterCluster = ''] = `${name}${labels === '' ? '' : `{${labels}}`} `.split('\n');
      const lineOf = (cluster: string, value: number): string =>
        `${beforeCluster}${escapeLabelValue(cluster)}${afterCluster}${value}\n`;
      for (const line of this.#mapSamples(group, lineOf)) {
        piece += line;
        if (piece.length < PIECE_LENGTH) continue;
        yield piece;
        piece = '';
      }
    }
    yield `${piece}\n`;
  }

  /** Maps each value of a group, and then the zeros of the expected clusters that have no value yet. */
  #mapSamples<T>({ values, isExpected }: Group, map: (cluster: string, value: number) => T): T[] {
    const mapped: T[] = [];
    values.forEach((value, cluster) => mapped.push(map(cluster, value)));
    if (isExpected) for (const cluster of this.#clusters) if (!values.has(cluster)) mapped.push(map(cluster, 0));
    return mapped;
  }

  /** Returns the group for these labels, and creates it if necessary. */
  #groupOf(labels: LabelMap): Group {
    let key = '';
    for (const name of this.#otherLabelNames) key += `${labels[name]}\n`;
    const known = this.#groups.get(key);
    if (known !== undefined) return known;
    const others = Object.fromEntries(this.#otherLabelNames.map((name) => [name, labels[name]!]));
    const group = { labels: others, values: new Map<string, number>(), isExpected: false };
    this.#groups.set(key, group);
    return group;
  }
}

function escapeLabelValue(value: string): string {
  return /["\\\n]/.test(value) ? escapeText(value).replaceAll('"', '\\"') : value;
}

function escapeText(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}
