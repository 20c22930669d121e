import { availableParallelism, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';
import { GUARD_NODE_FLAGS, ISOLATION_VARIABLES, removeUserSettings } from './test/kit/src/isolation.ts';
import { NIGHTLY_FILES, REAL_NODE_FILES, testPath } from './tools/test/nightly-files.ts';
import { DrillsFirst } from './tools/test/test-order.ts';
import { ProgressReporter } from './tools/test/test-progress.ts';
import { TEST_KINDS } from './tools/test/test-tiers.ts';
import { TimesReporter } from './tools/test/times-reporter.ts';
import { TotalsReporter } from './tools/test/totals-reporter.ts';

const tests = (suffix: string): string[] => [
  `{packages,services,test}/*/src/**/*${suffix}`,
  `{test,bench}/src/**/*${suffix}`,
  `tools/**/*${suffix}`,
];

const nightlyFiles = Object.keys(NIGHTLY_FILES).map(testPath);
const realNodeFiles = REAL_NODE_FILES.map(testPath);
const projects = [
  ...TEST_KINDS.map(({ name, suffix, isLight }) => {
    const narrower = TEST_KINDS.filter((other) => other.name !== name && other.suffix.endsWith(suffix));
    return {
      name,
      tier: isLight === true ? ('quick' as const) : ('slow' as const),
      include: tests(suffix),
      exclude: [...narrower.map((other) => `**/*${other.suffix}`), ...nightlyFiles],
    };
  }),
  { name: 'nightly', tier: 'slow' as const, include: nightlyFiles, exclude: realNodeFiles },
  { name: 'real-node', tier: 'slow' as const, include: realNodeFiles, exclude: [] },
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
 * The quick tier waits for its servers a third of the time, and the slow one for elections, timeouts and restarts more than half of it. A
 * timeout only limits how long a hung test delays the report. No test relies on it.
 */
const TIERS = {
  quick: { order: 0, workersPerCore: 1.5, timeoutMs: 120_000 },
  slow: { order: 1, workersPerCore: 2.5, timeoutMs: 360_000 },
};

export const SETUP_FILES = [
  'tools/test/test-setup.ts',
  'test/kit/src/seed-properties.ts',
  'test/kit/src/stretch-timeouts.ts',
];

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

// The workers inherit the variables of this process.
removeUserSettings(process.env);

export default defineConfig({
  test: {
    pool: 'forks',
    execArgv: [...GUARD_NODE_FLAGS, ...FEWER_COLLECTIONS],
    // Node loads the modules itself, as in the product. Vite's runner would reach each import through a getter.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    globalSetup: ['test/src/fixture/shared-directory.ts'],
    env: {
      ...ISOLATION_VARIABLES,
      XDG_CONFIG_HOME: join(tmpdir(), 'etcd-ops-test-config'),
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
      reportDirectory === undefined
        ? ['default']
        : [new ProgressReporter(), new TotalsReporter(reportDirectory), new TimesReporter('.tools/test-times.tsv')],
    projects: projects.map(({ name, tier, include, exclude }) => ({
      extends: true as const,
      test: {
        name,
        include,
        exclude: ['**/node_modules/**', ...exclude],
        // Loading the modules anew takes two seconds of a processor for each file, so no test replaces one (`vi.mock`).
        isolate: false,
        setupFiles: ['tools/test/test-watchdog.ts', 'tools/test/count-cpu.ts', ...SETUP_FILES],
        provide: { hangTimeoutMs: TIERS[tier].timeoutMs },
        env: tier === 'quick' && quickTmpdir !== undefined ? { TMPDIR: quickTmpdir } : {},
        testTimeout: TIERS[tier].timeoutMs,
        expect: { poll: { timeout: 60_000 } },
        hookTimeout: TIERS[tier].timeoutMs,
        maxWorkers: workers(TIERS[tier].workersPerCore),
        sequence: { groupOrder: TIERS[tier].order },
      },
    })),
  },
});
