export type Path = readonly PropertyKey[];

/** Returns the value with `map` applied to each string in it. `path` is the position of `value`, and is empty for the root. */
export function mapTexts(value: unknown, path: Path, map: (text: string, path: Path) => unknown): unknown {
  if (typeof value === 'string') return map(value, path);
  if (Array.isArray(value)) return value.map((one, index) => mapTexts(one, [...path, index], map));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, mapTexts(one, [...path, key], map)]));
}

/** Returns the value at a path, or undefined if the path does not exist. */
export function valueAt(value: unknown, path: Path): unknown {
  return path.reduce<unknown>(
    (inner, key) =>
      typeof inner === 'object' && inner !== null && Object.hasOwn(inner, key)
        ? (inner as Record<PropertyKey, unknown>)[key]
        : undefined,
    value,
  );
}

/** Returns a copy of `value` in which the value at an existing path is replaced. */
export function withValueAt(value: unknown, [key, ...rest]: Path, replacement: unknown): unknown {
  if (key === undefined) return replacement;
  if (Array.isArray(value)) {
    return value.map((one, index) => (index === key ? withValueAt(one, rest, replacement) : one));
  }
  const fields = value as Record<PropertyKey, unknown>;
  return { ...fields, [key]: withValueAt(fields[key], rest, replacement) };
}
