import { isUndecodable, parseEnvironmentFile, undecodableValue } from '@etcd-ops/core';
import { readLines } from './read-lines.ts';

/**
 * Reads the environment variables from a systemd EnvironmentFile. A missing file counts as empty.
 * @throws EtcdOpsError CONFIG_INVALID naming a variable whose value is undecodable.
 */
export function readVariables(path: string): Record<string, string> {
  const variables = parseEnvironmentFile(readOrEmpty(path));
  const [name] = variables.find(([, value]) => isUndecodable(value)) ?? [];
  if (name === undefined) return Object.fromEntries(variables);
  throw undecodableValue(path, name, 'CONFIG_INVALID');
}

function readOrEmpty(path: string): string {
  try {
    return readLines(path);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return '';
    throw error;
  }
}
