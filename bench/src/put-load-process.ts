/**
 * The client of `put-load.ts` in a process of its own, with the same messages; its argument is the options as JSON. A thread would stand
 * still for some puts whenever its process starts a command.
 */
import { Worker } from 'node:worker_threads';

const load = new Worker(new URL('put-load.ts', import.meta.url), { workerData: JSON.parse(process.argv[2]!) });
load.on('message', (latencies) => process.send!(latencies));
process.on('message', (message) => load.postMessage(message, []));
process.on('disconnect', () => process.exit());
