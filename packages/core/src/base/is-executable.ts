import { accessSync, constants, statSync } from 'node:fs';

/**
 * Returns whether this process may execute the file at a path. It is false for a directory, although a directory has the same permission
 * bit.
 */
export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
