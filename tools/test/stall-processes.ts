import { randomInt } from 'node:crypto';
import { constants } from 'node:os';
import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HAS_PROC, markedProcesses, readProc, signalIfAlive, stateOf } from './run-processes.ts';

/** Most stalls are short and change the order of events. The longest outlast each limit of the product that tests do not stretch enough. */
const STALLS_MS = [50, 100, 100, 200, 200, 500, 500, 1_000, 2_000, 6_000];
const PAUSE_MS_MAX = 500;
const WORDS_SHOWN = 3;

/**
 * Stops one process of a run after the other for a random time, until the signal is aborted. A seed would repeat nothing, because the
 * processes differ from moment to moment.
 * @returns a line for each stall, with its time as the servers' logs have it.
 */
export async function stallAtRandom(mark: number, leader: number, signal: AbortSignal): Promise<string[]> {
  const sleep = (ms: number): Promise<void> => delay(ms, undefined, { signal }).catch(() => undefined);
  const stalls: string[] = [];
  while (!signal.aborted) {
    // The leader is vitest itself, and a shell only waits for other programs.
    const candidates = HAS_PROC
      ? markedProcesses(mark).filter((pid) => pid !== leader && readProc(pid, 'comm') !== 'sh\n')
      : [-leader];
    if (candidates.length > 0) {
      const pid = candidates[randomInt(candidates.length)]!;
      const ms = STALLS_MS[randomInt(STALLS_MS.length)]!;
      const line = `${new Date().toISOString()} ${String(ms).padStart(4)} ms ${pid} ${nameOf(pid)}`;
      if (await stall(pid, () => sleep(ms))) stalls.push(line);
    }
    await sleep(randomInt(PAUSE_MS_MAX));
  }
  return stalls;
}

/** Stops a process while `wait` runs. One that a test has stopped, before or meanwhile, stays stopped. Returns false if it was before. */
export async function stall(pid: number, wait: () => Promise<unknown>): Promise<boolean> {
  if (stateOf(pid) === 'T' || isStopPending(pid)) return false;
  signalIfAlive(pid, 'SIGSTOP');
  await wait();
  // A second SIGSTOP stays pending while the process stands.
  if (!(stateOf(pid) === 'T' && isStopPending(pid))) signalIfAlive(pid, 'SIGCONT');
  return true;
}

function isStopPending(pid: number): boolean {
  const pending = BigInt(`0x${/^ShdPnd:\s+(\w+)/m.exec(readProc(pid, 'status'))?.[1] ?? '0'}`);
  return (pending >> BigInt(constants.signals.SIGSTOP - 1)) % 2n === 1n;
}

function nameOf(pid: number): string {
  const words = readProc(pid, 'cmdline')
    .split('\0')
    .filter((word) => word !== '' && !word.startsWith('-'));
  return words
    .slice(0, WORDS_SHOWN)
    .map((word) => basename(word))
    .join(' ');
}
