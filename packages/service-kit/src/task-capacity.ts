import type { RunTasksOptions, TaskKind } from '@etcd-ops/bus';

/**
 * The limits of one worker for one kind of task.
 * - `concurrencyMax` is the number of slots, of which `reserved` are kept free for other clusters or stores.
 * - `sizeLimits` cap large tasks. For example, `above(16, 8)` allows 8 tasks of more than 16 MiB.
 * - `intake` limits how fast the worker accepts tasks: it takes `tasks` at a time, and takes more once those have run for `patienceMs`.
 * - `bulk` does the same for the start of the tasks above a size, so that a quiet cluster's delta passes the backlogs of others.
 */
type Capacity = Pick<
  RunTasksOptions<TaskKind>,
  'concurrencyMax' | 'reserved' | 'bulk' | 'sizeLimits' | 'usesDisk' | 'memory'
> &
  Required<Pick<RunTasksOptions<TaskKind>, 'intake'>>;

const MIB = 1024 * 1024;
/**
 * The rate at which a worker pulls tasks of the kinds that are usually short. Even if 30 slow tasks are at the front of the queue, a worker
 * reaches the tasks behind them in two seconds, or in six seconds if the worker is busy.
 */
const FAST_INTAKE = { tasks: 4, patienceMs: 250 };

const DATABASE_TRANSFERS: Capacity = {
  ...slots(48),
  sizeLimits: [above(16, 8), above(256, 3)],
  usesDisk: true,
  intake: FAST_INTAKE,
};

/** The limits for test restores and merges. Few run at once, because a test restore may start an etcd. */
const REBUILDS: Capacity = {
  ...slots(4),
  sizeLimits: [above(16, 3), above(256, 2)],
  usesDisk: true,
  intake: { tasks: 1, patienceMs: 2_000 },
};

/** The default concurrency limits for each kind of task. docs/operations/scheduling.md shows the same table. */
const DEFAULTS: Readonly<Record<TaskKind, Capacity>> = {
  delta: {
    ...slots(48),
    sizeLimits: [above(4, 8)],
    bulk: { aboveBytes: MIB / 4, tasks: 4, patienceMs: 500 },
    intake: { ...FAST_INTAKE, tasks: 8 },
  },
  full: DATABASE_TRANSFERS,
  restore: DATABASE_TRANSFERS,
  verify: REBUILDS,
  merge: REBUILDS,
  gc: { ...slots(8), intake: { tasks: 2, patienceMs: 1_000 } },
  copy: { ...slots(8), intake: { tasks: 4, patienceMs: 1_000 } },
  // Clusters may share disks, so a second defragmentation starts only if the first is taking a long time.
  defrag: { ...slots(4), intake: { tasks: 1, patienceMs: 30_000 } },
  witness: { ...slots(80), intake: { tasks: 64, patienceMs: 1_000 } },
};

/**
 * The memory limits for each kind of task. Together, these tasks may use `share` of their service's memory. One task needs `min` MiB plus
 * twice the size of its data, up to `max` MiB.
 */
const MEMORY: Partial<Record<TaskKind, { share: number; min: number; max: number }>> = {
  delta: { share: 0.3, min: 1, max: 32 },
  full: { share: 0.4, min: 3, max: 48 },
  // A restore's memory use is estimated from the size of the last full snapshot. The minimum is high, because even a small snapshot may be
  // followed by many deltas, which fill a read cache of 32 MiB.
  restore: { share: 0.5, min: 40, max: 96 },
  verify: { share: 0.25, min: 48, max: 1_024 },
  merge: { share: 0.15, min: 16, max: 128 },
};

/** Returns how many tasks of one kind an instance may run at once. A limit that the user set applies regardless of the tasks' sizes. */
export function capacityOf(kind: TaskKind, configured: number | undefined, memoryBytes: number | undefined): Capacity {
  const usual = DEFAULTS[kind];
  if (configured !== undefined) {
    return { concurrencyMax: configured, reserved: 1, intake: { ...usual.intake, tasks: configured } };
  }
  const need = MEMORY[kind];
  if (need === undefined || memoryBytes === undefined) return usual;
  const needOf = (bytes: number): number => Math.min(need.min * MIB + 2 * bytes, need.max * MIB);
  return { ...usual, memory: { bytesMax: need.share * memoryBytes, needOf } };
}

function slots(concurrencyMax: number) {
  return { concurrencyMax, reserved: Math.ceil(concurrencyMax / 4) };
}

function above(mebibytes: number, concurrencyMax: number) {
  return { aboveBytes: mebibytes * MIB, ...slots(concurrencyMax) };
}
