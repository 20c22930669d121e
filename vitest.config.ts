import { availableParallelism, totalmem } from 'node:os';
import { defineConfig } from 'vitest/config';
import { TotalsReporter } from './scripts/totals-reporter.ts';

interface World {
  readonly name: string;
  readonly include: string[];
  readonly exclude?: string[];
  readonly timeoutMs: number;
  readonly workersMax: number;
}

const tests = (suffix: string): string[] => [
  `{packages,services,tools}/*/src/**/*${suffix}`,
  `{test,bench}/src/**/*${suffix}`,
  `scripts/**/*${suffix}`,
];

/** A file with its servers takes up to about this much memory. */
const WORKER_BYTES = 768 * 1024 * 1024;
/** Beyond this, the longest file decides the time. */
const WORKERS_MAX = 16;

/** Returns the number of files at once. Both counts respect the limits of a container. */
function workers(perCore: number): number {
  const memory = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return Math.max(1, Math.floor(Math.min(availableParallelism() * perCore, memory / WORKER_BYTES, WORKERS_MAX)));
}

/**
 * The suffix of a file picks its world. Worlds run one after another, each with as many files at once as keep the cores busy:
 * integration tests wait for elections, timeouts and restarts most of their time, commands and pages a third of it, storms hardly ever.
 */
const worlds: readonly World[] = [
  {
    name: 'unit',
    include: tests('.test.ts'),
    exclude: ['**/*.{integration,e2e,chaos}.test.ts'],
    timeoutMs: 120_000,
    workersMax: workers(1),
  },
  { name: 'integration', include: tests('.integration.test.ts'), timeoutMs: 240_000, workersMax: workers(2.5) },
  { name: 'e2e', include: tests('.e2e.test.ts'), timeoutMs: 360_000, workersMax: workers(1.5) },
  { name: 'chaos', include: tests('.chaos.test.ts'), timeoutMs: 240_000, workersMax: workers(1) },
];

const reportDirectory = process.env['ETCD_OPS_TEST_REPORT_DIR'];

export default defineConfig({
  test: {
    pool: 'forks',
    env: {
      // Daemons cannot register there, so a command of one test does not find the cluster of another.
      XDG_STATE_HOME: '/dev/null',
      // A test that forgets its credentials must not ask the metadata address of a cloud.
      AZURE_TOKEN_CREDENTIALS: 'EnvironmentCredential',
      METADATA_SERVER_DETECTION: 'none',
    },
    allowOnly: false,
    passWithNoTests: false,
    teardownTimeout: 30_000,
    reporters: reportDirectory === undefined ? ['default'] : ['default', new TotalsReporter(reportDirectory)],
    projects: worlds.map(({ name, include, exclude = [], timeoutMs, workersMax }, index) => ({
      extends: true as const,
      test: {
        name,
        include,
        exclude: ['**/node_modules/**', ...exclude],
        // Loading the modules anew takes two seconds of a processor for each file, so no test replaces one (`vi.mock`).
        isolate: false,
        setupFiles: ['scripts/test-setup.ts', 'packages/test-kit/src/seed-properties.ts'],
        testTimeout: timeoutMs,
        hookTimeout: timeoutMs,
        maxWorkers: workersMax,
        sequence: { groupOrder: index },
      },
    })),
  },
});
