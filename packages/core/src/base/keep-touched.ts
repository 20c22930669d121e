import { utimes } from 'node:fs/promises';

/** Touches a file at this interval until the result is disposed, as a heartbeat for other processes. A missing file is not an error. */
export function keepTouched(path: string, periodMs: number): Disposable {
  const timer = setInterval(() => {
    const now = new Date();
    utimes(path, now, now).catch(() => undefined);
  }, periodMs).unref();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
