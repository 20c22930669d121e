import { spawn } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { constants, existsSync, statSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { findNatsServer } from '@etcd-ops/bus';
import { ignoresHangUp } from '@etcd-ops/core';
import { endWithThisProcess } from '@etcd-ops/local-servers';
import { SERVICE_FOLDERS } from '../settings/service-folders.ts';
import { daemonEnvironment, LAUNCHER_VARIABLES } from './daemon-environment.ts';
import type { InitContext } from './init-context.ts';
import { readUnitEnvironment } from './packaged-service.ts';
import type { InitPlan } from './plan-init.ts';

/** The failure of a child command. The message is the command's complete output. */
export class CommandFailure extends Error {
  readonly exitCode: number;

  constructor(report: string, exitCode: number) {
    super(report);
    this.exitCode = exitCode;
  }
}

/**
 * Runs an etcd-ops command, such as `list`, in a child process to test the configuration file that `init` wrote. The child gets the
 * environment of the daemon, and runs as the user of the systemd service if there is one. So what succeeds here works for the daemon, too.
 */
export async function runOwnCommand(words: readonly string[], plan: InitPlan, context: InitContext): Promise<void> {
  const [{ draft, service }, { environment, signal }] = [plan, context];
  const env =
    service === undefined ? daemonEnvironment(plan, context) : await environmentAsService(service.uid, environment);
  const child = spawn(process.execPath, [process.argv[1]!, ...words, '--config', draft.path], {
    env,
    detached: ignoresHangUp(),
    stdio: ['ignore', 'pipe', 'pipe'],
    ...(service && { uid: service.uid, gid: service.gid, cwd: SERVICE_FOLDERS.state }),
  });
  endWithThisProcess(child);
  using _ = addAbortListener(signal, () => child.kill());
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (child.exitCode === 0) return;
  // The advice names TMPDIR instead of --temp-dir, because the user will run `init` again, and `init` does not accept --temp-dir. The
  // service's user needs write access to the temporary directory.
  const variable = service === undefined ? 'TMPDIR' : 'TMPDIR (chmod 1777)';
  throw new CommandFailure(output + errors.replaceAll('--temp-dir', variable), child.exitCode ?? 1);
}

/**
 * Returns the environment of the child process. The child is not started through the launcher script, which normally locates nats-server.
 * The child may also start before systemd has created the service's cache directory.
 */
async function environmentAsService(uid: number, shell: InitContext['environment']): Promise<NodeJS.ProcessEnv> {
  const { XDG_CACHE_HOME: _, NODE_COMPILE_CACHE: __, ...unitVariables } = readUnitEnvironment();
  const launcherVariables = Object.entries(shell).filter(
    ([name, value = '']) => LAUNCHER_VARIABLES.test(name) || (name === 'TMPDIR' && isOpenTo(uid, value)),
  );
  // The unit's variables override the shell's, except for the language (LANG, LANGUAGE and LC_*).
  const language = launcherVariables.filter(([name]) => name.startsWith('L'));
  return {
    ...Object.fromEntries(launcherVariables),
    ETCD_OPS_NATS_SERVER: await findNatsServer(shell).catch(() => undefined),
    ...unitVariables,
    ...Object.fromEntries(language),
  };
}

/** Returns whether a user can write to a directory. Root's TMPDIR may be private, for example with pam_tmpdir. */
function isOpenTo(uid: number, folder: string): boolean {
  if (!existsSync(folder)) return false;
  const found = statSync(folder);
  return found.uid === uid || (found.mode & constants.S_IWOTH) !== 0;
}
