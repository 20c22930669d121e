import { languageOf, UsageError, type UsageProblem } from '@etcd-ops/texts';
import { COMMANDS } from '../commands/command-list.ts';
import type { Call, SavedSettings } from '../options/call.ts';
import type { Command } from '../options/define-command.ts';
import { flagsOf, readsConfigFile } from '../options/flag-index.ts';
import { type HelpDetail, readArguments } from '../options/read-arguments.ts';
import { replacedValueNotes } from '../options/repeated-values.ts';
import {
  completeSettings,
  type Environment,
  type OptionSources,
  readGivenSettings,
  type Settings,
} from '../options/resolve-options.ts';
import type { SavedOptions } from '../options/saved-options.ts';
import { settleLocations } from '../options/settle-locations.ts';
import { misspeltVariables, notesOnSettings, variablesForFlags } from './call-notes.ts';
import { readPositional } from './read-positional.ts';

export type CommandLine =
  | { readonly kind: 'help'; readonly detail: HelpDetail; readonly action: string | undefined }
  | ({ readonly kind: 'run' } & Call);

/** One invocation of a command, with only the `settings` that come from flags and environment variables. */
type GivenCall = Omit<Call, 'saved' | 'options' | 'notes'>;

/**
 * Reads a command's settings from the command line, the environment variables, and the configuration file that a flag or variable selects.
 * @throws UsageError listing every mistake in all three sources.
 */
export async function readCommandLine(
  command: Command,
  args: readonly string[],
  environment: Environment,
): Promise<CommandLine> {
  const flags = flagsOf(command);
  const { given, helpAsked, ...line } = readArguments(args, flags);
  if (helpAsked !== undefined) return { kind: 'help', detail: helpAsked, action: line.positional[0] };
  const problems = [...line.problems, ...(await describeUnknownFlags(line.unknown, command))];
  // For a command such as `at`, the words after `--` are a program to run, and are not arguments of the command itself.
  const program = command.runsProgram === true ? line.behindDashes : undefined;
  const positional = line.positional.slice(0, line.positional.length - (program?.length ?? 0));
  const argument = readPositional(command, positional, problems);
  const more = program ?? positional.slice(1);
  const words = argument === undefined ? [] : [argument, ...more];

  const hasValues = given.length > 0 || variablesForFlags(environment).length > 0;
  const settings = readGivenSettings({ flags, given, environment, ...(await loadValueReader(hasValues)) });
  const file = await readNamedFile(command, settings);
  const call = await completeCall(
    { command, commands: COMMANDS, args, argument, more, words, given, environment, settings },
    file?.saved,
    [...problems, ...(file?.problems ?? [])],
  );
  const fileNotes = file?.warning === undefined ? [] : [file.warning[languageOf(environment)]];
  return { ...call, kind: 'run', notes: [...fileNotes, ...call.notes] };
}

/**
 * Completes and validates the options. An option that no flag or environment variable sets is taken from the configuration file, or else
 * gets its default.
 * @throws UsageError listing `earlierProblems` and every mistake in the settings.
 */
export async function completeCall(
  call: GivenCall,
  saved: SavedSettings | undefined,
  earlierProblems: readonly UsageProblem[] = [],
): Promise<Call> {
  const { command, argument, given, environment } = call;
  const flags = flagsOf(command);
  const file = saved?.values ?? [];
  const reader = await loadValueReader(call.settings.size > 0 || file.length > 0);
  const resolved = completeSettings(call.settings, { flags, file, ...reader });
  const { options, settings } = resolved;
  const commandProblems = command.check?.({ options, argument, given, environment, file, ...reader }) ?? [];
  const locations = settleLocations(resolved);
  const problems = [...earlierProblems, ...resolved.problems, ...commandProblems, ...locations.problems];
  if (problems.length > 0) throw new UsageError(problems);

  // --config has already been applied, and is not an option for the command itself.
  if (readsConfigFile(command)) delete options['config'];
  const notes = [...notesOnSettings(resolved), ...locations.warnings, ...replacedValueNotes(given)];
  return {
    ...call,
    saved,
    settings,
    options: { ...options, ...(saved && describeFile(saved, settings)) },
    notes: [...notes.map((note) => note[languageOf(environment)]), ...(await misspeltVariables(environment, flags))],
  };
}

function describeFile({ path, role, daemonStateDir }: SavedSettings, settings: Settings): SavedOptions {
  const options: SavedOptions = { configPath: path };
  if (daemonStateDir !== undefined) options.daemonStateDir = daemonStateDir;
  // Only a file that `init` wrote has a role.
  if (role === undefined) return options;
  const savedByInit = [...settings].filter(([, { source }]) => source === 'file').map(([key]) => key);
  return { ...options, savedByInit, isOfWorkstation: role === 'workstation' };
}

// The functions below load the core package only if the call has values to parse, so that help, version and completion start quickly.

async function loadValueReader(hasValues: boolean): Promise<Pick<OptionSources, 'read'>> {
  return hasValues ? { read: (await import('./core-values.ts')).readValue } : {};
}

async function describeUnknownFlags(spellings: readonly string[], command: Command): Promise<UsageProblem[]> {
  if (spellings.length === 0) return [];
  const { unknownFlag } = await import('../options/unknown-names.ts');
  return spellings.map((spelling) => unknownFlag(spelling, command, COMMANDS));
}

async function readNamedFile(command: Command, settings: Settings) {
  const path = settings.get('config')?.value;
  if (!readsConfigFile(command) || typeof path !== 'string') return undefined;
  return await (await import('../settings/saved-settings.ts')).readSavedSettings(path, command, COMMANDS);
}
