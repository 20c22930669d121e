/**
 * Returns the environment variables of this process. Only this function reads `process.env`. Other code takes the variables as a parameter,
 * so that callers can pass different values.
 */
export function processEnv(): NodeJS.ProcessEnv {
  return process.env;
}
