import type { Environment } from './load-config.ts';

/** Returns the environment variables of the process. No other code reads them directly. */
export function processEnvironment(): Environment {
  return process.env;
}
