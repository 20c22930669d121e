import { exposedGc } from './exposed-gc.ts';

/**
 * Exits the process immediately, like `process.exit`, but avoids its deadlock. `process.exit` waits for V8's compiler threads. A compiler
 * thread that finds the heap at its limit waits for the main thread to collect garbage, which never happens. So this function runs a
 * garbage collection after all other `exit` listeners, which unblocks such a thread and raises the limit for the others. Source:
 * github.com/nodejs/node/issues/54918, seen with Node 24.21.
 */
export function exitProcess(exitCode: number): never {
  process.once('exit', () => exposedGc()());
  process.exit(exitCode);
}
