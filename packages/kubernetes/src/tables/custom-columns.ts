import { formatJson } from '../objects/json-text.ts';
import type { JsonValue } from '../objects/stored-object.ts';
import type { Cell, ColumnSpec } from './cells.ts';
import { timeSince } from './durations.ts';
import { Fields } from './fields.ts';
import { compileJsonPath } from './json-path.ts';

const DEFAULT_COLUMN = new Fields({ name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' });

/**
 * Returns the columns of one entry of `spec.versions` in a CustomResourceDefinition. Source: k8s.io/apiextensions-apiserver,
 * registry/customresource/tableconvertor.
 */
export function customColumns(version: Fields): [heading: string, column: ColumnSpec][] {
  const declared = version.list('additionalPrinterColumns');
  return (declared.length === 0 ? [DEFAULT_COLUMN] : declared).map((column) => {
    const [type, selectValues] = [column.text('type'), compileJsonPath(column.text('jsonPath'))];
    const spec: ColumnSpec = {
      type,
      format: column.text('format'),
      description: column.text('description'),
      priority: column.number('priority'),
      cell: (object, nowMs) => cellOf(selectValues(object.value() ?? null)[0], type, nowMs),
    };
    return [column.text('name'), spec];
  });
}

/** Converts a value to a table cell. The cell is empty if the value does not fit the column's type. */
function cellOf(value: JsonValue | undefined, type: string, nowMs: number | undefined): Cell {
  if (value === undefined || value === null) return null;
  if (type === 'string') return typeof value === 'object' ? formatJson(value) : String(value);
  if (type === 'boolean') return typeof value === 'boolean' ? value : null;
  if (type === 'date') {
    if (typeof value !== 'string') return null;
    // `timeSince` handles an empty time. Any other text must begin like `2026-01-31T`.
    return value === '' || /^\d{4}-\d\d-\d\dT/.test(value) ? timeSince(value, nowMs) : '<invalid>';
  }
  if (typeof value !== 'number' && typeof value !== 'bigint') return null;
  return type === 'integer' ? Math.trunc(Number(value)) : Number(value);
}
