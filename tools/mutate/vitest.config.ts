import { defineConfig } from 'vitest/config';
import usual, { SETUP_FILES } from '../../vitest.config.ts';

const { projects, sequence: _, ...common } = usual.test!;
const { sequence: __, ...ofProject } = (projects![0] as typeof usual).test!;

export default defineConfig({
  test: {
    ...common,
    ...ofProject,
    env: { ...common.env, ...ofProject.env },
    // A planted fault that hangs is ended by tools/mutate/mutate.sh itself, and its worker waits for long between two faults.
    setupFiles: SETUP_FILES,
    include: ['turns/*.js'],
    maxWorkers: 1,
    // Each hit of a fault's place is counted for the one test that runs.
    maxConcurrency: 1,
    reporters: [{}],
    silent: true,
    // Node loads the modules itself, and its cache of compiled code shortens each start.
    experimental: { viteModuleRunner: false, nodeLoader: false },
  },
});
