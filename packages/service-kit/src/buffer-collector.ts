import { processMemory } from './process-memory.ts';

const MIB = 1024 * 1024;

export interface BufferCollectorOptions {
  /** A full garbage collection; absent unless node was started with `--expose-gc`: then nothing is done. */
  collect?: (() => unknown) | undefined;
  /** A collection of young objects only, which is much cheaper and tried first. */
  collectYoung?: () => unknown;
  /** Bytes that buffers hold now, including garbage. */
  bufferBytes?: () => number;
  /** Growth since the last collection that triggers the next one. */
  growthBytesMax?: number;
  /** Interval of checks at rest, and while buffers are in heavy use. Each check reads a file of /proc. */
  pollMs?: number;
  busyPollMs?: number;
  /** CPU time of this process. */
  cpuMs?: () => number;
}

/**
 * Full collections take at most one part in this many of the process's CPU time. A limit in wall time would delay them on a busy machine
 * while buffers keep arriving.
 */
const TIME_SHARE = 5;
/** A faster change means that buffers are in heavy use. */
const BUSY_BYTES_PER_MS = (10 * MIB) / 1_000;

/**
 * Triggers garbage collections early, so that dead buffers do not pile up. By itself V8 waits for 64 MB outside its heap, which is more
 * than a service holds at a time. A cheap collection of young objects comes first, and a full one follows only if that was not enough.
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
      // `baselineBytes` stays as it is; otherwise the leftovers of such collections would add up.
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
    // Heavy use has short breaks, so the pause grows step by step.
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
