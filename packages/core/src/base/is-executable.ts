import { accessSync, constants, statSync } from 'node:fs';

/** Returns whether this process may execute the file at a path. Returns false for a directory, even if its execute permission is set. */
export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
