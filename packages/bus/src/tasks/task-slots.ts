import { monotonicMs, type Clock } from '@etcd-ops/core';
import type { Failure } from '../messages/failure.ts';
import type { WaitReason } from '../messages/tasks/waiting-for.ts';
import { availableMs, type IntakeOptions } from './task-intake.ts';

// Decides which of the tasks that a worker has received may run. The worker has a fixed number of slots, and each running task occupies
// one. Round-robin scheduling would not be fair, because slow tasks run longest and would eventually occupy all slots. Some slots are
// therefore reserved.
//
// These rules always hold:
// - At most `concurrencyMax` tasks run at once, and tasks above certain sizes have lower concurrency limits. This bounds memory and disk
//   use, and leaves slots for small tasks.
// - The limit for the smallest of those sizes has one exception. If scheduled tasks occupy all its slots, one user request may run in
//   addition. Otherwise the request would be stuck if the backup stores of all the scheduled tasks became slow at once.
// - Under each concurrency limit, the last few free slots are reserved. A task gets no reserved slot in three cases: its cluster already
//   has a slot, its store already has at least as many slots as are still free, or it is a scheduled task of a cluster that was recently
//   slow. If there is only one cluster or store, nothing is reserved for other clusters or stores.
// - Bulk tasks start a few at a time, in the order of their age. Smaller tasks pass them, and never take their turn.
// - A blocked task, such as one whose store is unreachable, gets no slot. If it is already running, it loses its slot as soon as another
//   task needs the slot.
//
// An instance that is short of CPU takes tasks from the queue more slowly, so a small full snapshot may still wait behind larger ones.

export interface SlotLimit {
  concurrencyMax: number;
  /** How many of the slots are reserved, so that one cluster or one store cannot occupy them all. The default is 0. */
  reserved?: number;
}

export interface SlotOptions extends SlotLimit {
  /** Lower concurrency limits for large tasks. Each applies to the tasks above `aboveBytes`, and the list is in ascending order of size. */
  sizeLimits?: readonly (SlotLimit & { aboveBytes: number })[];
  /**
   * Limits how quickly the tasks above `aboveBytes` start. They wait here instead of in the queue, where they would hold up the small tasks
   * behind them. `tasks` must be below that of the worker's intake, or the worker would not reach those small tasks.
   */
  bulk?: IntakeOptions & { aboveBytes: number };
  /** If set, a task starts alongside other tasks only if there is enough free disk space for all of them. */
  usesDisk?: boolean;
  /**
   * The memory available to all tasks, and a function that estimates how much memory a task of a given size needs. A task gets at most half
   * of the remaining memory, so that a smaller task still fits.
   */
  memory?: { bytesMax: number; needOf: (taskBytes: number) => number };
  /** Returns whether the deployment has more than one cluster, or more than one backup store. By default, both answers are true. */
  hasSeveral?: (what: 'clusters' | 'stores') => boolean;
}

/** What keeps a task from running. */
export interface Obstacle {
  reason: WaitReason;
  message: string;
  /** Set if an error, such as a store outage, keeps the task from running. `status` shows this failure. */
  failure?: Failure;
}

export interface TaskSize {
  /** The size of the task in bytes. A task of unknown size is treated as just above the lowest threshold in `sizeLimits`. */
  bytes?: number | undefined;
  /** Free space of the disk that the task writes to. */
  freeBytes?: number | undefined;
  /** The cluster did not answer in time. */
  isSlow?: boolean;
}

export interface SlotDemand {
  cluster: string;
  store: string;
  /** True if a user or a program requested the task and is waiting for it. */
  isRequested: boolean;
  createdMs: number;
  obstacle: () => Obstacle | undefined;
  /** Measures the size of the task. It is called at most once, and only if the size is needed to decide which tasks may start. */
  measure: () => Promise<TaskSize>;
}

/** A task's request for a slot, which waits in line until it is granted. Disposing of it leaves the line, or frees the slot. */
export interface SlotClaim extends Disposable {
  readonly granted: Promise<void>;
  /** What the task is waiting for, or undefined once it has a slot. */
  readonly obstacle: Obstacle | undefined;
  /** Resolves when the task may run, or is known to have to wait. */
  readonly decided: Promise<void>;
  /** Aborted when the task must stop because its store is unreachable. The reason is the failure of the store. */
  readonly preempted: AbortSignal;
  /** Stops the running task if its store is unreachable and the task has only recently started, so that little work is lost. */
  checkStore(): void;
}

interface Entry extends SlotDemand {
  /** The size of the task, which is Infinity until it has been measured. */
  bytes: number;
  freeBytes: number;
  /** True if the cluster did not answer in time when the task was measured. */
  isSilent?: boolean;
  measuring?: Promise<void>;
  startedMs?: number;
  /** When the task started, by the clock of `availableMs`. */
  startedAvailableMs?: number;
  waitsFor: Obstacle | undefined;
  grant: () => void;
  decide: () => void;
  preempt: AbortController;
}

/** The running tasks that count against one concurrency limit. */
interface Usage extends SlotLimit {
  aboveBytes: number;
  running: number;
  hasRequest: boolean;
  clusters: Set<string>;
  byStore: Map<string, number>;
}

const REVIEW_MS = 500;
const BULK_TURN: Obstacle = { reason: 'slot', message: 'This task waits for its turn among the large tasks.' };
/**
 * A task is considered slow if it takes longer than `afterMs` plus one second per megabyte. The task's cluster is then considered slow for
 * ten minutes, or until another task of that cluster finishes quickly.
 */
const SLOW = { afterMs: 5_000, bytesPerMs: 1_000, remembersMs: 600_000 };
/**
 * The fraction of the worker's memory that is held in reserve. A task cannot use the reserve if its cluster was recently slow, or if
 * another task is already running for the same backup store.
 */
const MEMORY_RESERVED = 1 / 3;
/** A task needs disk space for two copies of a database: the original, and the compressed or rewritten copy. */
const COPIES_ON_DISK = 2;
/**
 * Once a task has run for this long, it is no longer aborted when its backup store becomes unreachable. A short outage therefore does not
 * end a long upload. The task keeps retrying until another task is waiting to run in its place.
 */
const YOUNG_MS = 30_000;
/**
 * An aborted task stops counting against the concurrency limits after this time, even if it is still running. The deadline is needed
 * because some calls to a store cannot be aborted.
 */
const PREEMPT_GRACE_MS = 2_000;

export class TaskSlots {
  readonly #options: SlotOptions;
  readonly #clock: Clock;
  /** A clock that does not count the time for which this process waited for CPU. */
  readonly #availableMs: () => number;
  readonly #waiting = new Set<Entry>();
  readonly #running = new Set<Entry>();
  readonly #slowUntilMs = new Map<string, number>();
  /** The size up to which a task counts as small. It is undefined if no limit depends on the sizes of tasks. */
  readonly #smallBytesMax: number | undefined;
  #isPolling = false;

  constructor(options: SlotOptions, clock: Clock, available = availableMs) {
    this.#availableMs = available;
    this.#options = options;
    this.#clock = clock;
    this.#smallBytesMax = options.sizeLimits?.[0]?.aboveBytes;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  claim(demand: SlotDemand): SlotClaim {
    const [granted, decided] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const entry: Entry = {
      ...demand,
      bytes: this.#smallBytesMax === undefined ? 0 : Infinity,
      freeBytes: 0,
      waitsFor: undefined,
      grant: granted.resolve,
      decide: decided.resolve,
      preempt: new AbortController(),
    };
    this.#waiting.add(entry);
    this.#review();
    void this.#pollObstacles();
    return {
      granted: granted.promise,
      decided: decided.promise,
      get obstacle() {
        return entry.waitsFor;
      },
      preempted: entry.preempt.signal,
      checkStore: () => {
        if (monotonicMs(this.#clock) - entry.startedMs! < YOUNG_MS) void this.#preemptInOutage(entry);
      },
      [Symbol.dispose]: () => this.#release(entry),
    };
  }

  #release(entry: Entry): void {
    this.#waiting.delete(entry);
    if (!this.#running.delete(entry)) return;
    // A task that only waited for this worker's CPU is not slow. Its cluster would otherwise queue behind the backlogs that took the CPU.
    const tookMs = this.#availableMs() - entry.startedAvailableMs!;
    if (tookMs > SLOW.afterMs + entry.bytes / SLOW.bytesPerMs) this.#markSlow(entry);
    else this.#slowUntilMs.delete(entry.cluster);
    this.#review();
  }

  /** Reviews the waiting tasks regularly, because an obstacle such as a store outage can end without any event here. */
  async #pollObstacles(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    while (this.#waiting.size > 0) {
      await this.#clock.sleep(REVIEW_MS);
      this.#review();
    }
    this.#isPolling = false;
  }

  /** Starts each task that may run, and records what each remaining task is waiting for. */
  #review(): void {
    const ready = new Set<Entry>();
    for (const entry of this.#waiting) {
      entry.waitsFor = entry.obstacle();
      if (entry.waitsFor === undefined) ready.add(entry);
      else entry.decide();
    }
    while (ready.size > 0) {
      const next = this.#chooseNext(ready);
      if (next === undefined) break;
      ready.delete(next);
      this.#waiting.delete(next);
      this.#running.add(next);
      next.startedMs = monotonicMs(this.#clock);
      next.startedAvailableMs = this.#availableMs();
      next.grant();
      next.decide();
    }
    if (ready.size === 0) return;
    // Some tasks have no obstacle of their own but cannot start. Measure the tasks of unknown size, which may show that more tasks fit.
    for (const entry of [...ready, ...this.#running]) {
      if (entry.bytes === Infinity) entry.measuring ??= this.#measure(entry);
      else entry.decide();
    }
    // Free the slots of running tasks whose store is unreachable.
    for (const entry of this.#running) void this.#preemptInOutage(entry);
  }

  /**
   * Chooses the next task to start. The criteria, in order, are: user requests, clusters that were not recently slow, the store with the
   * fewest running tasks, and the oldest task.
   */
  #chooseNext(ready: Iterable<Entry>): Entry | undefined {
    const usages = this.#usages();
    const slotsOfStore = ({ store }: Entry): number => usages[0]!.byStore.get(store) ?? 0;
    const compare = (left: Entry, right: Entry): number =>
      Number(right.isRequested) - Number(left.isRequested) ||
      Number(this.#isSlow(left)) - Number(this.#isSlow(right)) ||
      slotsOfStore(left) - slotsOfStore(right) ||
      left.createdMs - right.createdMs;
    const startableBytesMax = this.#startableBytesMax();
    let next: Entry | undefined;
    for (const entry of ready) {
      // Find the first limit that applies to a task of this size and has no slot for it.
      const exhausted = usages.find((usage) => entry.bytes > usage.aboveBytes && !this.#admits(usage, entry));
      entry.waitsFor =
        exhausted === undefined
          ? (this.#lackOfMemory(entry, usages[0]!) ?? this.#lackOfDiskSpace(entry))
          : lackOfSlots(exhausted);
      if (entry.bytes > startableBytesMax && !entry.isRequested) entry.waitsFor ??= BULK_TURN;
      if (entry.waitsFor === undefined && (next === undefined || compare(entry, next) < 0)) next = entry;
    }
    return next;
  }

  /** Returns the size above which a task must wait, because enough bulk tasks have started recently. */
  #startableBytesMax(): number {
    const { bulk } = this.#options;
    if (bulk === undefined) return Infinity;
    const sinceMs = this.#availableMs() - bulk.patienceMs;
    const recent = [...this.#running].filter(
      (entry) => entry.bytes > bulk.aboveBytes && entry.startedAvailableMs! > sinceMs,
    );
    return recent.length < bulk.tasks ? Infinity : bulk.aboveBytes;
  }

  /** Returns the usage of each limit. The first is the overall limit, whose `aboveBytes` of -1 includes every task. */
  #usages(): Usage[] {
    const { concurrencyMax, reserved = 0, sizeLimits = [] } = this.#options;
    return [{ concurrencyMax, reserved, aboveBytes: -1 }, ...sizeLimits].map((limit) => {
      const usage: Usage = { ...limit, running: 0, hasRequest: false, clusters: new Set(), byStore: new Map() };
      for (const entry of this.#running) {
        if (entry.bytes <= limit.aboveBytes) continue;
        usage.running++;
        usage.hasRequest ||= entry.isRequested;
        usage.clusters.add(entry.cluster);
        // Do not count a slow task towards its store's share of the slots. The slowness may be caused by the cluster's etcd, and must not
        // delay other clusters that use the same store.
        if (!this.#isDemoted(entry)) usage.byStore.set(entry.store, (usage.byStore.get(entry.store) ?? 0) + 1);
      }
      return usage;
    });
  }

  /** Returns whether one concurrency limit has a slot for the task, by the rules at the top of this file. */
  #admits(usage: Usage, entry: Entry): boolean {
    const { concurrencyMax, reserved = 0, running, clusters, byStore } = usage;
    const { hasSeveral = () => true } = this.#options;
    // One user request may exceed the limit for the smallest size.
    const mayExceedLimit = entry.isRequested && !usage.hasRequest && usage.aboveBytes === this.#smallBytesMax;
    const free = concurrencyMax - running + (mayExceedLimit && running === concurrencyMax ? 1 : 0);
    if (free <= 0) return false;
    if (free > reserved || running === 0 || !hasSeveral('clusters')) return true;
    // The last free slots are reserved for clusters that are not slow. A task whose size is not measured yet gets none of them, because
    // measuring it may show that its cluster is slow.
    if (entry.bytes === Infinity || clusters.has(entry.cluster) || this.#isDemoted(entry)) return false;
    return (byStore.get(entry.store) ?? 0) < free || !hasSeveral('stores');
  }

  #lackOfMemory(entry: Entry, { byStore }: Usage): Obstacle | undefined {
    const { memory, hasSeveral = () => true } = this.#options;
    if (memory === undefined) return undefined;
    // Cap a task's estimated memory use at half of the total, so that the task can always start when no other task is running.
    const needOf = ({ bytes }: Entry): number => Math.min(memory.needOf(bytes), memory.bytesMax / 2);
    const leftBytes = [...this.#running].reduce((left, running) => left - needOf(running), memory.bytesMax);
    const mustLeaveReserve = this.#isDemoted(entry) || (byStore.has(entry.store) && hasSeveral('stores'));
    const reservedBytes = mustLeaveReserve ? memory.bytesMax * MEMORY_RESERVED : 0;
    // At least as much memory as the task needs must remain, so that a task never takes more than half of what is left.
    if (leftBytes - needOf(entry) >= Math.max(needOf(entry), reservedBytes)) return undefined;
    return {
      reason: 'memory',
      message: 'The worker does not have enough memory for this task until other running tasks finish.',
    };
  }

  /**
   * Checks whether the task must wait for disk space. Small tasks never wait for larger tasks. A task that runs alone checks the free disk
   * space itself.
   */
  #lackOfDiskSpace(entry: Entry): Obstacle | undefined {
    const smallMax = this.#smallBytesMax;
    if (this.#options.usesDisk !== true || smallMax === undefined) return undefined;
    // The peers are the running tasks of the same class, small or large.
    const peers = [...this.#running].filter(({ bytes }) => bytes > smallMax === entry.bytes > smallMax);
    const neededBytes = COPIES_ON_DISK * peers.reduce((sum, { bytes }) => sum + bytes, entry.bytes);
    if (peers.length === 0 || neededBytes <= entry.freeBytes) return undefined;
    // A size of Infinity means that a task has not been measured yet.
    if (neededBytes === Infinity) {
      return {
        reason: 'slot',
        message: 'This task waits while the worker determines how much disk space the tasks need.',
      };
    }
    return {
      reason: 'disk',
      message: 'There is not enough free disk space for this task until other running tasks finish.',
    };
  }

  async #measure(entry: Entry): Promise<void> {
    const size = await entry.measure().catch((): TaskSize => ({}));
    entry.bytes = size.bytes ?? this.#smallBytesMax! + 1;
    entry.freeBytes = size.freeBytes ?? Infinity;
    entry.isSilent = size.isSlow === true;
    if (entry.isSilent) this.#markSlow(entry);
    this.#review();
  }

  /** Aborts a running task if its store is unreachable, and frees its slot after a grace period. */
  async #preemptInOutage(entry: Entry): Promise<void> {
    const obstacle = entry.obstacle();
    if (obstacle?.reason !== 'store' || entry.preempt.signal.aborted) return;
    entry.preempt.abort(obstacle.failure);
    await this.#clock.sleep(PREEMPT_GRACE_MS);
    this.#release(entry);
  }

  #markSlow({ cluster }: Entry): void {
    const nowMs = monotonicMs(this.#clock);
    for (const [name, untilMs] of this.#slowUntilMs) if (untilMs <= nowMs) this.#slowUntilMs.delete(name);
    this.#slowUntilMs.set(cluster, nowMs + SLOW.remembersMs);
  }

  #isSlow({ cluster }: Entry): boolean {
    const untilMs = this.#slowUntilMs.get(cluster);
    return untilMs !== undefined && untilMs > monotonicMs(this.#clock);
  }

  /**
   * Returns whether the task is treated as slow, which lowers its priority. For a user's request, earlier slow tasks of the cluster are
   * ignored. Such a request is slow only if the cluster responded slowly when the request's size was measured.
   */
  #isDemoted(entry: Entry): boolean {
    return entry.isSilent === true || (!entry.isRequested && this.#isSlow(entry));
  }
}

function lackOfSlots({ concurrencyMax, running, aboveBytes }: Usage): Obstacle {
  const size = aboveBytes < 0 ? '' : ` for tasks above ${aboveBytes / 2 ** 20} MiB`;
  const rest = running < concurrencyMax ? ', and reserves the rest for other clusters and stores' : '';
  return {
    reason: 'slot',
    message: `This task waits for a free slot. The worker uses ${Math.min(running, concurrencyMax)} of ${concurrencyMax} slots${size}${rest}.`,
  };
}
