import { readFileSync } from 'node:fs';

/** Settings of a storm from the environment, and the environment of a service under test. */

/** `$ETCD_OPS_TEST_SEED` repeats a storm; without it, `usual`, or a new seed each time. */
export function chaosSeed(usual = Date.now() % 1_000_000_000): number {
  const given = process.env['ETCD_OPS_TEST_SEED'];
  if (given === undefined || given === '') return usual;
  const seed = Number(given);
  if (!Number.isSafeInteger(seed) || seed < 0) throw new Error('ETCD_OPS_TEST_SEED is no whole number');
  return seed;
}

/** Returns the environment for a child process, without the environment variables of the tests or of other etcds. */
export function plainEnvironment(): NodeJS.ProcessEnv {
  const isForeign = (name: string) => name.startsWith('ETCD') || name.startsWith('VITEST') || name === 'NODE_OPTIONS';
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !isForeign(name)));
}

/** The environment variable that marks every process of a test world, regardless of what started the process. */
export const WORLD_VARIABLE = 'ETCD_OPS_TEST_WORLD';
/** The environment variable that names the control file of `fault-hook.ts`. */
export const FAULTS_VARIABLE = 'ETCD_OPS_TEST_FAULTS';

export function environmentOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8');
  } catch {
    return '';
  }
}

/** `$ETCD_OPS_TEST_LONG`: outages of realistic length. */
export function isLongForm(): boolean {
  return (process.env['ETCD_OPS_TEST_LONG'] ?? '') !== '';
}
