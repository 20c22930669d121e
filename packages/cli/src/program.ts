import { isCommand, loadCommand } from './commands/load-command.ts';
import {
  languageOf,
  localize,
  shortened,
  showTimesIn,
  visible,
  type LocalizedText,
  withCommandPrefix,
} from '@etcd-ops/texts';
import { keysFromFile } from './options/saved-options.ts';
import { setCurrentCall } from './options/call.ts';
import type { Command } from './options/define-command.ts';
import { respell } from './options/etcdctl-spelling.ts';
import { readCommandLine, type CommandLine } from './command-line/command-line.ts';
import { beforeDashes, HELP_FLAGS } from './options/read-arguments.ts';
import { secretMask } from './options/hide-secrets.ts';
import { zoneOfReader } from './options/understood-time.ts';
import { printNotices } from './output/print-notices.ts';
import type { ServiceFolders } from './choose-cluster/installed-service.ts';
import type { Target, TargetHost } from './choose-cluster/resolve-target.ts';
import { serviceFolders } from './settings/service-folders.ts';
import { version } from './version.ts';

export interface ProgramContext {
  environment: Readonly<Record<string, string | undefined>>;
  stdout: { write(text: string): unknown; columns?: number };
  stderr: { write(text: string): unknown; isTTY?: boolean };
  /** Default: the folders of the Debian package. */
  service?: ServiceFolders;
  /** Removes secrets from the process list. */
  hideArguments?(command: Command, args: readonly string[]): void;
}

/** Lines of an error are cut at this length. Only a quoted invalid value gets that long; suggested commands are far shorter. */
const FAILURE_LINE_MAX = 8_000;

/** Runs one command line and returns the exit code of the process. */
export async function runProgram(args: readonly string[], context: ProgramContext): Promise<number> {
  try {
    return (await dispatch(args, context)) ?? 0;
  } catch (error) {
    // Loaded only here: it needs the core, which help and completion do not load.
    const { reportFailure } = await import('./failure/failure.ts');
    const language = languageOf(context.environment);
    const mask = secretMask(args, context.environment);
    const format = formatOf(beforeDashes(args), context.environment);
    // The mask comes first, because it would miss a secret that was cut or escaped.
    const shown = (line: string): string =>
      visible(format === 'json' ? line : withCommandPrefix(shortened(line, FAILURE_LINE_MAX)));
    const output = { write: (text: string) => context.stderr.write(mask(text).split('\n').map(shown).join('\n')) };
    return reportFailure(error, output, { language, format });
  }
}

async function dispatch(args: readonly string[], context: ProgramContext): Promise<number | void> {
  const { args: respelt, note } = respell(args, isCommand);
  const [first, ...rest] = respelt;

  if (first === '-v' || first === '--version') return void context.stdout.write(`etcd-ops ${version()}\n`);
  if (first === undefined || first === 'help' || HELP_FLAGS.has(first)) {
    return await printHelp(first === 'help' ? rest : respelt, context);
  }
  const command = await loadCommand(first);
  context.hideArguments?.(command, rest);
  const host = hostOf(context);
  const line = await readCall(command, rest, host);
  if (line.kind === 'help') {
    return await printHelp([first, line.detail === 'all' ? '--help-all' : (line.action ?? '--help')], context);
  }
  showTimesIn(zoneOfReader(line.used.values(), context.environment));
  setCurrentCall({ ...line, command: command.name });
  const said = note === undefined ? [] : [localize(note, languageOf(context.environment))];
  const mask = secretMask(args, context.environment);
  for (const message of [...said, ...line.notes]) {
    context.stderr.write(`etcd-ops: ${visible(withCommandPrefix(mask(message)))}\n`);
  }
  using _ = printNotices();
  await using target = await targetOf(command, line, host);
  let exitCode;
  try {
    const { options, idleFlags } = target;
    // `idleFlags` records which options the command reads, in order to warn of flags that had no effect.
    const watched = idleFlags?.watch(options) ?? options;
    const run = (): ReturnType<typeof command.run> => command.run(watched, line.argument, line.more);
    const usesDisk = ['bucket', 'tempDir', 'stateDir'].some((flag) => flag in command.flags);
    exitCode = await (usesDisk
      ? (await import('./share-disk.ts')).sharingDisk(command, { options, watched }, run)
      : run());
    if (!exitCode) {
      idleFlags?.reportUnread();
    }
  } catch (error) {
    const { explainFailure, keepCleanUps } = await import('./explain/missing-folder.ts');
    const { withBucket } = await import('./explain/bucket-contents.ts');
    const { withCommands } = await import('./explain/suggested-commands.ts');
    const { withFleetPaths } = await import('./explain/fleet-paths.ts');
    const { withCopy, withFlagsOfCopy } = await import('./failure/offsite-failure.ts');
    const { withDroppedSettings } = await import('./failure/with-note.ts');
    const explained = withCopy(
      await withBucket(await withFlagsOfCopy(explainFailure(error, target.options), target.options), target.options),
      command,
      target.options,
    );
    const call = { ...line, command, words: wordsOf(line), clusterName: target.options['clusterName'] };
    const withPaths = await withFleetPaths(withDroppedSettings(explained, line.failureNote), call, host);
    throw keepCleanUps(error, withCommands(withPaths, command, rest));
  }
  if (!exitCode && line.options['offsite'] !== undefined && line.isOfWorkstation !== true) {
    await (await import('./copy/copy-change.ts')).copyChange(command.name, target.options);
  }
  return exitCode;
}

function hostOf({ environment, stderr, service = serviceFolders(environment) }: ProgramContext): TargetHost {
  const tell = (note: LocalizedText): void =>
    void stderr.write(`etcd-ops: ${visible(withCommandPrefix(note[languageOf(environment)]))}\n`);
  return { environment, service, tell, stderr, isTerminal: stderr.isTTY === true };
}

/** Parses the command line, and applies the default configuration file that `init` wrote. */
async function readCall(command: Command, args: readonly string[], host: TargetHost): Promise<CommandLine> {
  const line = await readCommandLine(command, args, host.environment);
  if (line.kind === 'help' || command.task === 'shell') return line;
  const { followNetworkOfService, followRecordOfHost, withDefaultConfig } =
    await import('./call/default-config.ts');
  let completed = await withDefaultConfig(command, args, line, host);
  followRecordOfHost(completed, host);
  followNetworkOfService(completed, host);
  if (completed.used.has('ssh') && (command.name === 'recover' || completed.options['recovery'] === true)) {
    const { withoutForeignHosts } = await import('./call/saved-hosts.ts');
    completed = await withoutForeignHosts(completed, host);
  }
  const { daemonStateDir, configPath } = completed;
  if (configPath !== undefined && command.name === 'snapshot') {
    completed = { ...completed, options: { ...completed.options, configPath } };
  }
  if (daemonStateDir !== undefined) completed = { ...completed, options: { ...completed.options, daemonStateDir } };
  if (completed.isOfInit === true) {
    completed = { ...completed, options: { ...completed.options, savedByInit: keysFromFile(completed.used) } };
  }
  const hasOffsiteFlags = [...completed.used.keys()].some((key) => key.startsWith('offsite'));
  if (command.name !== 'init' && (hasOffsiteFlags || completed.offsiteSettings !== undefined)) {
    completed = await (await import('./call/saved-offsite.ts')).withOffsite(command, completed);
  }
  if (completed.isOfWorkstation !== true) return completed;
  const { withoutPlainText } = await import('./call/workstation-file.ts');
  return { ...completed, options: await withoutPlainText(command, completed.options) };
}

/** Finds the cluster and backups that the call is about, for example from a running daemon, and fills in their options. */
async function targetOf(
  command: Command,
  { options, used, ...line }: Extract<CommandLine, { kind: 'run' }>,
  host: TargetHost,
): Promise<Target> {
  // Commands such as `version` and `completion` need no cluster, and must start as quickly as help.
  if (command.task === 'shell') return { options, [Symbol.asyncDispose]: async () => undefined };
  const { resolveTarget } = await import('./choose-cluster/resolve-target.ts');
  const target = await resolveTarget(command, { options, words: wordsOf(line), used }, host);
  // `get`, `diff` and `history` decrypt only on request, because scripts rely on their stored bytes.
  if (line.isOfInit !== true || !['at', 'undelete', 'rollback'].includes(command.name)) return target;
  const { readFoundKeys } = await import('./choose-cluster/api-server-keys.ts');
  const foundKeys = await readFoundKeys({ ...line, used, options: target.options }, host);
  return { ...target, options: { ...target.options, foundKeys } };
}

function wordsOf({ argument, more }: { argument: string | undefined; more: readonly string[] }): string[] {
  return argument === undefined ? [] : [argument, ...more];
}

async function printHelp(words: readonly string[], { environment, stdout }: ProgramContext): Promise<void> {
  const { helpOptions, helpPage } = await import('./command-line/help-page.ts');
  stdout.write(await helpPage(words, helpOptions(environment, stdout.columns)));
}

/** Detects the output format even for an invalid command line, so that a program that requested JSON also gets errors as JSON. */
function formatOf(args: readonly string[], environment: ProgramContext['environment']): 'text' | 'json' {
  const spellings = ['-o', '-w', '--output', '--write-out'];
  if (args.includes('-ojson') || args.includes('-wjson')) return 'json';
  const given = args.findLast((argument, index) => {
    const [spelling = '', inline] = argument.split('=', 2);
    return spellings.includes(inline === undefined ? (args[index - 1] ?? '') : spelling);
  });
  const value = given?.includes('=') === true ? given.split('=')[1] : (given ?? environment['ETCD_OPS_OUTPUT']);
  return value?.toLowerCase() === 'json' ? 'json' : 'text';
}
