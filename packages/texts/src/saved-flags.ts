import { shellLine } from '@etcd-ops/core/remedy';
import { replaceCommands } from './command-prefix.ts';

/** The flags that a configuration file sets for one cluster. */
export interface SavedFlags {
  cluster: string;
  /** The flags and their values, as a list of arguments. */
  flags: string[];
  /** The path of the file, unless commands find the file by themselves. */
  config?: string;
}

/** Matches a flag with its value and the space before it. Quoted words are matched too, so that no flag is found inside them. */
const FLAGS = /'[^']*'|(?: \\\n)? +(--[\w-]+(?: (?!--|\\\n)(?:'[^']*'|\\.|[^\s'\\])+)?)/g;

/**
 * Removes the flags that the configuration file supplies from the commands in a text. A command stays whole unless it names the file's
 * cluster and agrees with the file. With another bucket or other endpoints, a command would not use all settings of the file.
 */
export function withoutSavedFlags(text: string, { cluster, flags, config }: SavedFlags): string {
  const saved = new Set(flagsIn(` ${shellLine(flags)}`));
  const savedNames = new Set([...saved].map(flagName));
  const clusterFlag = shellLine(['--cluster-name', cluster]);
  return replaceCommands(text, (program, rest) => {
    const given = flagsIn(rest);
    const contradictsFile = given.some((flag) => savedNames.has(flagName(flag)) && !saved.has(flag));
    if (contradictsFile || !given.includes(clusterFlag) || !given.some((flag) => saved.has(flag))) {
      return program + rest;
    }
    const shortened = rest.replaceAll(FLAGS, (found, flag: string | undefined) => {
      // The path of the file is added after the cluster's name. `flag` is undefined for a quoted word.
      if (flag === clusterFlag && config !== undefined) return `${found} ${shellLine(['--config', config])}`;
      return flag !== undefined && saved.has(flag) ? '' : found;
    });
    return program + shortened;
  });
}

function flagsIn(words: string): string[] {
  return [...words.matchAll(FLAGS)].flatMap(([, flag]) => flag ?? []);
}

function flagName(flag: string): string {
  return flag.split(' ', 1)[0]!;
}
