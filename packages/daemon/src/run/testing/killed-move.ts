// Moves the state directory `argv[2]` to `argv[3]`, and kills itself before the change to the file system with the number `argv[4]`.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { finishMove, moveState } from '../move-state.ts';

const [source, target, step] = process.argv.slice(2) as [string, string, string];
let stepsLeft = Number(step);
for (const name of ['link', 'copyFile', 'rename', 'rm', 'rmdir'] as const) {
  const original = fs.promises[name] as (...args: unknown[]) => Promise<void>;
  fs.promises[name] = (...args: unknown[]) => {
    // The locks have tests of their own.
    if (!String(args[0]).includes('daemon.lock') && stepsLeft-- === 0) process.kill(process.pid, 'SIGKILL');
    return original(...args);
  };
}
syncBuiltinESMExports();
await moveState(source, target);
await finishMove(source, target);
