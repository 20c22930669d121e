import { eventually } from '@etcd-ops/test-kit';
import { expect } from 'vitest';
import type { CliResult } from '../fixture/index.ts';
import { metricsPortIn } from '../fixture/metrics-port.ts';
import { firingAlerts, parseSamples, type Sample } from './firing-alerts.ts';
import { missingPrometheus } from './prometheus.ts';

/** A repository with a problem is read again within a minute. */
const WAIT = { timeoutMs: 90_000, intervalMs: 500 };
/** How long after a fork the alert EtcdOpsFork can fire. */
const FORK_ALERT_SECONDS = 3_600;
/** These depend on the machine of the test, and not on what has happened to the cluster. */
const OF_THE_MACHINE = ['EtcdOpsSpoolShort'];

/** The URL of a page of metrics, or a daemon or service whose log has its port. */
export type MetricsTarget = string | { errors(): string };

export interface HealthViews {
  /** Every process that Prometheus would scrape: the daemons, with their standbys, or the services of a fleet. */
  targets: readonly MetricsTarget[];
  /** Runs etcd-ops with these words, and with the flags that lead to the cluster. */
  run: (words: string[]) => Promise<CliResult>;
  /** The problem ids and alert names that are expected in this test, such as `nothing-proven` for daemons without a key. */
  justified?: readonly string[];
}

interface Judged {
  problems: { id: string; message: string }[];
}

/**
 * The last step of a restore, a recovery, a failover or a move. It waits until the changes so far are stored, and then expects that `status` shows
 * no problem, and that no shipped alert fires, now or later. It changes nothing: with a daemon that has no schedule, store a write first.
 */
export async function expectHealthy({ targets, run, justified = [] }: HealthViews): Promise<void> {
  const isJustified = (text: string): boolean =>
    [...justified, ...OF_THE_MACHINE].some((word) => text.startsWith(`${word}{`) || text.includes(`id="${word}"`));
  const firstCaptured = new Map<string, number>();
  const scraped = await eventually(async () => {
    const pages = (await Promise.all(targets.map(scrape)))
      .map(withoutHashTasks)
      .map((page) => withoutLaterWrites(page, firstCaptured));
    expect(unfinishedWork(pages).filter((line) => !isJustified(line))).toEqual([]);
    return pages;
  }, WAIT);
  const [alerts, { exitCode, stdout, stderr }] = await Promise.all([
    // Without promtool, the tests of the rules are skipped and say so, which fails a release.
    missingPrometheus() === undefined ? firingAlerts(scraped) : [],
    run(['status', '-o', 'json']),
  ]);
  expect(exitCode, `${stdout}${stderr}`).toBe(0);
  const status = JSON.parse(stdout) as Judged & { clusters: (Judged & { invariants: object })[] };
  const problems = [status, ...status.clusters].flatMap((judged) => judged.problems);
  expect({
    problems: problems.filter(({ id }) => !justified.includes(id)).map(({ id, message }) => `${id}: ${message}`),
    alerts: alerts.filter((alert) => !isJustified(alert)),
  }).toEqual({ problems: [], alerts: [] });
  // Make sure that `status` lists a cluster, because an empty result would also show no problems.
  expect(status.clusters.length).toBeGreaterThan(0);
  for (const { invariants } of status.clusters) expect(invariants).toMatchObject({ chain: 'yes', history: 'yes' });
}

export async function scrape(target: MetricsTarget): Promise<Sample[]> {
  const response = await fetch(typeof target === 'string' ? target : metricsUrl(target.errors()));
  if (!response.ok) throw new Error(`${response.url} answers with ${response.status}`);
  return parseSamples(await response.text());
}

function metricsUrl(log: string): string {
  const port = metricsPortIn(log);
  if (port === undefined) throw new Error(`The process serves no metrics:\n${log.slice(-2_000)}`);
  return `http://127.0.0.1:${port}/metrics`;
}

/**
 * Leaves out the queue of the task that records etcd's hashes. That task is due at any time of the day, and waits a minute for a
 * compaction. The alerts are evaluated as if the scraped values lasted, so they would take it for a task that never ends.
 */
function withoutHashTasks(samples: readonly Sample[]): Sample[] {
  return samples.filter(({ name, labels }) => name !== 'etcdops_queue_tasks' || labels !== 'kind="witness"');
}

/** Lowers each captured revision to the first one that was scraped, because a cluster under load always has newer changes than its store. */
function withoutLaterWrites(samples: readonly Sample[], firstCaptured: Map<string, number>): Sample[] {
  return samples.map((sample) => {
    if (sample.name !== 'etcdops_watcher_captured_revision' || sample.value === 0) return sample;
    const value = Math.min(sample.value, firstCaptured.get(sample.labels) ?? Infinity);
    firstCaptured.set(sample.labels, value);
    return { ...sample, value };
  });
}

/** Returns the signs that the services have not yet stored all changes, read the repository, and ended their tasks. */
function unfinishedWork(pages: readonly (readonly Sample[])[]): string[] {
  // A standby reads the repository by itself, so it may be current before the active daemon is.
  const samples = pages.flatMap((page) =>
    page.some(({ name }) => name === 'etcdops_next_tick_timestamp_seconds')
      ? page
      : page.filter(({ name }) => !['etcdops_invariant', 'etcdops_last_revision'].includes(name)),
  );
  const named = (name: string): Sample[] => samples.filter((sample) => sample.name === `etcdops_${name}`);
  const highest = (name: string, label: string): number =>
    Math.max(0, ...named(name).flatMap(({ labels, value }) => (labels.includes(label) ? value : [])));
  const clusters = new Set(named('next_tick_timestamp_seconds').map(({ labels }) => labels.split(',')[0]!));
  const lines = [...named('problem'), ...named('queue_tasks')]
    .filter(({ value }) => value > 0)
    .map(({ name, labels }) => `${name}{${labels}}`);
  lines.push(...pages.flatMap(unexplainedForks));
  if (clusters.size === 0) lines.push('No target has a scheduler');
  for (const cluster of clusters) {
    if (highest('invariant', `${cluster},id="history"`) === 0) lines.push(`${cluster}: the backups are not current`);
    const [captured, stored] = [highest('watcher_captured_revision', cluster), highest('last_revision', cluster)];
    if (captured > stored) lines.push(`${cluster}: revision ${captured} is captured, and ${stored} is stored`);
    // Two daemons that take over at the same time both capture, until the later one notices that at its next poll.
    const owners = named('watcher_owned').filter(({ labels, value }) => labels.includes(cluster) && value > 0);
    if (owners.length > 1) lines.push(`${cluster}: ${owners.length} watchers own the cluster`);
  }
  return lines;
}

/**
 * A fork is known to be a restore only after the repository has been read again. The alert waits five minutes for that, but here it is
 * evaluated as if the scraped values lasted.
 */
function unexplainedForks(page: readonly Sample[]): string[] {
  const restored = page.filter(({ name, value }) => name === 'etcdops_timeline_restored' && value === 1);
  return page
    .filter(({ name, labels }) => name === 'etcdops_last_start_timestamp_seconds' && labels.includes('cause="fork"'))
    .filter(({ value }) => Date.now() / 1_000 - value < FORK_ALERT_SECONDS)
    .filter((fork) => !restored.some(({ labels }) => fork.labels.includes(labels)))
    .map(({ labels }) => `EtcdOpsFork{${labels}}`);
}
