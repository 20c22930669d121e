import { accessSync, constants, statSync } from 'node:fs';

/** Returns whether this process may run the file at a path. A directory has the same permission bit, but is no program. */
export function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
