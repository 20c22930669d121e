import { formatJson } from '../objects/json-text.ts';
import { objectIn, textIn } from '../objects/object-facts.ts';
import type { JsonObject } from '../objects/stored-object.ts';
import type { Omissions } from './omissions.ts';
import { fillDefaults } from './read-defaults.ts';
import { StatusError } from './refusals.ts';
import type { ServedResource } from './served-resource.ts';

const META_API_VERSION = 'meta.k8s.io/v1';

/**
 * Renders objects as JSON in the form that a client accepts. Each item is converted to text immediately, because the text takes less memory
 * than the decoded object.
 */
export interface ObjectForm {
  /** Renders one object as a list item or a table row. */
  item: (entry: { path: string; object: JsonObject }) => string;
  /** Wraps a rendered item as the response to a GET, or as the object of a watch event. */
  one: (item: string, resourceVersion: string) => string;
  list: (items: readonly string[], metadata: object) => string;
}

export interface FormRequest {
  accept: string;
  /** What a table row contains besides its cells: `Object`, `None`, or by default the object's metadata. */
  includeObject: string | null;
  nowMs: number | undefined;
  /** Collects warnings about objects that cannot be converted exactly to the requested version. */
  omissions: Omissions;
}

/** Chooses between whole objects, their metadata and a table. Throws a StatusError if the client accepts no JSON. */
export function chooseForm(resource: ServedResource, request: FormRequest): ObjectForm {
  const { accept, includeObject, nowMs, omissions } = request;
  const withDefaults = (object: JsonObject): JsonObject => {
    fillDefaults(object, resource.defaults?.get(textIn(object['apiVersion'])));
    return object;
  };
  const convert = ({ path, object }: Parameters<ObjectForm['item']>[0]): JsonObject => {
    const stored = textIn(object['apiVersion']);
    const converted = resource.convert(withDefaults(object));
    if (!converted.isExact) omissions.noteUnconverted(path, { stored, wanted: resource.apiVersion });
    return converted.object;
  };
  const form = acceptedForm(accept);
  const wantsWholeObjects = form === '';
  if (wantsWholeObjects) {
    const list = listRenderer({ kind: resource.listKind, apiVersion: resource.apiVersion }, 'items');
    return { item: (entry) => formatJson(convert(entry)), one: (item) => item, list };
  }
  if (form !== 'Table') {
    const list = listRenderer({ kind: 'PartialObjectMetadataList', apiVersion: META_API_VERSION }, 'items');
    return { item: ({ object }) => formatJson(metadataOnly(objectIn(object['metadata']))), one: (item) => item, list };
  }
  const table = resource.table();
  const list = listRenderer({ kind: 'Table', apiVersion: META_API_VERSION, columnDefinitions: table.columns }, 'rows');
  return {
    item: (entry) => {
      const cells = table.cells(withDefaults(entry.object), nowMs);
      if (includeObject === 'Object') return formatJson({ cells, object: convert(entry) });
      // managedFields is dropped, because no table shows it and it makes up half of a row's size.
      const { managedFields: _, ...metadata } = objectIn(entry.object['metadata']);
      return formatJson({ cells, object: includeObject === 'None' ? null : metadataOnly(metadata) });
    },
    one: (item, resourceVersion) => list([item], { resourceVersion }),
    list,
  };
}

/** Returns the `as` parameter of the first JSON media type in an Accept header, or `''` if the client wants whole objects. */
function acceptedForm(accept: string): string {
  for (const range of (accept || '*/*').split(',')) {
    const [type = '', ...parameters] = range.split(';').map((part) => part.trim());
    if (!['application/json', 'application/*', '*/*'].includes(type)) continue;
    const form = parameters.find((parameter) => parameter.startsWith('as='))?.slice('as='.length);
    if (form === undefined) return '';
    if (parameters.includes('v=v1') && /^(?:Table|PartialObjectMetadata(?:List)?)$/.test(form)) return form;
  }
  throw new StatusError('NotAcceptable', 'only the following media types are accepted: application/json');
}

function metadataOnly(metadata: JsonObject): JsonObject {
  return { kind: 'PartialObjectMetadata', apiVersion: META_API_VERSION, metadata };
}

/** The items are already JSON text, so they are spliced in where the closing brace of `head` was. */
function listRenderer(head: object, field: string): ObjectForm['list'] {
  return (items, metadata) => `${JSON.stringify({ ...head, metadata }).slice(0, -1)},"${field}":[${items.join(',')}]}`;
}
