import { isTypeScript } from './repository-files.ts';
import type { Rule } from './structure-rules.ts';

/** The programs that quick tests may start. POSIX specifies the first three, and etcd-ops itself uses the others for scripts and locks. */
const ALLOWED = new Set(['sh', 'chmod', 'sleep', 'bash', 'flock', 'perl']);

const SLOW_TEST = /\.(?:slow|integration|e2e|chaos)\.test\.ts$/;
const TEST_OR_SUPPORT = /\.test\.ts$|\/testing\/|^test\/(?:kit|src\/fixture)\//;
const STARTERS = ['exec', 'execSync', 'execFile', 'execFileSync', 'spawn', 'spawnSync', 'spawnGuarded'];

/**
 * Quick tests may start only the allowed programs, because programs such as openssl or tar differ between systems or are missing. This rule
 * sees only names that are written directly in a call. tools/test/as-newcomer.sh catches the others.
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
