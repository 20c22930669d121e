import { keyText, type KeyValue } from '@etcd-ops/core';
import {
  definitionKeyOf,
  locateIn,
  readStoredObject,
  toServedVersion,
  type ObjectLocation,
} from '@etcd-ops/kubernetes/objects';
import { builtInTable, customTable, type ObjectTable } from '@etcd-ops/kubernetes/tables';
import { displayWidth } from '@etcd-ops/texts';

export interface TableOptions {
  registryPrefixes: readonly string[];
  isWide: boolean;
  showsNamespace: boolean;
  /** The time relative to which ages are computed. */
  nowMs: number | undefined;
  /** Returns the decrypted value of another key at the same point in time. */
  readValue: (key: string) => Promise<Uint8Array | undefined>;
}

interface KindRows {
  location: ObjectLocation;
  table: ObjectTable;
  rows: { namespace: string; cells: unknown[] }[];
}

const COLUMN_GAP = 3;

/** Renders objects as `kubectl get` does, with a table for each kind. An unreadable object is listed with its name and the reason. */
export async function renderTables(
  pairs: AsyncIterable<KeyValue>,
  options: TableOptions,
): Promise<{ text: string; count: number }> {
  const kinds = new Map<string, KindRows>();
  let count = 0;
  for await (const { key, value } of pairs) {
    const location = locateIn(keyText(key), options.registryPrefixes);
    if (location === undefined) continue;
    const stored = readStoredObject(value);
    if (!kinds.has(location.kindPrefix)) {
      kinds.set(location.kindPrefix, { location, table: await tableOf(location, options), rows: [] });
    }
    const { table, rows } = kinds.get(location.kindPrefix)!;
    const cells =
      'object' in stored
        ? table.cells(stored.object, options.nowMs)
        : table.columns.map(({ name }) => (name === 'Name' ? location.name : `<${stored.form}>`));
    rows.push({ namespace: location.namespace ?? '', cells });
    count++;
  }
  return { text: [...kinds.values()].map((kind) => renderKind(kind, options, kinds.size > 1)).join('\n'), count };
}

async function tableOf(location: ObjectLocation, { readValue }: TableOptions): Promise<ObjectTable> {
  // Only built-in resources have a `kind` here. The columns of a custom resource come from its CustomResourceDefinition.
  if (location.kind !== undefined) return builtInTable(location.kind);
  const key = definitionKeyOf(location);
  const value = key === undefined ? undefined : await readValue(key);
  const definition = value && readStoredObject(value);
  return customTable(definition && 'object' in definition ? toServedVersion(definition.object) : undefined);
}

function renderKind({ location, table, rows }: KindRows, options: TableOptions, prefixesNames: boolean): string {
  const { kind, plural, group, namespace } = location;
  // With several tables, kubectl writes the kind before each name, as in `deployment.apps/web`. Columns with a priority need `-o wide`.
  const namePrefix = prefixesNames ? `${[kind?.toLowerCase() ?? plural, group].filter(Boolean).join('.')}/` : '';
  const shownColumns = [...table.columns.entries()].filter(([, { priority }]) => options.isWide || priority === 0);
  // The first column, NAMESPACE, is removed again unless it is wanted and the kind has namespaces.
  const lines = [
    ['NAMESPACE', ...shownColumns.map(([, { name }]) => name.toUpperCase())],
    ...rows.map((row) => [
      row.namespace,
      ...shownColumns.map(([index, { name }]) => `${name === 'Name' ? namePrefix : ''}${cellText(row.cells[index])}`),
    ]),
  ].map((cells) => (options.showsNamespace && namespace !== undefined ? cells : cells.slice(1)));
  const widths = lines[0]!.map((_, index) =>
    lines.reduce((most, cells) => Math.max(most, displayWidth(cells[index]!)), 0),
  );
  const padded = (cell: string, index: number): string =>
    cell + ' '.repeat(widths[index]! + COLUMN_GAP - displayWidth(cell));
  return lines.map((cells) => `${cells.map(padded).join('').trimEnd()}\n`).join('');
}

/** Formats a table cell without control characters, which could break the line or control the terminal. */
function cellText(cell: unknown): string {
  return String((cell as string | number | boolean | null) ?? '').replaceAll(/\p{Cc}/gu, ' ');
}
