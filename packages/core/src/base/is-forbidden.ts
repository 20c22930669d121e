import { closeSync, constants, openSync } from 'node:fs';

/** Returns whether permissions keep this user from reading a path. A path that does not exist is not forbidden. */
export function isForbidden(path: string): boolean {
  try {
    closeSync(openSync(path, constants.O_RDONLY | constants.O_NONBLOCK));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES';
  }
}
