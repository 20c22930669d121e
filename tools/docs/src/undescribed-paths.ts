import { JSON_FIELDS } from './json-fields.ts';

/**
 * Returns the path of every value in a document, in the notation of the tables; `parents` are paths whose keys are data, not field names.
 */
export function jsonPaths(document: unknown, parents: ReadonlySet<string>, path = ''): string[] {
  if (Array.isArray(document)) {
    return [...new Set(document.flatMap((item: unknown) => jsonPaths(item, parents, `${path}[]`)))];
  }
  if (typeof document !== 'object' || document === null) return [path];
  return [
    ...new Set(
      Object.entries(document).flatMap(([key, value]) => {
        const name = parents.has(path) ? '*' : key;
        return jsonPaths(value, parents, path === '' ? name : `${path}.${name}`);
      }),
    ),
  ];
}

/** Returns paths that a command prints but no table describes. */
export function undescribedPaths(command: string, document: unknown): string[] {
  const described = new Set((JSON_FIELDS[command] ?? []).flatMap(({ fields }) => Object.keys(fields)));
  const parents = new Set(
    [...described].flatMap((path) => [...path.matchAll(/\.\*/g)].map((match) => path.slice(0, match.index))),
  );
  // Anything may follow `summary.*`.
  const open = [...described].filter((path) => path.endsWith('.*')).map((path) => path.slice(0, -1));
  return jsonPaths(document, parents).filter(
    (path) => !described.has(path) && !open.some((start) => path.startsWith(start)),
  );
}
