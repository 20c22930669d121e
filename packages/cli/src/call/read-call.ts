/**
 * Collects all settings of one invocation of a command into a `Call` (`options/call.ts`). Later code reads the `Call`, and parses nothing
 * again.
 *
 * 1. The flags and environment variables are parsed (`command-line/command-line.ts`). Each setting records its source.
 * 2. One configuration file supplies the options that are still unset. It is the file of --config, or else the default file of `init` if
 *    the call is for that file's cluster (`default-config.ts`). Presets and defaults supply the rest.
 * 3. The file also determines the off-site copy, whether the saved ssh hosts match the endpoints, and which encryption settings a
 *    workstation uses.
 *
 * `run-call.ts` then finds the cluster and runs the command. Neither that module nor this one has special cases for particular commands.
 * Both follow what the command's definition declares (`options/define-command.ts`). Code that a call does not need is not loaded.
 */
import { resolve } from 'node:path';
import type { DestinationSpec } from '@etcd-ops/bus';
import type { Host } from '../choose-cluster/list-known.ts';
import { completeCall, readCommandLine, type CommandLine } from '../command-line/command-line.ts';
import { usesOfCall, type Call } from '../options/call.ts';
import type { Command } from '../options/define-command.ts';
import { defaultConfigPaths } from '../settings/service-folders.ts';
import { refuseMistakenBucket } from './mistaken-bucket.ts';

/** @throws UsageError for an invalid setting; EtcdOpsError if a workstation would add an unencrypted backup to encrypted backups. */
export async function readCall(
  command: Command,
  args: readonly string[],
  host: Host & { isTerminal?: boolean },
): Promise<CommandLine> {
  const line = await readCommandLine(command, args, host.environment);
  if (line.kind === 'help' || command.task === 'shell') return line;
  const { chooseDefaultFile, followNetworkOfService, followRecordOfHost } = await import('./default-config.ts');
  const { saved, failureNote } = await chooseDefaultFile(line, host);
  const call = saved === undefined ? line : await completeCall(line, saved);
  followRecordOfHost(call, host);
  followNetworkOfService(call, host);

  const isNamed = call.settings.has('clusterName') || usesOfCall(call).repository === 'creates';
  await refuseMistakenBucket(call, isNamed ? call.options.clusterName : undefined);
  const isSshIgnored = await ignoresSavedHosts(call, host);
  const offsite = await loadOffsiteCopy(call);
  const likeDaemon = await encryptsLikeDaemon(call);
  // The saved SSH hosts are dropped from both the settings and the options if they belong to another cluster.
  const isKept = ([key]: [string, unknown]): boolean => !(isSshIgnored && key === 'ssh');
  const settings = new Map([...call.settings].filter(isKept));
  const options = {
    ...Object.fromEntries(Object.entries(call.options).filter(isKept)),
    ...(offsite && { offsite }),
    ...(likeDaemon && { likeDaemon }),
  };
  const overridden = command.overrideSettings?.({ options, settings, words: call.words });
  const defaultPaths = Object.values(defaultConfigPaths(host));
  const file = call.saved && { ...call.saved, isDefault: defaultPaths.includes(resolve(call.saved.path)) };
  const readHostSettings: Call['readHostSettings'] = async (clusterName) =>
    await (await import('./host-settings.ts')).readHostSettings(call, clusterName, host);
  return { ...call, kind: 'run', saved: file, readHostSettings, settings, options: overridden ?? options, failureNote };
}

async function ignoresSavedHosts(call: Call, host: Host): Promise<boolean> {
  if (!call.settings.has('ssh') || usesOfCall(call).logsInOnHosts !== true) return false;
  return await (await import('./saved-hosts.ts')).hasForeignHosts(call, host);
}

async function loadOffsiteCopy(call: Call): Promise<DestinationSpec | undefined> {
  const isConfigured =
    call.saved?.hasOffsiteCopy === true || [...call.settings.keys()].some((key) => key.startsWith('offsite'));
  // A command that saves the settings, such as `init`, handles the off-site copy itself.
  if (!isConfigured || usesOfCall(call).savesSettings === true) return undefined;
  return (await import('./saved-offsite.ts')).findOffsiteCopy(call);
}

async function encryptsLikeDaemon(call: Call): Promise<boolean> {
  if (call.saved?.role !== 'workstation' || usesOfCall(call).repository !== 'creates') return false;
  return await (await import('./workstation-file.ts')).needsRecordedEncryption(call);
}
