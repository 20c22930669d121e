import { type NamedFlag, writtenDefault } from '@etcd-ops/cli';
import { FLAG_FAMILIES, type FlagFamily } from './flag-families.ts';
import { withPlaceholders } from './list-item.ts';

/**
 * Returns flags as items of a Markdown list. The flags of a family share one item. So do flags that have the same "like the same flag ..."
 * description, which refers to other flags for the values and defaults.
 */
export function flagLines(flags: readonly NamedFlag[]): string[] {
  const families = FLAG_FAMILIES.filter((family) => membersOf(family, flags).length === namesOf(family).length);
  const groupOf = (named: NamedFlag): FlagFamily | NamedFlag | string =>
    families.find((family) => membersOf(family, flags).includes(named)) ??
    (named.flag.en.startsWith('like the same flag ') ? named.flag.en : named);
  return [...Map.groupBy(flags, groupOf)].map(([group, members]) => {
    if (typeof group === 'string') return `- \`${members.map(({ name }) => `--${name}`).join(', ')}\`: ${group}`;
    return `- ${'text' in group ? `\`${group.flags}\`: ${group.text}` : flagText(group)}`;
  });
}

/** Returns a flag with its value, meaning and default, in one line of Markdown. */
export function flagText({ name, flag }: NamedFlag): string {
  const value = flag.kind === 'boolean' ? '' : ` <${flag.value ?? 'value'}>`;
  const isNamed = flag.choices?.every((choice) => flag.en.includes(choice)) === true;
  const isShown = flag.choices === undefined || isNamed || flag.value === flag.choices.join('|');
  const choices = isShown ? '' : `: ${flag.choices.join(', ')}`;
  const byDefault = flag.defaultText?.en ?? writtenDefault(flag);
  const shown = byDefault === undefined || flag.defaultValue === false ? '' : ` (${byDefault})`;
  return `\`--${name}${value}\`: ${withPlaceholders(`${flag.en}${choices}${shown}`)}`;
}

/** Returns those of the flags that belong to a family. */
export function membersOf(family: FlagFamily, flags: readonly NamedFlag[]): NamedFlag[] {
  const names = namesOf(family);
  return flags.filter(({ name, flag }) => flag.section === family.section && names.includes(name));
}

/** Returns the flag names of a family, without the leading dashes. */
export function namesOf({ flags }: FlagFamily): string[] {
  return [...flags.matchAll(/--([\w-]+)/g)].map(([, name]) => name!);
}
