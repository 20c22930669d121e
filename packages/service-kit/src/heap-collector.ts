import { processMemory } from './process-memory.ts';

const MIB = 1024 * 1024;

export interface HeapCollectorOptions {
  /** Runs a full garbage collection. The default exists only with `node --expose-gc`. Without it, the collector does nothing. */
  collect?: (() => unknown) | undefined;
  /** Runs a garbage collection that also compacts the heap and returns memory to the system. It takes twice as long as `collect`. */
  compact?: () => unknown;
  /** Returns the current memory usage of this process. `heapUsed` includes garbage. */
  memory?: () => Pick<NodeJS.MemoryUsage, 'rss' | 'heapTotal' | 'heapUsed'>;
  /** How much the heap may grow since the last garbage collection before the next one is triggered. */
  growthBytesMax?: number;
  /** The heap is compacted when resident memory has grown by this much since the previous compaction, at most once per `compactPauseMs`. */
  residentGrowthBytesMax?: number;
  /** The heap is also compacted when it has this many unused bytes, at most once per `compactPauseMs`. */
  emptyBytesMax?: number;
  compactPauseMs?: number;
  pollMs?: number;
  now?: () => number;
  cpuMs?: () => number;
}

/**
 * Garbage collections take at most one part in this many of the time. Their duration is measured in CPU time, because a busy machine makes
 * a collection take more wall time without creating more garbage.
 */
const COLLECTION_TIME_DIVISOR = 50;
/**
 * The longest pause between two heap compactions, as a multiple of `compactPauseMs`. After this pause, the heap is compacted even if it has
 * not grown, in order to return freed pages to the system. The compaction is skipped if no garbage collection has run during the pause.
 */
const OVERDUE_AFTER_PAUSES = 2;
/** Unused heap up to `heapUsed` divided by this is tolerated, so that a large heap is not compacted for a small gain. */
const UNUSED_HEAP_DIVISOR = 4;

/**
 * Keeps the heap of a long-running service small by triggering garbage collections early. With a large heap limit, V8 lets the heap grow to
 * several times its live size, which wastes memory in every replica of a service. V8 also keeps free and half-empty pages until memory is
 * short. After a busy period, those pages make up half of an idle service's memory.
 */
export function startHeapCollector(options: HeapCollectorOptions = {}): Disposable {
  const {
    collect = globalThis.gc,
    compact = () => globalThis.gc?.({ type: 'major', execution: 'sync', flavor: 'last-resort' }),
    memory = processMemory,
    growthBytesMax = 8 * MIB,
    residentGrowthBytesMax = 8 * MIB,
    emptyBytesMax = 16 * MIB,
    compactPauseMs = 60_000,
    pollMs = 1_000,
    now = () => performance.now(),
    cpuMs = () => process.cpuUsage().user / 1_000,
  } = options;
  if (collect === undefined) return { [Symbol.dispose]: () => {} };
  // The smallest memory sizes seen since the last garbage collection or heap compaction. The initial value -Infinity forces a first
  // collection, which frees the garbage from startup.
  let baselineHeap = -Infinity;
  let baselineRss = -Infinity;
  let pausedUntil = 0;
  let compactedAt = -Infinity;
  let hasCollectedSinceCompaction = false;
  const timer = setInterval(() => {
    const { rss, heapTotal, heapUsed } = memory();
    baselineHeap = Math.min(baselineHeap, heapUsed);
    baselineRss = Math.min(baselineRss, rss);
    if (now() < pausedUntil) return;
    const isFragmented = heapTotal - heapUsed >= Math.max(emptyBytesMax, heapUsed / UNUSED_HEAP_DIVISOR);
    const pausesSinceCompaction = (now() - compactedAt) / compactPauseMs;
    const isOverdue = hasCollectedSinceCompaction && pausesSinceCompaction >= OVERDUE_AFTER_PAUSES;
    const hasRssGrown = rss - baselineRss >= residentGrowthBytesMax;
    const shouldCompact = pausesSinceCompaction >= 1 && (isFragmented || hasRssGrown || isOverdue);
    if (!shouldCompact && heapUsed - baselineHeap < growthBytesMax) return;
    const cpuMsBefore = cpuMs();
    if (shouldCompact) compact();
    else collect();
    pausedUntil = now() + (cpuMs() - cpuMsBefore) * (COLLECTION_TIME_DIVISOR - 1);
    const memoryAfter = memory();
    baselineHeap = memoryAfter.heapUsed;
    hasCollectedSinceCompaction = !shouldCompact;
    if (!shouldCompact) return;
    baselineRss = memoryAfter.rss;
    compactedAt = now();
  }, pollMs);
  timer.unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
