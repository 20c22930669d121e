import type { Command, NamedFlag } from '@etcd-ops/cli';

/** Returns the line of a command as `released-flags.slow.test.ts` of the command line reads it. */
export function flagLine(
  { name, argument }: Command,
  flags: readonly NamedFlag[],
  spell: (flag: NamedFlag) => string[],
) {
  const words = flags.map((named) => {
    const { settingNames = [], lineOnly, kind, choices = [] } = named.flag;
    const names = [...spell(named), ...settingNames.map((setting) => `$${setting}`)].join(',');
    return `${names}${lineOnly === true ? '!' : ''}${kind === 'boolean' ? '' : `=${choices.join('|')}`}`;
  });
  return [argument?.choices === undefined ? name : `${name}=${argument.choices.join('|')}`, ...words].join(' ');
}
