import { TOPIC_NAMES } from '../help/topic-list.ts';
import type { Command } from '../options/define-command.ts';
import type { NamedFlag } from '../options/flag-index.ts';

/** Returns the flags that shell completion offers, which excludes those that are accepted but have no effect. */
export function completedFlags(flags: readonly NamedFlag[]): NamedFlag[] {
  return flags.filter(({ flag }) => flag.kind !== 'unneeded');
}

/** Returns the flag's main name and its negated form. Aliases are accepted, but not offered for completion. */
export function longSpellings({ name, flag }: NamedFlag): string[] {
  return flag.kind === 'boolean' ? [`--${name}`, `--no-${name}`] : [`--${name}`];
}

/** Returns the words that may follow `etcd-ops help`, separated by spaces. */
export function helpWords(commands: readonly Command[]): string {
  return [...commands.map(({ name }) => name), 'all', ...TOPIC_NAMES].join(' ');
}
