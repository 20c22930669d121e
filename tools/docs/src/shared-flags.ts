import { type Command, flagsOf, type NamedFlag, SECTION_NAMES, SECTIONS } from '@etcd-ops/cli';
import { flagLines, flagText } from './flag-text.ts';

/** The page says once which commands take these. */
const EVERYWHERE: ReadonlySet<string> = new Set(['verbose', 'config', 'output', 'progress', 'yes']);

/** Separates the flags that several commands share, by the sections of their help, from those of a single command. */
export class SharedFlags {
  readonly #groups: readonly { title: string; flags: readonly NamedFlag[] }[];
  readonly #shared: ReadonlySet<string>;

  constructor(commands: readonly Command[]) {
    const all = commands.flatMap((command) => [...new Set(listed(command).map(flagId))]);
    const isShared = (place: string): boolean => all.filter((one) => one === place).length > 1;
    this.#shared = new Set(all.filter(isShared));
    this.#groups = SECTION_NAMES.filter((section) => section !== 'own').flatMap((section) => {
      const found = commands.flatMap(listed).filter((named) => named.flag.section === section);
      const shared = Map.groupBy(
        found.filter((named) => this.#shared.has(flagId(named))),
        ({ name }) => name,
      );
      return shared.size === 0 ? [] : [{ title: SECTIONS[section].en, flags: [...shared.values()].map(mostFrequent) }];
    });
  }

  /** One item for each section, with its flags below. */
  get lines(): string[] {
    return this.#groups.flatMap(({ title, flags }) => [
      `- **${title}**`,
      ...flagLines(flags).map((line) => `  ${line}`),
    ]);
  }

  /** Returns the other flags of a command, without those that the shared ones describe in the same words. */
  othersOf(command: Command): NamedFlag[] {
    const described = new Set(this.#groups.flatMap(({ flags }) => flags.map(flagText)));
    return listed(command).filter(
      (named) => !described.has(flagText(named)) && (hasOwnMeaning(named) || !this.#shared.has(flagId(named))),
    );
  }
}

function listed(command: Command): NamedFlag[] {
  return flagsOf(command).filter(
    (named) => named.flag.kind !== 'unneeded' && !EVERYWHERE.has(named.name) && !onlyShowsPlan(named),
  );
}

/** A few commands say more about a flag that they share. */
function mostFrequent(flags: readonly NamedFlag[]): NamedFlag {
  const byText = Map.groupBy(flags, flagText);
  return [...byText.values()].toSorted((left, right) => right.length - left.length)[0]![0]!;
}

/** Outside the sections, and among the flags that choose a point in time, the same name can mean something different in each command. */
function hasOwnMeaning({ flag }: NamedFlag): boolean {
  return flag.section === undefined || flag.section === 'point';
}

/** The same name may mean different flags in different sections. */
function flagId(named: NamedFlag): string {
  return `${named.flag.section ?? 'own'} ${named.name} ${hasOwnMeaning(named) ? named.flag.en : ''}`;
}

/** True for `--plan` and `--dry-run`, which mean the same in every command. */
export function onlyShowsPlan({ name, flag }: NamedFlag): boolean {
  return (name === 'plan' || name === 'dry-run') && /(?:^|: )(?:only )?show /.test(flag.en);
}
