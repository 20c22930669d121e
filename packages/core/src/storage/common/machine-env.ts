import type { Environment } from './proxy-environment.ts';

/** Returns the variables of this process without the empty ones, which charts and units write for settings that are not given. */
export function setVariables(): Environment {
  return Object.fromEntries(Object.entries(process.env).filter(([, value]) => value?.trim() !== ''));
}
