import { parseLabelSelector } from '../objects/label-selector.ts';
import { objectIn } from '../objects/object-facts.ts';
import type { JsonObject } from '../objects/stored-object.ts';
import { Fields } from '../tables/fields.ts';
import { fieldMatcher, parseFieldSelector } from './field-selector.ts';
import type { Omissions } from './omissions.ts';
import { StatusError } from './refusals.ts';
import type { ServedResource } from './served-resource.ts';
import type { StoredObjects } from './stored-objects.ts';

export interface Collection {
  resource: ServedResource;
  namespace: string | undefined;
  query: URLSearchParams;
}

/** Makes the `continue` token for the page after the object at `path`. The served backup never changes, so the token never expires. */
export function continueToken(path: string): string {
  return Buffer.from(path).toString('base64url');
}

/** Yields the objects that a list or a watch selects. Throws a StatusError for an invalid selector or token. */
export async function* selectEntries(
  objects: StoredObjects,
  { resource, namespace, query }: Collection,
  omissions: Omissions,
): AsyncGenerator<{ path: string; object: JsonObject }, void, undefined> {
  const requirements = parseFieldSelector(query.get('fieldSelector') ?? '');
  const matchesFields = fieldMatcher(requirements, resource.fields);
  const labelSelector = query.get('labelSelector')?.trim() ?? '';
  const matchesLabels = labelSelector === '' ? () => true : parseLabelSelector(labelSelector);
  if (matchesLabels === undefined) throw new StatusError('BadRequest', `unable to parse requirement: ${labelSelector}`);

  // If the selector requires a specific name or namespace, fewer etcd keys have to be read.
  const requiredValue = (field: string): string | undefined =>
    requirements.find((one) => one.field === field && one.isEqual)?.value;
  const onlyNamespace = resource.isNamespaced ? (namespace ?? requiredValue('metadata.namespace')) : undefined;
  const name = requiredValue('metadata.name');
  const folder = `${resource.path}/${onlyNamespace === undefined ? '' : `${onlyNamespace}/`}`;
  // The name follows the namespace in a path, so it cannot narrow a search across all namespaces.
  const spansNamespaces = resource.isNamespaced && onlyNamespace === undefined;
  const prefix = spansNamespaces ? folder : `${folder}${name ?? ''}`;
  const afterPath = Buffer.from(query.get('continue') ?? '', 'base64url').toString() || undefined;
  if (afterPath?.startsWith(prefix) === false) throw new StatusError('BadRequest', 'invalid continue token');

  for await (const entry of objects.list(prefix, afterPath)) {
    // The prefix also matches longer names, such as `web-2` for `web`.
    if (name !== undefined && !entry.path.endsWith(`/${name}`)) continue;
    if ('problem' in entry) {
      omissions.leaveOut(entry);
      continue;
    }
    const fields = new Fields(entry.object);
    if (matchesLabels(objectIn(fields.value('metadata.labels'))) && matchesFields(fields)) yield entry;
  }
}
