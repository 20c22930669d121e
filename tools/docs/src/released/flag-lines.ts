import type { Command, NamedFlag } from '@etcd-ops/cli';

/** Returns a command and its flags as one line, in the format that the CLI's `released-flags.slow.test.ts` reads. */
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
