/**
 * Runs the client of `put-load.ts` in a separate process, with the same messages. Its argument is the options as JSON. As a thread, the
 * client would stall for several puts whenever its process starts a command.
 */
import { Worker } from 'node:worker_threads';

const load = new Worker(new URL('put-load.ts', import.meta.url), { workerData: JSON.parse(process.argv[2]!) });
load.on('message', (latencies) => process.send!(latencies));
process.on('message', (message) => load.postMessage(message, []));
process.on('disconnect', () => process.exit());
