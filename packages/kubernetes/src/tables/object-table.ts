import { convertObject } from '../objects/convert-object.ts';
import type { JsonObject } from '../objects/stored-object.ts';
import { NAME, specOf, text, type Cell, type Columns, type ColumnSpec } from './cells.ts';
import { CLUSTER_COLUMNS } from './cluster-columns.ts';
import { customColumns } from './custom-columns.ts';
import { Fields } from './fields.ts';
import { NETWORK_COLUMNS } from './network-columns.ts';
import { STORAGE_COLUMNS } from './storage-columns.ts';
import { WORKLOAD_COLUMNS } from './workload-columns.ts';

/** The columns of one kind, as an API server sends them to kubectl. */
export interface ObjectTable {
  columns: readonly { name: string; type: string; format: string; description: string; priority: number }[];
  /** @param nowMs The time from which ages are calculated. Without it, ages are unknown. */
  cells: (object: JsonObject, nowMs: number | undefined) => Cell[];
}

/** These are the tables of Kubernetes 1.34. Source: kubernetes/pkg/printers/internalversion. */
const BUILT_IN = { ...WORKLOAD_COLUMNS, ...NETWORK_COLUMNS, ...STORAGE_COLUMNS, ...CLUSTER_COLUMNS };
/** The default table for kinds that have no columns of their own, such as roles. */
const PLAIN: Columns = { 'Created At': { cell: text('metadata.creationTimestamp'), type: 'date' } };

export function builtInTable(kind: string): ObjectTable {
  const table = tableOf(Object.entries(BUILT_IN[kind] ?? PLAIN).map(([name, column]) => [name, specOf(column)]));
  if (kind !== 'HorizontalPodAutoscaler') return table;
  // Convert the autoscaler to autoscaling/v2 first. Older clusters store autoscaling/v1, which has no list of metrics.
  return { ...table, cells: (object, nowMs) => table.cells(convertObject(object, 'autoscaling/v2').object, nowMs) };
}

/**
 * Returns the table for a version of a custom kind, by default the storage version. Without the CustomResourceDefinition, the table has
 * only names and ages.
 */
export function customTable(definition: JsonObject | undefined, version?: string): ObjectTable {
  const root = new Fields(definition);
  const declared = root
    .list('spec.versions')
    .find((one) => (version === undefined ? one.isTrue('storage') : one.text('name') === version));
  return tableOf([['Name', NAME], ...customColumns(declared ?? new Fields(undefined))]);
}

function tableOf(given: readonly [heading: string, column: ColumnSpec][]): ObjectTable {
  const all = given.some(([heading]) => heading === 'Name') ? given : [['Name', NAME as ColumnSpec] as const, ...given];
  return {
    columns: all.map(([name, { type = 'string', format = '', description = '', priority = 0 }]) => ({
      name,
      type,
      format,
      description,
      priority,
    })),
    cells: (object, nowMs) => {
      const fields = new Fields(object);
      return all.map(([, { cell }]) => cell(fields, nowMs));
    },
  };
}
