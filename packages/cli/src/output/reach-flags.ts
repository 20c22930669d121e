import { shellSurface } from '@etcd-ops/core';
import { currentCall, usesOfCall } from '../options/call.ts';
import { flagsOf } from '../options/flag-index.ts';
import { flagWords, withoutLogin } from '../options/flag-words.ts';

/**
 * Matches the flags that work on any host. A daemon's alerts suggest commands with only these flags, because users may paste those commands
 * on hosts that have neither the daemon's files nor access to etcd.
 */
const PORTABLE_FLAGS = /^(?:bucket|cluster-name|storage-provider|store-(?:folder|endpoint|region|account|addressing))$/;

/**
 * Returns the flags of the running command that locate the cluster and its backups, without passwords. They are added to a suggested
 * command, so that the user can paste it unchanged. `inherits` in the suggested command's definition selects which flags it gets. Settings
 * from environment variables are not repeated.
 */
export function reachFlags(suggestedArgs: readonly string[], call = currentCall()): string[] {
  const [name, action = ''] = suggestedArgs;
  const suggested = call?.commands.find((command) => command.name === name);
  if (call === undefined || suggested?.inherits === undefined) return [];
  // A suggestion to repeat the running command may inherit more flags.
  const isRepeated = call.command.name === name && call.argument === action;
  const inherited = flagsOf({ flags: suggested.inherits({ action, isRepeated }) }).map((named) => named.name);
  const { isDaemon = false } = usesOfCall(call);
  // In another command, a flag of such a name has a different meaning.
  const homonyms = name === call.command.name ? [] : call.given.flatMap(({ named }) => named.flag.homonyms ?? []);
  const isWanted = (flag: string): boolean =>
    inherited.includes(flag) &&
    !homonyms.includes(flag) &&
    !suggestedArgs.includes(`--${flag}`) &&
    (!isDaemon || PORTABLE_FLAGS.test(flag));
  return givenFlags(isWanted, call);
}

/** Returns the flags on the command line that `isWanted` selects, without passwords. */
export function givenFlags(isWanted: (name: string) => boolean, call = currentCall()): string[] {
  if (call === undefined) return [];
  return call.given.flatMap(({ named: { name, key: option, flag }, spelling, text }) => {
    if (flag.secret === 'whole' || !isWanted(name)) return [];
    if (flag.kind === 'boolean') {
      // `--flag` and `--no-flag` already include their value.
      return text === 'true' || spelling.startsWith('--no-') ? spelling : `${spelling}=${text}`;
    }
    // A relative time such as `2h` is replaced by the exact time, because it would mean a different point in time when the command is
    // pasted later.
    if (flag.readTime !== undefined && !text.endsWith('Z')) return flagWords(call.options, { [option]: flag });
    return [`--${name}`, withoutLogin(option, flag, text)];
  });
}

/** Formats the commands and flags that this command's reports and error messages suggest, for use in a shell. */
export const TERMINAL = shellSurface(reachFlags);
