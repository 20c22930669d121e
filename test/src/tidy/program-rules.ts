import { isTypeScript } from './repository-files.ts';
import type { Rule } from './structure-rules.ts';

/** POSIX fixes the first three. The product itself starts the others, for its scripts and its locks. */
const ALLOWED = new Set(['sh', 'chmod', 'sleep', 'bash', 'flock', 'perl']);

const SLOW_TEST = /\.(?:slow|integration|e2e|chaos)\.test\.ts$/;
const TEST_OR_SUPPORT = /\.test\.ts$|\/testing\/|^test\/(?:kit|src\/fixture)\//;
const STARTERS = ['exec', 'execSync', 'execFile', 'execFileSync', 'spawn', 'spawnSync', 'spawnGuarded'];

/**
 * Each system has another version of a program such as openssl or tar, or none. This rule sees the names that stand in a call. Others are
 * left to tools/test/as-newcomer.sh.
 */
export const quickTestsStartKnownPrograms: Rule = (files) =>
  files
    .filter(({ path }) => isTypeScript(path) && TEST_OR_SUPPORT.test(path) && !SLOW_TEST.test(path))
    .flatMap(({ path, text }) =>
      startedPrograms(text)
        .filter((program) => !ALLOWED.has(program))
        .map((program) => `${path} starts the system's ${program}; use a library, or make it a slow test`),
    );

function startedPrograms(text: string): string[] {
  if (!/child_process|spawnGuarded/.test(text)) return [];
  const aliases = [...text.matchAll(/const (\w+) = promisify\(exec/g)].map(([, name]) => name!);
  const call = new RegExp(
    String.raw`(?<![\w.])(?:${[...STARTERS, ...aliases].join('|')})\)?\(\s*['"\x60]([\w./-]+)`,
    'g',
  );
  return [...text.matchAll(call)].map(([, path]) => path!.replace(/^\/bin\//, ''));
}
