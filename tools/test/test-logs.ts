import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

/** Only this many bytes at the end of each log are kept, in whole chunks. */
const LOG_BYTES_MAX = 1024 * 1024;
/** The maximum number of exited processes whose logs are kept. A test may run thousands of short commands. */
const ENDED_MAX = 100;

interface ProcessLog {
  readonly child: ChildProcess;
  readonly chunks: Buffer[];
  bytes: number;
}

const running = new Set<ProcessLog>();
let ended: ProcessLog[] = [];

// Node announces every child process here, whichever helper starts it.
subscribe('child_process', (message) => {
  const { process: child } = message as { process: ChildProcess };
  child.once('spawn', () => follow(child));
});

/** Records a child's standard error. It wraps `push`, because a `data` listener would consume output that a test reads later. */
function follow(child: ChildProcess): void {
  const { stderr } = child;
  if (stderr === null) return;
  const log: ProcessLog = { child, chunks: [], bytes: 0 };
  const push = stderr.push.bind(stderr);
  stderr.push = (chunk: unknown, encoding) => {
    if (Buffer.isBuffer(chunk)) {
      log.chunks.push(chunk);
      log.bytes += chunk.length;
      while (log.bytes > LOG_BYTES_MAX) log.bytes -= log.chunks.shift()!.length;
    }
    return push(chunk, encoding);
  };
  running.add(log);
  child.once('close', () => {
    running.delete(log);
    if (log.bytes > 0) ended = [...ended.slice(1 - ENDED_MAX), log];
  });
}

export function forgetEndedProcesses(): void {
  ended = [];
}

/**
 * Writes a log file for each process that is running or has exited since `forgetEndedProcesses`. Running processes sort last.
 * @returns false if no process has logged anything.
 */
export function writeProcessLogs(directory: string): boolean {
  const logs = [...ended, ...running].filter(({ bytes }) => bytes > 0);
  if (logs.length === 0) return false;
  mkdirSync(directory, { recursive: true });
  for (const [index, { child, chunks }] of logs.entries()) {
    const state = child.signalCode ?? child.exitCode ?? 'running';
    const head = Buffer.from(`# ${child.spawnargs.join(' ')}\n# ${state}\n`);
    const name = `${String(index).padStart(3, '0')}-${basename(child.spawnfile)}-${child.pid}.log`;
    writeFileSync(join(directory, name), Buffer.concat([head, ...chunks]));
  }
  return true;
}
