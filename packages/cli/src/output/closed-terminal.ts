import type { EventEmitter } from 'node:events';

/** The error codes of a write whose reader has exited, as with a pipe that was closed early (`| head`) or a closed terminal. */
const GONE_CODES: ReadonlySet<unknown> = new Set(['EPIPE', 'EIO', 'ENXIO', 'ECONNRESET', 'ERR_STREAM_DESTROYED']);

interface Output extends EventEmitter {
  readonly isTTY?: boolean;
}

interface Program extends EventEmitter {
  readonly pid: number;
  readonly stdout: Output;
  readonly stderr: Output;
  kill(pid: number, signal: NodeJS.Signals): unknown;
}

/**
 * Keeps the program running when its output is closed. Write errors of a closed pipe or terminal are ignored, and do not affect the exit
 * code. If the program has a terminal, the first SIGHUP stops it like SIGTERM. Under nohup or a supervisor, this function makes the program
 * ignore SIGHUP. nohup alone cannot achieve that, because Node resets the handling of SIGHUP at startup. Children follow the same rule
 * (`ignoresHangUp` in core).
 */
export function surviveClosedTerminal(program: Program): void {
  for (const output of [program.stdout, program.stderr]) {
    output.on('error', (error: unknown) => {
      if (!(error instanceof Error && 'code' in error && GONE_CODES.has(error.code))) throw error;
    });
  }
  const hasTerminal = program.stdout.isTTY === true || program.stderr.isTTY === true;
  let hungUp = false;
  program.on('SIGHUP', () => {
    if (hungUp || !hasTerminal) return;
    hungUp = true;
    program.kill(program.pid, 'SIGTERM');
  });
}
