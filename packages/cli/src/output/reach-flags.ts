import { shellSurface } from '@etcd-ops/core';
import { currentCall, usesOfCall } from '../options/call.ts';
import { flagsOf } from '../options/flag-index.ts';
import { flagWords, withoutLogin } from '../options/flag-words.ts';

/** Commands in a daemon's alerts keep only these flags, because they are also pasted on hosts without its files and its endpoint. */
const PORTABLE_FLAGS = /^(?:bucket|cluster-name|storage-provider|store-(?:folder|endpoint|region|account|addressing))$/;

/**
 * Returns the flags of the current call that locate the cluster and its backups, without passwords. A suggested command gets those that its
 * definition `inherits`, so that it can be pasted as it is. Environment variables need no repeating.
 * @param advised The arguments of the suggested command.
 */
export function reachFlags(advised: readonly string[], call = currentCall()): string[] {
  const [name, action = ''] = advised;
  const suggested = call?.commands.find((command) => command.name === name);
  if (call === undefined || suggested?.inherits === undefined) return [];
  const isRepeated = call.command.name === name && call.argument === action;
  const inherited = flagsOf({ flags: suggested.inherits({ action, isRepeated }) }).map((named) => named.name);
  const { isDaemon = false } = usesOfCall(call);
  const isWanted = (flag: string): boolean =>
    inherited.includes(flag) && !advised.includes(`--${flag}`) && (!isDaemon || PORTABLE_FLAGS.test(flag));
  return givenFlags(isWanted, call);
}

/** Returns the wanted flags of a call's command line, without passwords. */
export function givenFlags(isWanted: (name: string) => boolean, call = currentCall()): string[] {
  if (call === undefined) return [];
  return call.given.flatMap(({ named: { name, key: option, flag }, spelling, text }) => {
    if (flag.secret === 'whole' || !isWanted(name)) return [];
    if (flag.kind === 'boolean') {
      return text === 'true' || spelling.startsWith('--no-') ? spelling : `${spelling}=${text}`;
    }
    // A time such as `2h` would mean another moment when the command is pasted.
    if (flag.readTime !== undefined && !text.endsWith('Z')) return flagWords(call.options, { [option]: flag });
    return [`--${name}`, withoutLogin(option, flag, text)];
  });
}

/** The surface of this call's reports and failures. */
export const TERMINAL = shellSurface(reachFlags);
