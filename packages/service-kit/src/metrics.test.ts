import { describe, expect, it } from 'vitest';
import { createMetrics } from './metrics.ts';

const lines = async (metrics: ReturnType<typeof createMetrics>, name: string): Promise<string[]> =>
  (await metrics.text()).split('\n').filter((line) => line.startsWith(name));

describe('Metrics', () => {
  it('contains build info and the process metrics once', async () => {
    const metrics = createMetrics('scheduler');
    expect(await lines(metrics, 'etcdops_build_info')).toEqual([
      expect.stringMatching(/name="scheduler",version="\d.*"} 1$/),
    ]);
    expect(await lines(metrics, 'process_cpu_user_seconds_total')).toHaveLength(1);
  });

  it('starts every series at zero, before and after a cluster is added', async () => {
    const metrics = createMetrics('x');
    metrics.addCluster('a');
    const counter = metrics.counter({
      name: 'ticks_total',
      help: 'h',
      labels: { cluster: 'cluster', kind: ['full', 'delta'] },
    });
    metrics.addCluster('b');
    counter.add({ cluster: 'a', kind: 'full' });
    expect((await lines(metrics, 'etcdops_ticks_total')).toSorted()).toEqual([
      'etcdops_ticks_total{cluster="a",kind="delta"} 0',
      'etcdops_ticks_total{cluster="a",kind="full"} 1',
      'etcdops_ticks_total{cluster="b",kind="delta"} 0',
      'etcdops_ticks_total{cluster="b",kind="full"} 0',
    ]);
    metrics.removeCluster('a');
    expect(await lines(metrics, 'etcdops_ticks_total')).toHaveLength(2);
  });

  it('starts only the expected series where a metric names them, for all clusters or for one', async () => {
    const metrics = createMetrics('x');
    metrics.addCluster('a');
    const options = { name: 'ticks_total', help: 'h', zeros: 'expected' } as const;
    const counter = metrics.counter({ ...options, labels: { cluster: 'cluster', kind: ['full', 'delta', 'gc'] } });
    expect(await lines(metrics, 'etcdops_ticks_total')).toEqual([]);
    counter.expect({ kind: 'full' });
    counter.add({ cluster: 'a', kind: 'full' });
    metrics.addCluster('b');
    counter.expect({ cluster: 'a', kind: 'gc' });
    counter.expect({ cluster: 'a', kind: 'full' });
    metrics.addCluster('c');
    metrics.removeCluster('c');
    expect((await lines(metrics, 'etcdops_ticks_total')).toSorted()).toEqual([
      'etcdops_ticks_total{cluster="a",kind="full"} 1',
      'etcdops_ticks_total{cluster="a",kind="gc"} 0',
      'etcdops_ticks_total{cluster="b",kind="full"} 0',
    ]);
  });

  it('starts no histogram of a cluster before it has a value', async () => {
    const metrics = createMetrics('x');
    metrics.addCluster('a');
    const histogram = metrics.histogram({ name: 'd_seconds', help: 'h', labels: { cluster: 'cluster' } });
    metrics.addCluster('b');
    histogram.observe({ cluster: 'b' }, 1);
    expect(await lines(metrics, 'etcdops_d_seconds_count')).toEqual(['etcdops_d_seconds_count{cluster="b"} 1']);
    metrics.removeCluster('b');
    expect(await lines(metrics, 'etcdops_d_seconds_count')).toEqual([]);
  });

  it('does not bring back the series of a removed cluster for work that ends later', async () => {
    const metrics = createMetrics('x');
    const labels = { cluster: 'cluster' } as const;
    const counter = metrics.counter({ name: 'ticks_total', help: 'h', labels, zeros: 'expected' });
    const gauge = metrics.gauge({ name: 'size', help: 'h', labels, zeros: 'expected' });
    const histogram = metrics.histogram({ name: 'd_seconds', help: 'h', labels });
    const work = (): void => {
      counter.expect({ cluster: 'a' });
      counter.add({ cluster: 'a' });
      gauge.set({ cluster: 'a' }, 7);
      histogram.observe({ cluster: 'a' }, 1);
    };
    const found = async (): Promise<string[]> =>
      (await metrics.text()).split('\n').filter((line) => /^etcdops_(ticks_total|size|d_seconds_count){/.test(line));
    metrics.addCluster('a');
    work();
    expect(await found()).toHaveLength(3);
    metrics.removeCluster('a');
    work();
    expect(await found()).toEqual([]);
    metrics.addCluster('a');
    work();
    expect((await found()).toSorted()).toEqual([
      'etcdops_d_seconds_count{cluster="a"} 1',
      'etcdops_size{cluster="a"} 7',
      'etcdops_ticks_total{cluster="a"} 1',
    ]);
  });

  it('writes the Prometheus format in pieces, with the same text as the registry', async () => {
    const metrics = createMetrics('x');
    const clusters = Array.from({ length: 2_000 }, (_, index) => `cluster-${index}`);
    for (const cluster of clusters) metrics.addCluster(cluster);
    const kind = ['a "quoted"\\one', 'b'];
    const gauge = metrics.gauge({ name: 'g', help: 'One\nand two.', labels: { cluster: 'cluster', kind } });
    gauge.set({ cluster: 'cluster-7', kind: 'b' }, 1.5);
    const pieces: string[] = [];
    for await (const piece of metrics.exposition()) pieces.push(piece);
    expect(Math.max(...pieces.map((piece) => piece.length))).toBeLessThan(70_000);
    const text = pieces.join('');
    expect(text).toContain('# HELP etcdops_g One\\nand two.\n# TYPE etcdops_g gauge\netcdops_g{cluster="');
    expect(text).toContain('\netcdops_g{cluster="cluster-7",kind="b"} 1.5\n');
    expect(text).toContain('\netcdops_g{cluster="cluster-0",kind="a \\"quoted\\"\\\\one"} 0\n');
    const sorted = (all: string): string[] => all.split('\n').toSorted();
    expect(sorted(await metrics.registry.getSingleMetricAsString('etcdops_g'))).toEqual(
      sorted(text).filter((line) => line.includes('etcdops_g')),
    );
  });

  it('returns the same metric to two services, and refuses two metrics with one name', () => {
    const metrics = createMetrics('x');
    const make = () => metrics.counter({ name: 'a_total', help: 'h', labels: {} });
    expect(make()).toBe(make());
    expect(() => metrics.gauge({ name: 'a_total', help: 'h', labels: {} })).toThrow(/already registered/);
  });

  it('refuses an invalid label value', () => {
    const metrics = createMetrics('x');
    const histogram = metrics.histogram({ name: 'd_seconds', help: 'h', labels: { result: ['ok', 'failed'] } });
    histogram.observe({ result: 'ok' }, 1);
    // @ts-expect-error: the compiler refuses it, too
    expect(() => histogram.observe({ result: 'perhaps' }, 1)).toThrow(/not one of its values/);
  });
});

it('a process is sampled only from its first scrape on, which has all its CPU time', async () => {
  const metrics = createMetrics('test');
  expect(metrics.registry.getSingleMetric('nodejs_eventloop_lag_seconds')).toBeUndefined();
  const seconds = process.cpuUsage().user / 1e6;
  const text = await metrics.text();
  expect(text).toContain('nodejs_eventloop_lag_p99_seconds');
  expect(text).not.toContain('nodejs_eventloop_utilization');
  expect(Number(/^process_cpu_user_seconds_total (.*)$/m.exec(text)![1])).toBeGreaterThanOrEqual(seconds);
});
