import { type Command, flagsOf, type NamedFlag, SECTION_NAMES, SECTIONS } from '@etcd-ops/cli';
import { flagLines, flagText } from './flag-text.ts';

/** Flags that are not listed for each command. The page says in one place which commands accept them. */
const EVERYWHERE: ReadonlySet<string> = new Set(['verbose', 'config', 'output', 'progress', 'yes']);

/** Separates the flags that several commands share from the flags of a single command. Shared flags are grouped by help section. */
export class SharedFlags {
  readonly #groups: readonly { title: string; flags: readonly NamedFlag[] }[];
  readonly #shared: ReadonlySet<string>;

  constructor(commands: readonly Command[]) {
    const all = commands.flatMap((command) => [...new Set(listed(command).map(flagId))]);
    const isShared = (flagKey: string): boolean => all.filter((one) => one === flagKey).length > 1;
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

  /** The shared flags as a Markdown list, with one item for each help section and the flags nested below it. */
  get lines(): string[] {
    return this.#groups.flatMap(({ title, flags }) => [
      `- **${title}**`,
      ...flagLines(flags).map((line) => `  ${line}`),
    ]);
  }

  /** Returns the flags to list under a command: those that the list of shared flags does not already describe. */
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

/** Returns the variant of a shared flag that has the most common description. A few commands have a longer description. */
function mostFrequent(flags: readonly NamedFlag[]): NamedFlag {
  const byText = Map.groupBy(flags, flagText);
  return [...byText.values()].toSorted((left, right) => right.length - left.length)[0]![0]!;
}

/** Returns true if the flag's name can mean something different in each command: it has no help section, or it selects a point in time. */
function hasOwnMeaning({ flag }: NamedFlag): boolean {
  return flag.section === undefined || flag.section === 'point';
}

/** Returns a key that identifies a flag. It includes the help section, because different sections can use one name for different flags. */
function flagId(named: NamedFlag): string {
  return `${named.flag.section ?? 'own'} ${named.name} ${hasOwnMeaning(named) ? named.flag.en : ''}`;
}

/** True for `--plan` and `--dry-run`, which mean the same in every command. */
export function onlyShowsPlan({ name, flag }: NamedFlag): boolean {
  return (name === 'plan' || name === 'dry-run') && /(?:^|: )(?:only )?show /.test(flag.en);
}
