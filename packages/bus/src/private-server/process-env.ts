/**
 * Returns the environment variables of this process. They are read only here, so that callers can pass different values to all other code.
 */
export function processEnv(): NodeJS.ProcessEnv {
  return process.env;
}
