import { execFile } from 'node:child_process';
import { delimiter, dirname } from 'node:path';
import { promisify } from 'node:util';
import type { LiveMembers } from '@etcd-ops/http-api';
import { COMMAND_VARIABLES, eventually, type TempDir } from '@etcd-ops/test-kit';
import { WRAPPER } from '../fixture/index.ts';
import type { RunningUi } from './start-ui.ts';

/**
 * Runs a command that the console offers, given as a line or as words, on a host without a registered daemon. Returns its output.
 * @param program The executable to put on PATH.
 */
export async function runCopied(
  command: string | readonly string[],
  scratch: TempDir,
  { program = WRAPPER, env = {} }: { program?: string; env?: Record<string, string> } = {},
): Promise<string> {
  const home = scratch.file('elsewhere');
  const own = {
    PATH: `${dirname(program)}${delimiter}${process.env['PATH']}`,
    KUBECACHEDIR: home,
    XDG_STATE_HOME: home,
    XDG_CONFIG_HOME: home,
  };
  const words = typeof command === 'string' ? [command] : ['"$@"', 'sh', ...command];
  const running = promisify(execFile)('sh', ['-c', ...words], {
    cwd: scratch.path,
    env: { ...process.env, ...COMMAND_VARIABLES, ...own, ...env },
  });
  running.child.stdin?.end();
  return (await running).stdout;
}

/** Waits until the page Members offers `recover member`, and returns that line. */
export async function offeredRepair(ask: RunningUi['ask'], cluster: string, name = ''): Promise<string> {
  const command = new RegExp(`\`(etcd-ops recover member ${name}[^\`]*)\``);
  return await eventually(
    async () => {
      const { advice = [] } = await ask<LiveMembers>(`clusters/${cluster}/live/members`);
      return command.exec(advice.map(({ en }) => en).join('\n'))?.[1] ?? false;
    },
    { timeoutMs: 120_000 },
  );
}
