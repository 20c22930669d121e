import {
  languageOf,
  localize,
  shortened,
  showTimesIn,
  suggestSudo,
  visible,
  type LocalizedText,
  withCommandPrefix,
} from '@etcd-ops/texts';
import { needsSudo } from './call/needs-sudo.ts';
import { readCall } from './call/read-call.ts';
import { runCall } from './call/run-call.ts';
import { findCommand, isCommand } from './commands/find-command.ts';
import { setCurrentCall } from './options/call.ts';
import type { Command } from './options/define-command.ts';
import { respell } from './options/etcdctl-spelling.ts';
import { beforeDashes, HELP_FLAGS } from './options/read-arguments.ts';
import { secretMask } from './options/hide-secrets.ts';
import { zoneOfReader } from './options/understood-time.ts';
import { printNotices } from './output/print-notices.ts';
import type { ServiceFolders } from './choose-cluster/installed-service.ts';
import type { TargetHost } from './choose-cluster/resolve-target.ts';
import { serviceFolders } from './settings/service-folders.ts';
import { version } from './version.ts';

export interface ProgramContext {
  environment: Readonly<Record<string, string | undefined>>;
  stdout: { write(text: string): unknown; columns?: number };
  stderr: { write(text: string): unknown; isTTY?: boolean };
  /** The directories of the installed service. The default is the directories of the Debian package. */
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
    // This module is loaded only after an error. It imports the core package, which would slow down help and completion.
    const { reportFailure } = await import('./failure/failure.ts');
    const language = languageOf(context.environment);
    const mask = secretMask(args, context.environment);
    const format = formatOf(beforeDashes(args), context.environment);
    // Secrets are masked first, because the mask would not recognise a secret that was truncated or escaped.
    const forDisplay = (line: string): string =>
      visible(format === 'json' ? line : withCommandPrefix(shortened(line, FAILURE_LINE_MAX)));
    const output = { write: (text: string) => context.stderr.write(mask(text).split('\n').map(forDisplay).join('\n')) };
    return reportFailure(error, output, { language, format });
  }
}

async function dispatch(args: readonly string[], context: ProgramContext): Promise<number | void> {
  // `respell` accepts etcdctl's spellings, such as `snapshot restore FILE`.
  const { args: respelt, note } = respell(args, isCommand);
  const [first, ...rest] = respelt;

  if (first === '-v' || first === '--version') return void context.stdout.write(`etcd-ops ${version()}\n`);
  if (first === undefined || first === 'help' || HELP_FLAGS.has(first)) {
    return await printHelp(first === 'help' ? rest : respelt, context);
  }
  const command = await findCommand(first);
  context.hideArguments?.(command, rest);
  const host = hostOf(context);
  const call = await readCall(command, rest, host);
  if (call.kind === 'help') {
    return await printHelp([first, call.detail === 'all' ? '--help-all' : (call.action ?? '--help')], context);
  }
  // Set the process-wide state that messages use: the time zone, and the flags and `sudo` of suggested commands.
  showTimesIn(zoneOfReader(call.settings.values(), context.environment));
  setCurrentCall(call);
  suggestSudo(needsSudo(call, host));
  const respellNotes = note === undefined ? [] : [localize(note, languageOf(context.environment))];
  const mask = secretMask(args, context.environment);
  for (const message of [...respellNotes, ...call.notes]) {
    context.stderr.write(`etcd-ops: ${visible(withCommandPrefix(mask(message)))}\n`);
  }
  using _ = printNotices();
  return await runCall(command, call, host);
}

function hostOf({ environment, stderr, service = serviceFolders(environment) }: ProgramContext): TargetHost {
  const tell = (note: LocalizedText): void =>
    void stderr.write(`etcd-ops: ${visible(withCommandPrefix(note[languageOf(environment)]))}\n`);
  return { environment, service, tell, stderr, isTerminal: stderr.isTTY === true };
}

async function printHelp(words: readonly string[], { environment, stdout }: ProgramContext): Promise<void> {
  const { helpOptions, helpPage } = await import('./command-line/help-page.ts');
  stdout.write(await helpPage(words, helpOptions(environment, stdout.columns)));
}

/** Detects the output format even for an invalid command line, so that a program that requested JSON also gets errors as JSON. */
function formatOf(args: readonly string[], environment: ProgramContext['environment']): 'text' | 'json' {
  const spellings = ['-o', '-w', '--output', '--write-out'];
  if (args.includes('-ojson') || args.includes('-wjson')) return 'json';
  // Find the last argument that holds the format: either `--output=json`, or the word after a flag such as `-o`.
  const formatArgument = args.findLast((argument, index) => {
    const [spelling = '', inline] = argument.split('=', 2);
    return spellings.includes(inline === undefined ? (args[index - 1] ?? '') : spelling);
  });
  const value =
    formatArgument?.includes('=') === true
      ? formatArgument.split('=')[1]
      : (formatArgument ?? environment['ETCD_OPS_OUTPUT']);
  return value?.toLowerCase() === 'json' ? 'json' : 'text';
}
