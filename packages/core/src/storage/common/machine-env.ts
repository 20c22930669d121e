import type { Environment } from './proxy-environment.ts';

/**
 * Returns the environment variables of this process that are not empty. Helm charts and systemd units write empty values for unset
 * settings.
 */
export function setVariables(): Environment {
  return Object.fromEntries(Object.entries(process.env).filter(([, value]) => value?.trim() !== ''));
}
