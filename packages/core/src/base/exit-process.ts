import { exposedGc } from './exposed-gc.ts';

/**
 * Exits the process immediately, like `process.exit`, but avoids a deadlock in Node. `process.exit` waits for V8's compiler threads. If the
 * heap is at its limit, a compiler thread in turn waits for the main thread to collect garbage. So this function runs a garbage collection
 * after all other `exit` listeners. That unblocks the waiting thread, and raises the heap limit for the other compiler threads. Source:
 * github.com/nodejs/node/issues/54918, seen with Node 24.21.
 */
export function exitProcess(exitCode: number): never {
  process.once('exit', () => exposedGc()());
  process.exit(exitCode);
}
