import type { Converted } from '../objects/convert-object.ts';
import type { JsonObject } from '../objects/stored-object.ts';
import type { ObjectTable } from '../tables/object-table.ts';
import type { SelectableFields } from './field-selector.ts';
import type { Defaults } from './read-defaults.ts';

/** One API version of a Kubernetes kind, as served by the read-only API server for backups. */
export interface ServedResource {
  /** `''` is the core group. */
  group: string;
  version: string;
  apiVersion: string;
  kind: string;
  listKind: string;
  plural: string;
  singular: string;
  shortNames: readonly string[];
  categories: readonly string[];
  isNamespaced: boolean;
  /** Whether this version is listed in API discovery. */
  isAnnounced: boolean;
  /** The path of the objects under the registry prefix, such as `services/specs`. */
  path: string;
  /** The fields that a field selector may use in addition to the name and the namespace. Their values are read from the stored object. */
  fields: SelectableFields;
  /** The schema's defaults for each version in which an object may be stored. Only custom kinds have them. */
  defaults?: ReadonlyMap<string, Defaults | undefined>;
  table: () => ObjectTable;
  convert: (stored: JsonObject) => Converted;
}
