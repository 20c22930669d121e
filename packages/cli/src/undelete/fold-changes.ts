import { formatCount, renderTable, type Language } from '@etcd-ops/texts';

/** The maximum number of rows to list individually. Together with the rest of the plan, they fill one screen. */
export const UNFOLDED_ROWS_MAX = 15;
const GROUPS_MAX = 8;
const NAMES_MAX = 2;
/** Names of objects that exist in every namespace. The summary avoids using them as examples, because they tell the user nothing. */
const STANDARD_NAMES = new Set<string | undefined>(['default', 'kube-root-ca.crt']);

const HEADINGS = { en: ['action', 'keys', 'kind', 'such as'], zh: ['操作', '数量', '类型', '例如'] };
const OTHER_KINDS = { en: 'other kinds', zh: '其他类型' };
const LISTS_ALL = { en: '--show-all lists all', zh: '--show-all 列出全部' };

interface Change {
  /** The name of the action, in the user's language. */
  action: string;
  key: string;
  name?: string | undefined;
  namespace?: string | undefined;
}

/** Summarizes a long list of objects by action and kind. Each action gets its own rows, so that no deletion is hidden. */
export function foldedLines(
  changes: readonly Change[],
  { language, nameOf }: { language: Language; nameOf: (key: string) => string },
): string[] {
  const rowOf = (kind: string, group: readonly Change[]): string[] => {
    const names = group
      .toSorted((left, right) => Number(STANDARD_NAMES.has(left.name)) - Number(STANDARD_NAMES.has(right.name)))
      .slice(0, NAMES_MAX)
      .map(({ key, name = key, namespace }) => (namespace ? `${namespace}/${name}` : name));
    return [
      group[0]!.action,
      formatCount(group.length),
      kind,
      [...names, ...(group.length > NAMES_MAX ? ['...'] : [])].join(', '),
    ];
  };
  const actions = Map.groupBy(changes, ({ action }) => action);
  const kindsMax = Math.ceil(GROUPS_MAX / actions.size);
  const rows = [...actions.values()].flatMap((ofAction) => {
    const kinds = [...Map.groupBy(ofAction, ({ key }) => nameOf(key).split('/')[0]!)].toSorted(
      ([, left], [, right]) => right.length - left.length,
    );
    // One extra kind is shown by name, because a row for "other kinds" would take the same space.
    const shown = kinds.length > kindsMax + 1 ? kinds.slice(0, kindsMax) : kinds;
    const rest = kinds.slice(shown.length).flatMap(([, others]) => others);
    return [
      ...shown.map(([kind, ofKind]) => rowOf(kind, ofKind)),
      ...(rest.length > 0 ? [rowOf(OTHER_KINDS[language], rest)] : []),
    ];
  });
  return [renderTable(HEADINGS[language], rows), LISTS_ALL[language]];
}

/** Returns whether a long list of objects is summarised by kind. Plain keys have no kinds, so their list is cut off instead. */
export function isFolded(changes: readonly Pick<Change, 'name'>[], { showAll }: { showAll: boolean }): boolean {
  return !showAll && changes.length > UNFOLDED_ROWS_MAX && changes.every(({ name }) => name !== undefined);
}
