import { availableParallelism, totalmem } from 'node:os';
import { defineConfig } from 'vitest/config';
import { DrillsFirst } from './tools/test/test-order.ts';
import { ProgressReporter } from './tools/test/test-progress.ts';
import { TEST_KINDS } from './tools/test/test-tiers.ts';
import { TotalsReporter } from './tools/test/totals-reporter.ts';

const tests = (suffix: string): string[] => [
  `{packages,services,test}/*/src/**/*${suffix}`,
  `{test,bench}/src/**/*${suffix}`,
  `tools/**/*${suffix}`,
];

/** A file with its servers takes up to about this much memory. */
const WORKER_BYTES = 1024 * 1024 * 1024;
/** Beyond this, the longest file decides the time. */
const WORKERS_MAX = 16;

/** Returns the number of files at once. Both counts respect the limits of a container. */
function workers(perCore: number): number {
  const memory = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.max(1, Math.floor(Math.min(availableParallelism() * perCore, memory / WORKER_BYTES, WORKERS_MAX)));
}

/**
 * Files at once for each core, by group. The quick tier waits for its servers a third of the time. Integration tests
 * wait for elections, timeouts and restarts most of their time, commands and pages half of it, storms a third.
 */
const WORKERS_PER_CORE = [1.5, 2.5, 2, 1.5];
/** It only limits how long a hung test delays the report. No test relies on it. */
const TIMEOUT_MS = 360_000;

/**
 * Each full collection marks all modules that a worker has loaded, and by default the tests' buffers cause several a second. The second flag is
 * experimental, so only the V8 of the project's own Node gets it.
 */
const FEWER_COLLECTIONS = [
  '--initial-old-space-size=256',
  ...(process.versions.v8.startsWith('13.') ? ['--external-memory-accounted-in-global-limit'] : []),
];

const reportDirectory = process.env['ETCD_OPS_TEST_REPORT_DIR'];
const quickTmpdir = process.env['ETCD_OPS_TEST_QUICK_TMPDIR'];

export default defineConfig({
  test: {
    pool: 'forks',
    // grpc-js gives TLS an IP address as the server's name. The command hides that warning, too (`start.ts`).
    execArgv: ['--disable-warning=DEP0123', ...FEWER_COLLECTIONS],
    // Node loads the modules itself, as in the product. Vite's runner would reach each import through a getter.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    globalSetup: ['test/src/fixture/shared-directory.ts'],
    env: {
      // Daemons cannot register there, so a command of one test does not find the cluster of another.
      XDG_STATE_HOME: '/dev/null',
      // A test that forgets its credentials must not ask the metadata address of a cloud.
      AZURE_TOKEN_CREDENTIALS: 'EnvironmentCredential',
      METADATA_SERVER_DETECTION: 'none',
      // Servers in Go live for seconds here. Collecting less often saves the API server a third of its start.
      GOGC: '300',
    },
    // With --coverage, the commands and services that tests start count, too. A process that is killed reports nothing.
    coverage: {
      include: ['{packages,services}/*/src/**/*.ts'],
      exclude: ['**/*.test.ts', '**/testing/**', 'packages/console/src/pages/**'],
      autoAttachSubprocess: true,
      reportOnFailure: true,
      reporter: ['text-summary', 'lcovonly', 'html'],
    },
    sequence: { sequencer: DrillsFirst },
    allowOnly: false,
    passWithNoTests: false,
    teardownTimeout: 30_000,
    reporters:
      reportDirectory === undefined ? ['default'] : [new ProgressReporter(), new TotalsReporter(reportDirectory)],
    projects: TEST_KINDS.map(({ name, suffix, tier, group }) => ({
      extends: true as const,
      test: {
        name,
        include: tests(suffix),
        exclude: [
          '**/node_modules/**',
          ...TEST_KINDS.filter((other) => other.name !== name && other.suffix.endsWith(suffix)).map(
            (other) => `**/*${other.suffix}`,
          ),
        ],
        // Loading the modules anew takes two seconds of a processor for each file, so no test replaces one (`vi.mock`).
        isolate: false,
        setupFiles: ['tools/test/test-setup.ts', 'test/kit/src/seed-properties.ts'],
        env: tier === 'quick' && quickTmpdir !== undefined ? { TMPDIR: quickTmpdir } : {},
        testTimeout: TIMEOUT_MS,
        expect: { poll: { timeout: 60_000 } },
        hookTimeout: TIMEOUT_MS,
        maxWorkers: workers(WORKERS_PER_CORE[group]!),
        sequence: { groupOrder: group },
      },
    })),
  },
});
