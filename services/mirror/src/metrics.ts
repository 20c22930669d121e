import { systemClock, type Clock } from '@etcd-ops/core';
import type { Metrics } from '@etcd-ops/service-kit';
import { LagMeter, type MirrorLag } from './lag-meter.ts';
import type { PlannedTransaction } from './plan-transaction.ts';

const STATES = ['copying', 'following', 'paused', 'promoted'] as const;
export type MirrorState = (typeof STATES)[number];

export interface MirrorMetrics {
  state(state: MirrorState): void;
  written(transaction: PlannedTransaction, now: number): void;
  /** Records that the target has the state that the source had at `timeMs`. */
  reached(timeMs: number): void;
  /** Records that the target has all changes of the source. It is called repeatedly while that is true. */
  caughtUp(): void;
  /** Records how many revisions were read from the source and are not yet at the target. */
  behind(revisions: number): void;
  /** Counts transactions of other clients in the mirrored range. */
  foreign(count: number): void;
  /** Records the result of the last scheduled comparison. */
  compared(result: { atMs: number; differences: number }): void;
  /** Returns the current lag and state. `state` is undefined until the mirror has started. */
  lag(): MirrorLag & { state: MirrorState | undefined };
}

const LAG_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 60, 600, 3600];

/** Creates the metrics of one mirror. The mirror's `name` is the value of the metric label in which other services put the cluster name. */
export function createMirrorMetrics(
  metrics: Metrics,
  name = '',
  clock: Pick<Clock, 'now'> = systemClock,
): MirrorMetrics {
  const declared = declare(metrics);
  const labels = { cluster: name };
  const meter = new LagMeter(clock);
  let state: MirrorState | undefined;
  metrics.onScrape(() => {
    const { lagMs } = meter.read();
    if (lagMs !== undefined) declared.lag.set(labels, lagMs / 1_000);
  });
  return {
    reached: (timeMs) => meter.reached(timeMs),
    state(current) {
      state = current;
      for (const one of STATES) declared.states.set({ ...labels, state: one }, one === current ? 1 : 0);
    },
    written({ changes: { length }, observedMs }, now) {
      declared.changes.add(labels, length);
      if (observedMs === 0) return;
      meter.reached(observedMs);
      if (length > 0) declared.delay.observe(labels, Math.max(0, now - observedMs) / 1_000);
    },
    caughtUp() {
      meter.caughtUp();
      declared.revisionsBehind.set(labels, 0);
    },
    behind(revisions) {
      meter.behind(revisions);
      declared.revisionsBehind.set(labels, revisions);
    },
    foreign: (count) => declared.foreign.add(labels, count),
    compared({ atMs, differences }) {
      declared.differences.set(labels, differences);
      declared.comparedAt.set(labels, atMs / 1_000);
    },
    lag: () => ({ ...meter.read(), state }),
  };
}

function declare(metrics: Metrics) {
  const cluster = 'cluster' as const;
  const lag = metrics.gauge({
    name: 'mirror_lag_seconds',
    help: 'Age of the newest change that the mirror has written to the target cluster. The value is 0 when the target cluster has all changes.',
    labels: { cluster },
  });
  const revisionsBehind = metrics.gauge({
    name: 'mirror_revisions_behind',
    help: 'Number of revisions that the mirror has read from the source cluster, but not yet written to the target cluster.',
    labels: { cluster },
  });
  const delay = metrics.histogram({
    name: 'mirror_change_delay_seconds',
    help: 'Time from capturing a change in the source cluster until the change is written to the target cluster.',
    labels: { cluster },
    buckets: LAG_BUCKETS,
  });
  const changes = metrics.counter({
    name: 'mirror_changes_total',
    help: 'Number of puts and deletes that the mirror has written to the target cluster.',
    labels: { cluster },
  });
  const foreign = metrics.counter({
    name: 'mirror_foreign_writes_total',
    help: 'Number of transactions in which clients other than the mirror wrote to the mirrored keys in the target cluster.',
    labels: { cluster },
  });
  const states = metrics.gauge({
    name: 'mirror_state',
    help: 'The state of the mirror. There is one series for each state, and the series of the current state has the value 1.',
    labels: { cluster, state: STATES },
  });
  const differences = metrics.gauge({
    name: 'mirror_differences',
    help: 'Keys that differed in the last scheduled comparison of source and target.',
    labels: { cluster },
  });
  const comparedAt = metrics.gauge({
    name: 'mirror_last_comparison_timestamp_seconds',
    help: 'Time of the last scheduled comparison of source and target.',
    labels: { cluster },
  });
  return { lag, revisionsBehind, delay, changes, foreign, states, differences, comparedAt };
}
