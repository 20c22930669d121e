import type { Document } from 'yaml';

/** Explains why a valid YAML document cannot be converted to data; for users. */
export class NoPlainValue extends Error {
  readonly remedy = 'Write the value out where it is needed, instead of *alias and &anchor.';
}

/**
 * Converts the document to data, with its aliases resolved.
 * @throws NoPlainValue for aliases that are undefined, circular, or would exceed the size limit.
 */
export function plainValue(document: Document.Parsed): unknown {
  let value: unknown;
  try {
    value = document.toJS();
  } catch (error) {
    if (!(error instanceof ReferenceError)) throw error;
    const unresolved = /^Unresolved alias.*: (\S+)$/.exec(error.message)?.[1];
    if (unresolved !== undefined) throw new NoPlainValue(`*${unresolved} has no anchor before it`);
    throw new NoPlainValue('its aliases multiply each other to an enormous size');
  }
  if (isCircular(value, new Set())) throw new NoPlainValue('an alias refers to the value that contains it');
  return value;
}

function isCircular(value: unknown, around: Set<unknown>): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (around.has(value)) return true;
  around.add(value);
  const found = Object.values(value).some((inner) => isCircular(inner, around));
  around.delete(value);
  return found;
}
