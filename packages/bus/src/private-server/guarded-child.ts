import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { Socket } from 'node:net';

/**
 * A shell script that starts `$1 -c $2` and stops it when stdin closes. The kernel closes that pipe when our process dies, even by SIGKILL,
 * so the server never outlives our process. A plain child process would keep running as an orphan.
 * In the script, `c` is the server's pid, `w` is the pid of the helper that waits for stdin to close, and `s` is the server's exit status.
 */
const WRAPPER = [
  'exec 3<&0',
  '"$1" -c "$2" </dev/null 3<&- & c=$!',
  'trap "kill $c 2>/dev/null" TERM INT HUP',
  // A hung server ignores SIGTERM, so it is killed after five seconds. nats-server 2.9.10 hangs after its disk has been full.
  'end() { kill $c; for i in 1 2 3 4 5; do sleep 1; kill -0 $c || return; done; kill -9 $c; }',
  '(cat <&3 >/dev/null; end 2>/dev/null) & w=$!',
  'wait $c; s=$?',
  // A trapped signal interrupts `wait` before the server has ended: wait again.
  '[ $s -gt 128 ] && { wait $c; s=$?; }',
  'kill $w 2>/dev/null',
  'exit $s',
].join('\n');

export interface GuardedChild {
  readonly exited: Promise<void>;
  readonly running: boolean;
  /** The last 4 KiB of the server's stderr. */
  errors(): string;
  /**
   * Sends SIGTERM and waits for the server to end.
   * @returns false when it did not end within the timeout.
   */
  terminate(timeoutMs: number): Promise<boolean>;
  kill(): void;
}

const ERRORS_BYTES_MAX = 4096;

/** Starts nats-server as a child process that ends when this process does, even after SIGKILL. */
export async function startGuarded(binary: string, configPath: string): Promise<GuardedChild> {
  // Start the server in its own process group. Ctrl-C signals the whole foreground process group, but the server must keep running while
  // the daemon shuts down gracefully.
  const child = spawn('/bin/sh', ['-c', WRAPPER, 'etcd-ops-nats', binary, configPath], {
    stdio: ['pipe', 'ignore', 'pipe'],
    detached: true,
  });
  let running = true;
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => {
    errors = (errors + chunk.toString('utf8')).slice(-ERRORS_BYTES_MAX);
  });
  child.stdin.on('error', () => {});
  const exited = new Promise<void>((resolve) => {
    child.once('exit', () => {
      running = false;
      // Close the pipe, which ends the helper process that reads it. That process is still running if the wrapper script was killed.
      child.stdin.destroy();
      resolve();
    });
  });
  await once(child, 'spawn');
  // The server must not keep our process alive.
  unreference(child);
  return {
    exited,
    get running() {
      return running;
    },
    errors: () => errors,
    terminate: async (timeoutMs) => {
      if (!running) return true;
      child.kill('SIGTERM');
      return endedWithin(exited, timeoutMs);
    },
    kill: () => void child.kill('SIGKILL'),
  };
}

/**
 * Waits for the child process to exit, and keeps Node's event loop alive meanwhile. The child is unreferenced, so it would not keep the
 * loop alive.
 */
async function endedWithin(exited: Promise<void>, timeoutMs: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), timeoutMs);
  void exited.then(() => resolve(true));
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
  }
}

function unreference(child: ChildProcess): void {
  child.unref();
  for (const stream of [child.stdin, child.stderr]) {
    if (stream instanceof Socket) stream.unref();
  }
}
