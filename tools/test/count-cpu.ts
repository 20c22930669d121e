// Runs before each test file. Measures the CPU time of the file and of each test, including the programs that they start.
import { existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeEach } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    cpuMs?: number;
  }
}

const STAT = '/proc/self/stat';
const MS_PER_TICK = 10;

/** Returns the sum of utime, stime, cutime and cstime (fields 14 to 17 of proc_pid_stat(5)). A child process is included after it exits. */
function readCpuMs(): number {
  const fromThird = readFileSync(STAT, 'latin1').split(') ').at(-1)!.split(' ');
  return fromThird.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks) * MS_PER_TICK, 0);
}

if (existsSync(STAT)) {
  const beforeFile = readCpuMs();
  beforeEach(({ task }) => {
    const beforeTest = readCpuMs();
    return () => void (task.meta.cpuMs = readCpuMs() - beforeTest);
  });
  // oxlint-disable-next-line no-empty-pattern -- vitest reads the names of fixtures from this pattern
  afterAll(({}, { file }) => void (file.meta.cpuMs = readCpuMs() - beforeFile));
}
