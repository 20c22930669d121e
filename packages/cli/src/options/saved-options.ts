import type { UsedFlag } from './resolve-options.ts';

export interface SavedOptions {
  /** This is no flag. If the call uses a file of `init`, it has the keys of the options that come from there. */
  savedByInit?: readonly string[];
}

/** The origin of a flag begins with a dash, that of a variable with a capital, and that of a setting with its name. */
export function keysFromFile(used: ReadonlyMap<string, UsedFlag>): string[] {
  return [...used].filter(([, { origin }]) => /^[a-z]/.test(origin)).map(([key]) => key);
}
