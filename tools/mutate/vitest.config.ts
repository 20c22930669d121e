import { defineConfig } from 'vitest/config';
import usual, { SETUP_FILES } from '../../vitest.config.ts';

const { projects, sequence: _, ...common } = usual.test!;
const { sequence: __, ...ofProject } = (projects![0] as typeof usual).test!;

export default defineConfig({
  test: {
    ...common,
    ...ofProject,
    env: { ...common.env, ...ofProject.env },
    // No watchdog is needed: tools/mutate/mutate.sh itself kills a test that hangs, and a worker can be idle for a long time between
    // faults.
    setupFiles: SETUP_FILES,
    include: ['turns/*.js'],
    maxWorkers: 1,
    // Run one test at a time, so that each execution of mutated code is attributed to the right test.
    maxConcurrency: 1,
    reporters: [{}],
    silent: true,
    // Node loads the modules itself, and its cache of compiled code shortens each start.
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
});
