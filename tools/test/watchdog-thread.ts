// The thread of test-watchdog.ts.
import { writeSync } from 'node:fs';
import { parentPort } from 'node:worker_threads';
import { recordHang } from './test-totals.ts';

export interface Heartbeat {
  /** The file or the test that runs. */
  readonly name: string;
  /** The process is killed unless the next heartbeat comes within this time. */
  readonly timeoutMs: number;
}

let timer: NodeJS.Timeout | undefined;

parentPort!.on('message', (heartbeat: Heartbeat) => {
  clearTimeout(timer);
  timer = setTimeout(killWorker, heartbeat.timeoutMs, heartbeat);
});

function killWorker({ name, timeoutMs }: Heartbeat): void {
  const line = `${name}: it hung for ${timeoutMs / 1000} s, and was ended`;
  const directory = process.env['ETCD_OPS_TEST_REPORT_DIR'];
  try {
    if (directory !== undefined) recordHang(directory, line);
    // The console of a thread writes through the main thread, which is blocked.
    writeSync(2, `\nFAILED ${line}\n`);
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}
