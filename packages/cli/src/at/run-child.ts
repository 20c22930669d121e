import { once } from 'node:events';
import { constants } from 'node:os';
import { ignoresHangUp, spawnChild } from '@etcd-ops/core';
import { say } from '../output/say.ts';
import type { Launch } from './moment-shell.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;
/** The exit codes of a POSIX shell. */
const [NOT_EXECUTABLE, NOT_FOUND, SIGNALLED] = [126, 127, 128];

/** Runs a program on the terminal of this process, passes signals on to it, and returns its exit code. */
export async function runChild({ words: [program = '', ...args], environment }: Launch): Promise<number> {
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
  const signals = SIGNALS.filter((signal) => signal !== 'SIGHUP' || !ignoresHangUp());
  for (const signal of signals) process.on(signal, forward);
  const child = spawnChild(program, args, { env: environment, stdio: 'inherit' });
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    return code ?? SIGNALLED + constants.signals[signal];
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') {
      say({ en: `${program} is not installed, or not on PATH`, zh: `${program} 未安装，或不在 PATH 中` });
    } else say({ en: `${program} cannot be started (${code})`, zh: `无法启动 ${program}（${code}）` });
    return code === 'ENOENT' ? NOT_FOUND : NOT_EXECUTABLE;
  } finally {
    for (const signal of signals) process.off(signal, forward);
  }
}
