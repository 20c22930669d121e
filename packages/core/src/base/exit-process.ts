import { exposedGc } from './exposed-gc.ts';

/**
 * Ends the process at once, as `process.exit` does, but without its deadlock. That call waits for V8's compiler threads. One of them that
 * finds the heap at its limit waits for a collection by the main thread, which never comes. A collection after all other listeners of
 * `exit` serves such a thread, and raises the limit for the others. Source: github.com/nodejs/node/issues/54918, seen with Node 24.21.
 */
export function exitProcess(exitCode: number): never {
  process.once('exit', () => exposedGc()());
  process.exit(exitCode);
}
