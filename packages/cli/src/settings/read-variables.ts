import { readFileSync } from 'node:fs';
import { parseEnvironmentFile } from '@etcd-ops/core';

/** Reads the environment variables from a systemd EnvironmentFile. A missing file counts as empty. */
export function readVariables(path: string): Record<string, string> {
  try {
    return Object.fromEntries(parseEnvironmentFile(readFileSync(path, 'utf8')));
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return {};
    throw error;
  }
}
