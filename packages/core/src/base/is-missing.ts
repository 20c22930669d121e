import { statSync } from 'node:fs';

/**
 * Returns whether it is certain that nothing exists at a path. Unlike `existsSync`, it does not take a file in an inaccessible directory
 * for a missing one, so the caller goes on to read the file and reports the real cause.
 */
export function isMissing(path: string): boolean {
  try {
    statSync(path);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'EACCES';
  }
}
