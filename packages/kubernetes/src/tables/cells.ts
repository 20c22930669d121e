import { timeSince } from './durations.ts';
import type { Fields } from './fields.ts';

export type Cell = string | number | boolean | null;

/** Computes a table cell. Ages are calculated from `nowMs`. */
export type CellOf = (object: Fields, nowMs: number | undefined) => Cell;

export interface ColumnSpec {
  cell: CellOf;
  /** Default: `string`. */
  type?: string;
  format?: string;
  description?: string;
  /** kubectl shows a column with a priority above 0 only with `-o wide`. */
  priority?: number;
}

/** The columns of a kind by heading, in display order. A `Name` column is added at the start, unless one is already defined. */
export type Columns = Readonly<Record<string, CellOf | ColumnSpec>>;

export const NONE = '<none>';
export const UNSET = '<unset>';
export const UNKNOWN = '<unknown>';

export const NAME = { cell: text('metadata.name'), format: 'name' } satisfies ColumnSpec;
export const age: CellOf = (object, nowMs) => timeSince(object.text('metadata.creationTimestamp'), nowMs);

export function specOf(column: CellOf | ColumnSpec): ColumnSpec {
  return typeof column === 'function' ? { cell: column } : column;
}

export function wide(column: CellOf | ColumnSpec): ColumnSpec {
  return { ...specOf(column), priority: 1 };
}

export function text(path: string, otherwise = ''): CellOf {
  return (object) => object.text(path) || otherwise;
}

export function integer(path: string): ColumnSpec {
  return { cell: (object) => object.number(path), type: 'integer' };
}

export function boolean(path: string): ColumnSpec {
  return { cell: (object) => object.isTrue(path), type: 'boolean' };
}

export function lengthOf(path: string): ColumnSpec {
  return { cell: (object) => object.list(path).length, type: 'integer' };
}

export function joined(path: string, field = ''): CellOf {
  return (object) => object.texts(path, field).join(',');
}

/** Shows a map of labels: `app=web,tier=db`. */
export function labels(path: string): CellOf {
  return (object) =>
    object
      .entries(path)
      .map((entry) => entry.join('='))
      .join(',') || NONE;
}

/** Shows a LabelSelector in the syntax of `kubectl -l`, sorted by label. */
export function selector(path: string): CellOf {
  return (object) => {
    const fromLabels = object.entries(`${path}.matchLabels`).map(([key, value]) => ({ key, shown: `${key}=${value}` }));
    const fromExpressions = object.list(`${path}.matchExpressions`).map((one) => {
      const [key, operator] = [one.text('key'), one.text('operator')];
      if (operator === 'Exists' || operator === 'DoesNotExist') {
        return { key, shown: operator === 'Exists' ? key : `!${key}` };
      }
      return { key, shown: `${key} ${operator.toLowerCase()} (${one.texts('values').sort().join(',')})` };
    });
    const sorted = [...fromLabels, ...fromExpressions].sort(
      (left, right) => Number(left.key > right.key) - Number(left.key < right.key),
    );
    return sorted.map(({ shown }) => shown).join(',') || NONE;
  };
}

/** Shows the first items, and how many more there are. */
export function firstOf(items: readonly string[], shownMax = 3, separator = ','): string {
  const shown = items.slice(0, shownMax).join(separator);
  return items.length > shownMax ? `${shown} + ${items.length - shownMax} more...` : shown;
}
