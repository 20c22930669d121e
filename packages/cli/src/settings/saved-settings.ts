/** Reads saved settings from a configuration file, from the service's environment file, or from a file that `init` is about to write. */
import { readValue } from '@etcd-ops/core';
import { UsageError, type UsageProblem } from '@etcd-ops/texts';
import { DAEMON_COMMAND, type SnapshotOptions } from '../daemon/snapshot-flags.ts';
import type { SavedSettings } from '../options/call.ts';
import type { Command } from '../options/define-command.ts';
import { flagsOf } from '../options/flag-index.ts';
import {
  completeSettings,
  readGivenSettings,
  type Environment,
  type FileValue,
  type Settings,
} from '../options/resolve-options.ts';
import { settleLocations } from '../options/settle-locations.ts';
import { readConfigFile, type ConfigFile } from './config-file.ts';

/**
 * Reads a configuration file for `command`. Mistakes in the file are returned instead of thrown, so that they can be reported together with
 * those of the command line.
 * @throws UsageError when the file cannot be read or is not YAML.
 */
export async function readSavedSettings(
  path: string,
  command: Command,
  commands: readonly Command[],
): Promise<{ saved: SavedSettings } & Pick<ConfigFile, 'problems' | 'warning'>> {
  const file = await readConfigFile(path, command, commands);
  const ofDaemon = file.valuesOf(DAEMON_COMMAND);
  let daemonOptions: SnapshotOptions | undefined;
  const saved = {
    path,
    role: file.role,
    values: file.values,
    daemonStateDir: file.daemonStateDir,
    hasOffsiteCopy: ofDaemon.some(({ key }) => key === 'offsiteBucket'),
    daemonOptions: () => (daemonOptions ??= resolveDaemonOptions(ofDaemon)),
  };
  return { ...file, saved };
}

/**
 * Returns the options that a daemon would have if it were started without flags in this environment, which may name a configuration file.
 * @throws UsageError if the options are invalid for the daemon.
 */
export async function readServiceOptions(
  environment: Environment,
  commands: readonly Command[],
): Promise<SnapshotOptions> {
  const variables = readGivenSettings({ flags: flagsOf(DAEMON_COMMAND), given: [], environment, read: readValue });
  const path = variables.get('config')?.value;
  const file = typeof path === 'string' ? await readConfigFile(path, DAEMON_COMMAND, commands) : undefined;
  return resolveDaemonOptions(file?.values ?? [], variables, file?.problems);
}

/**
 * Returns the options that the daemon gets from a file's values. The daemon's environment variables take precedence over the file.
 * @throws UsageError if the options are invalid for the daemon, or if there are `earlierProblems`.
 */
export function resolveDaemonOptions(
  file: readonly FileValue[],
  variables: Settings = new Map(),
  earlierProblems: readonly UsageProblem[] = [],
): SnapshotOptions {
  const resolved = completeSettings(variables, { flags: flagsOf(DAEMON_COMMAND), file, read: readValue });
  const problems = [...earlierProblems, ...resolved.problems, ...settleLocations(resolved).problems];
  if (problems.length > 0) throw new UsageError(problems);
  const { config: _, ...options } = resolved.options;
  return options as SnapshotOptions;
}
