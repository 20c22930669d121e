import { utimes } from 'node:fs/promises';

/**
 * Updates the modification time of a file every `periodMs`, as a heartbeat for other processes. It stops when the returned object is
 * disposed. A missing file is not an error.
 */
export function keepTouched(path: string, periodMs: number): Disposable {
  const timer = setInterval(() => {
    const now = new Date();
    utimes(path, now, now).catch(() => undefined);
  }, periodMs).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
