import { randomInt } from 'node:crypto';
import { constants } from 'node:os';
import { basename } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { HAS_PROC, markedProcesses, readProc, signalIfAlive, stateOf } from './run-processes.ts';

/**
 * Most stalls are short, and only reorder events. The longest stalls trigger any product timeout that the tests have not extended enough.
 */
const STALLS_MS = [50, 100, 100, 200, 200, 500, 500, 1_000, 2_000, 6_000];
const PAUSE_MS_MAX = 500;
const WORDS_SHOWN = 3;

/**
 * Pauses one process of a test run after another, each for a random time, until the signal is aborted. There is no seed, because the set of
 * processes keeps changing, so a seed could not reproduce a run.
 * @returns a line for each stall, with a timestamp in the same format as in the server logs.
 */
export async function stallAtRandom(mark: number, leader: number, signal: AbortSignal): Promise<string[]> {
  const sleep = (ms: number): Promise<void> => delay(ms, undefined, { signal }).catch(() => undefined);
  const stalls: string[] = [];
  while (!signal.aborted) {
    // Skip the group leader, which is vitest itself, and shells, which only wait for other programs.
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

/** Pauses a process while `wait` runs. If a test also pauses the process, it stays paused. Returns false if it was already paused. */
export async function stall(pid: number, wait: () => Promise<unknown>): Promise<boolean> {
  if (stateOf(pid) === 'T' || isStopPending(pid)) return false;
  signalIfAlive(pid, 'SIGSTOP');
  await wait();
  // If a test has sent its own SIGSTOP in the meantime, that signal is still pending. Do not resume the process in that case.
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
