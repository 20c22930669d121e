// Runs before each test file: keeps the logs of the servers and commands of a test that failed.
import { basename, join } from 'node:path';
import { beforeEach, expect } from 'vitest';
import { equalBytes } from './equal-bytes.ts';
import { forgetEndedProcesses, writeProcessLogs } from './test-logs.ts';

const LOGS = process.env['ETCD_OPS_TEST_LOG_DIR'] ?? join(import.meta.dirname, '..', '..', '.tools', 'test-logs');

expect.addEqualityTesters([equalBytes]);

beforeEach(({ task, onTestFailed }) => {
  forgetEndedProcesses();
  onTestFailed(() => {
    const directory = join(LOGS, `${basename(task.file.name, '.test.ts')}-${task.id}`);
    if (writeProcessLogs(directory)) task.meta.logs = directory;
  });
});
