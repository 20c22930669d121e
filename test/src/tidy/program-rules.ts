import { isTestFile, isTypeScript } from './repository-files.ts';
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

/**
 * A child of the product must survive a closed terminal if the command does (`packages/core/src/base/hang-up.ts`). `local-servers` cannot
 * import that rule, so its callers apply it.
 */
export const childrenSurviveHangUp: Rule = (files) =>
  files
    .filter(({ path }) => /^(?:packages|services)\/(?!local-servers\/).*\.ts$/.test(path) && !isTestFile(path))
    .flatMap(({ path, text }) =>
      // A signature such as `spawn(words: string[])` is not a call.
      starts(text, String.raw`(?!\w+: )[^;]*`)
        .filter((words) => !/^\.\.\.likeNohup\(|\bdetached: /.test(words))
        .map(() => `${path} starts a child that a closed terminal would kill; use spawnChild`),
    );

function startedPrograms(text: string): string[] {
  return starts(text, String.raw`['"\x60][\w./-]+`).map((quoted) => quoted.slice(1).replace(/^\/bin\//, ''));
}

/** Returns the beginning of the arguments of each call that starts a program, as far as the pattern matches. */
function starts(text: string, pattern: string): string[] {
  if (!/child_process|spawnGuarded/.test(text)) return [];
  const aliases = [...text.matchAll(/const (\w+) = promisify\(exec/g)].map(([, name]) => name!);
  const call = new RegExp(String.raw`(?<![\w.])(?:${[...STARTERS, ...aliases].join('|')})\)?\(\s*(${pattern})`, 'g');
  return [...text.matchAll(call)].map(([, words]) => words!);
}
