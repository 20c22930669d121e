import { type Command, flagName, type Flags } from './define-command.ts';
import type { Flag } from './flag.ts';
import { configFlag, verboseFlags } from './general-flags.ts';

export interface NamedFlag {
  /** Key in the command's options: `dataDir`. */
  readonly key: string;
  /** The name has no leading dashes, as in `data-dir`. */
  readonly name: string;
  readonly flag: Flag;
}

/** The --verbose flag for commands that do not define it. It has no default, so it adds no option unless it is given. */
const impliedVerbose: Flag = { ...verboseFlags.verbose, defaultValue: undefined };

/** Caches the results of `flagsOf`, which runs for each key of a configuration file. Without the cache, a short command is 10 % slower. */
const namedFlagsCache = new WeakMap<Flags, readonly NamedFlag[]>();
const settingsIndexCache = new WeakMap<readonly NamedFlag[], ReadonlyMap<string, NamedFlag>>();

/** Returns every flag of a command. Unless the command defines them, it adds `--config`, and `--verbose` if it works on a cluster. */
export function flagsOf({ flags }: Pick<Command, 'flags'>): readonly NamedFlag[] {
  if (!namedFlagsCache.has(flags)) namedFlagsCache.set(flags, nameFlags(flags));
  return namedFlagsCache.get(flags)!;
}

function nameFlags(flags: Flags): NamedFlag[] {
  const hasCluster = ['bucket', 'endpoints', 'stateDir'].some((key) => key in flags);
  const all = {
    ...flags,
    ...(hasCluster ? { verbose: flags['verbose'] ?? impliedVerbose } : {}),
    config: flags['config'] ?? configFlag,
  };
  return Object.entries(all).map(([key, flag]) => ({ key, name: flagName(key), flag }));
}

/** Returns whether `--config` (or ETCD_OPS_CONFIG) names the settings file. It does not if the command defines its own `--config` flag. */
export function readsConfigFile(command: Pick<Command, 'flags'>): boolean {
  return !('config' in command.flags);
}

export function flagsByName(flags: readonly NamedFlag[]): Map<string, NamedFlag> {
  const byName = new Map<string, NamedFlag>();
  for (const named of flags) {
    for (const name of [named.name, ...(named.flag.aliases ?? [])]) byName.set(name, named);
  }
  return byName;
}

/** Indexes flags by the names that environment variables and configuration files use, without leading dashes. */
export function settingsByName(flags: readonly NamedFlag[]): ReadonlyMap<string, NamedFlag> {
  if (!settingsIndexCache.has(flags)) settingsIndexCache.set(flags, indexSettings(flags));
  return settingsIndexCache.get(flags)!;
}

function indexSettings(flags: readonly NamedFlag[]): Map<string, NamedFlag> {
  // A `lineOnly` flag is accepted only on the command line, and `settingNames` are aliases that are accepted only outside it.
  const settings = flags.filter(({ flag }) => flag.lineOnly !== true);
  const byName = flagsByName(settings);
  for (const named of settings) for (const name of named.flag.settingNames ?? []) byName.set(name, named);
  return byName;
}

/** Returns the spellings for users, with dashes; `--no-` forms of booleans are accepted but not listed. */
export function spellings({ name, flag }: NamedFlag): string[] {
  return [
    ...shortForms(flag).map((short) => `-${short}`),
    `--${name}`,
    ...(flag.aliases ?? []).map((alias) => `--${alias}`),
  ];
}

export function shortForms({ short, otherShort }: Flag): string[] {
  return [short, otherShort].filter((form) => form !== undefined);
}

/** Returns the default value as a user would type it, or undefined if there is no default. */
export function writtenDefault({ defaultValue }: Flag): string | undefined {
  if (typeof defaultValue === 'string') return defaultValue;
  if (typeof defaultValue === 'number' || typeof defaultValue === 'boolean') return String(defaultValue);
  return Array.isArray(defaultValue) ? defaultValue.join(',') : undefined;
}
