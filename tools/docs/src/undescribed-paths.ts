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

/** Returns paths that a command prints but no schema describes, or describes with another type. */
export function undescribedPaths(command: string, document: unknown): string[] {
  const described = new Set((JSON_FIELDS[command] ?? []).flatMap(({ fields }) => Object.keys(fields)));
  const parents = new Set(
    [...described].flatMap((path) => [...path.matchAll(/\.\*/g)].map((match) => path.slice(0, match.index))),
  );
  // Anything may follow `summary.*`.
  const open = [...described].filter((path) => path.endsWith('.*')).map((path) => path.slice(0, -1));
  const unknown = jsonPaths(document, parents).filter(
    (path) => !described.has(path) && !open.some((start) => path.startsWith(start)),
  );
  return [...unknown, ...mistypedPaths(command, document)];
}

/** Returns the paths whose values have the wrong type. If several of a command's schemas have a path, all of them must reject the value. */
function mistypedPaths(command: string, document: unknown): string[] {
  const documents = (JSON_FIELDS[command] ?? []).map(({ fields, schema }) => {
    const issues = schema?.safeParse(document, { reportInput: true }).error?.issues ?? [];
    const wrong = issues
      .filter(({ code, input }) => code === 'invalid_type' && input !== undefined)
      .map(({ path }) =>
        path
          .map((part) => (typeof part === 'number' ? '[]' : `.${String(part)}`))
          .join('')
          .slice(1),
      );
    return { paths: Object.keys(fields), wrong: new Set(wrong) };
  });
  const has = (paths: string[], path: string): boolean =>
    paths.some((one) => one === path || one.startsWith(`${path}.`) || one.startsWith(`${path}[`));
  return [...new Set(documents.flatMap(({ wrong }) => [...wrong]))]
    .filter((path) => documents.every(({ paths, wrong }) => wrong.has(path) || !has(paths, path)))
    .map((path) => `${path} has another type`);
}
