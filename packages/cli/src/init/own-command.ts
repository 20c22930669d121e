import { spawn } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { constants, existsSync, statSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { SERVICE_FOLDERS } from '../choose-cluster/service-folders.ts';
import type { InitContext } from './init-context.ts';
import type { InitPlan } from './plan-init.ts';

/** Only the locale, the paths of programs, the use of the disk and the tests' factor are passed on. Others would hide a mistake in the file. */
const LAUNCHER_VARIABLES =
  /^(?:PATH|LANG|LANGUAGE|LC_\w+|ETCD_OPS_(?:TOOLS_DIR|SYSTEM_ROOT|NATS_SERVER|DISK_RESERVE_BYTES|SPOOL_DIR|TEST_TIMEOUT_FACTOR))$/;

/** A command has failed, and the message is all that it printed. */
export class CommandFailure extends Error {
  readonly exitCode: number;

  constructor(report: string, exitCode: number) {
    super(report);
    this.exitCode = exitCode;
  }
}

/**
 * Runs an etcd-ops command, such as `list`, in a child process to test the configuration file that `init` wrote. The child gets no other
 * settings, and runs as the user of the systemd service if there is one. So what succeeds here works for the daemon, too.
 * @throws CommandFailure.
 */
export async function runOwnCommand(
  words: readonly string[],
  { draft, service }: InitPlan,
  { environment, signal }: InitContext,
): Promise<void> {
  const isKept = ([name]: [string, unknown]): boolean =>
    LAUNCHER_VARIABLES.test(name) || !/^(?:ETCD_OPS|ETCDCTL)_/.test(name);
  const launcherVariables = Object.entries(environment).filter(
    ([name, value = '']) => LAUNCHER_VARIABLES.test(name) || (name === 'TMPDIR' && isOpenTo(service?.uid, value)),
  );
  const variables =
    service === undefined
      ? Object.entries(environment)
      : [...launcherVariables, ...Object.entries({ ...service.variables, HOME: SERVICE_FOLDERS.state })];
  const child = spawn(process.execPath, [process.argv[1]!, ...words, '--config', draft.path], {
    env: Object.fromEntries(variables.filter(isKept)),
    stdio: ['ignore', 'pipe', 'pipe'],
    ...(service && { uid: service.uid, gid: service.gid, cwd: SERVICE_FOLDERS.state }),
  });
  using _ = addAbortListener(signal, () => child.kill());
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (child.exitCode === 0) return;
  // The reader repeats `init`, which lacks this flag. The service's user must be able to write the folder.
  const variable = service === undefined ? 'TMPDIR' : 'TMPDIR (chmod 1777)';
  throw new CommandFailure(output + errors.replaceAll('--temp-dir', variable), child.exitCode ?? 1);
}

/** The TMPDIR of root may be a private folder, as with pam_tmpdir. */
function isOpenTo(uid: number | undefined, folder: string): boolean {
  if (!existsSync(folder)) return false;
  const found = statSync(folder);
  return found.uid === uid || (found.mode & constants.S_IWOTH) !== 0;
}
