import { processMemory } from './process-memory.ts';

const MIB = 1024 * 1024;

export interface BufferCollectorOptions {
  /** Runs a full garbage collection. The default exists only with `node --expose-gc`. Without it, the collector does nothing. */
  collect?: (() => unknown) | undefined;
  /** Runs a garbage collection of V8's young generation only. This is much cheaper than a full collection, and is tried first. */
  collectYoung?: () => unknown;
  /** Returns the bytes that buffers currently use, including garbage. */
  bufferBytes?: () => number;
  /** How much the buffers may grow since the last garbage collection before the next one is triggered. */
  growthBytesMax?: number;
  /** How often memory is checked while idle. `busyPollMs` applies while buffers are in heavy use. Each check reads a file in /proc. */
  pollMs?: number;
  busyPollMs?: number;
  /** CPU time of this process. */
  cpuMs?: () => number;
}

/**
 * Full garbage collections may use at most 1/TIME_SHARE of the process's CPU time. The limit is in CPU time, because a limit in wall time
 * would delay collections on a busy machine while the process keeps allocating buffers.
 */
const TIME_SHARE = 5;
/** If the buffer memory changes faster than this, buffers are in heavy use. */
const BUSY_BYTES_PER_MS = (10 * MIB) / 1_000;

/**
 * Triggers V8's garbage collection early, so that unused buffers do not pile up. By default, V8 waits until 64 MB are allocated outside its
 * heap, which is more than a service needs at any one time. A cheap collection of young objects runs first, and a full collection follows
 * only if that was not enough.
 */
export function startBufferCollector(options: BufferCollectorOptions = {}): Disposable {
  const {
    collect = globalThis.gc,
    collectYoung = () => globalThis.gc?.({ type: 'minor' }),
    bufferBytes = () => processMemory().arrayBuffers,
    growthBytesMax = 16 * MIB,
    pollMs = 200,
    busyPollMs = 5,
    cpuMs = ownCpuMs,
  } = options;
  if (collect === undefined) return { [Symbol.dispose]: () => {} };
  let baselineBytes = bufferBytes();
  let previousBytes = baselineBytes;
  let nextFullAtCpuMs = 0;
  let pauseMs = pollMs;
  const poll = (): void => {
    let bytes = bufferBytes();
    baselineBytes = Math.min(baselineBytes, bytes);
    const isBusy = Math.abs(bytes - previousBytes) > BUSY_BYTES_PER_MS * pauseMs;
    if (bytes - baselineBytes >= growthBytesMax) {
      collectYoung();
      // Do not raise `baselineBytes` after a collection of young objects. Otherwise the garbage that each such collection leaves behind
      // would accumulate without ever triggering a full collection.
      bytes = bufferBytes();
      const begun = cpuMs();
      if (bytes - baselineBytes >= growthBytesMax / 2 && begun >= nextFullAtCpuMs) {
        collect();
        const ended = cpuMs();
        nextFullAtCpuMs = ended + (ended - begun) * (TIME_SHARE - 1);
        bytes = bufferBytes();
        baselineBytes = bytes;
      }
    }
    previousBytes = bytes;
    // Lengthen the pause gradually, because even heavy use has short breaks.
    pauseMs = isBusy ? busyPollMs : Math.min(pollMs, 4 * pauseMs);
    timer = setTimeout(poll, pauseMs).unref();
  };
  let timer = setTimeout(poll, pollMs).unref();
  return { [Symbol.dispose]: () => clearTimeout(timer) };
}

function ownCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}
