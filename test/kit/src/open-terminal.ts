import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { eventually } from '@etcd-ops/local-servers';

/** This program differs between systems, so only slow tests use a terminal, and they are skipped with `missingTerminal`. */
const SCRIPT = '/usr/bin/script';

export interface Terminal extends AsyncDisposable {
  type(keys: string): void;
  /** Waits until the terminal has shown a text that matches. */
  shows(pattern: RegExp): Promise<RegExpExecArray>;
  /** Closes the terminal as a dropped SSH session does. The shell has sent SIGHUP to its jobs when this resolves. */
  close(): Promise<void>;
}

export function missingTerminal(): string | undefined {
  return process.platform === 'linux' && existsSync(SCRIPT) ? undefined : 'no script(1) of util-linux';
}

/** Starts an interactive bash in a pseudo-terminal. */
export async function openTerminal(cwd: string, env: NodeJS.ProcessEnv): Promise<Terminal> {
  const script = spawn(SCRIPT, ['-qfc', 'exec bash --norc +o history -i', '/dev/null'], { cwd, env });
  let shown = '';
  script.stdin.on('error', () => undefined);
  script.stdout.setEncoding('utf8').on('data', (part: string) => (shown += part));
  const type = (keys: string): void => void script.stdin.write(keys);
  const shows = (pattern: RegExp): Promise<RegExpExecArray> => eventually(() => pattern.exec(shown) ?? false);
  type('echo "shell=$$."\n');
  const shell = Number((await shows(/shell=(\d+)\./))[1]);
  const close = async (): Promise<void> => {
    script.kill('SIGKILL');
    await eventually(() => !isRunning(shell));
  };
  return { type, shows, close, [Symbol.asyncDispose]: close };
}

/** Returns whether a process exists and is not a zombie. */
export function isRunning(pid: number): boolean {
  try {
    return /^State:\s+[^ZX\s]/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
