/**
 * Reads everything that a call says into one value, `Call` (`options/call.ts`). Later code asks that value, and parses nothing again.
 *
 * 1. The flags and the environment variables are parsed (`command-line/command-line.ts`). Each setting keeps its source.
 * 2. One configuration file fills the options that are still open: that of --config, or else the default file of `init` if the call is for
 *    its cluster (`default-config.ts`). Presets and defaults fill the rest.
 * 3. The file decides three more things: the off-site copy, whether its ssh hosts fit the endpoints, and how a workstation encrypts.
 *
 * `run-call.ts` then finds the cluster and runs the command. Neither knows a command by name: they read what its definition declares
 * (`options/define-command.ts`). Code that a call does not need is not loaded.
 */
import type { DestinationSpec } from '@etcd-ops/bus';
import type { Host } from '../choose-cluster/list-known.ts';
import { completeCall, readCommandLine, type CommandLine } from '../command-line/command-line.ts';
import { usesOfCall, type Call } from '../options/call.ts';
import type { Command } from '../options/define-command.ts';

/** @throws UsageError for a mistake in any setting; EtcdOpsError if a workstation would store plain text beside encrypted backups. */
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

  const ignoredKeys = (await ignoresSavedHosts(call, host)) ? ['ssh'] : [];
  const offsite = await loadOffsiteCopy(call);
  const likeDaemon = await encryptsLikeDaemon(call);
  const isKept = ([key]: [string, unknown]): boolean => !ignoredKeys.includes(key);
  const settings = new Map([...call.settings].filter(isKept));
  const options = {
    ...Object.fromEntries(Object.entries(call.options).filter(isKept)),
    ...(offsite && { offsite }),
    ...(likeDaemon && { likeDaemon }),
  };
  const overridden = command.overrideSettings?.({ options, settings, words: call.words });
  return { ...call, kind: 'run', settings, options: overridden ?? options, failureNote };
}

async function ignoresSavedHosts(call: Call, host: Host): Promise<boolean> {
  if (!call.settings.has('ssh') || usesOfCall(call).logsInOnHosts !== true) return false;
  return await (await import('./saved-hosts.ts')).hasForeignHosts(call, host);
}

async function loadOffsiteCopy(call: Call): Promise<DestinationSpec | undefined> {
  const isNamed =
    call.saved?.hasOffsiteCopy === true || [...call.settings.keys()].some((key) => key.startsWith('offsite'));
  if (!isNamed || usesOfCall(call).savesSettings === true) return undefined;
  return (await import('./saved-offsite.ts')).findOffsiteCopy(call);
}

async function encryptsLikeDaemon(call: Call): Promise<boolean> {
  if (call.saved?.role !== 'workstation' || usesOfCall(call).repository !== 'creates') return false;
  return await (await import('./workstation-file.ts')).needsRecordedEncryption(call);
}
