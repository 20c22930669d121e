// Runs before each test file. When a test or a set-up fails, saves the logs of the servers and commands that it started.
import { realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeEach, expect, type RunnerTask } from 'vitest';
import { setCurrentCall } from '../../packages/cli/src/options/call.ts';
import { equalBytes } from './equal-bytes.ts';
import { forgetEndedProcesses, writeProcessLogs } from './test-logs.ts';

const LOGS = process.env['ETCD_OPS_TEST_LOG_DIR'] ?? join(import.meta.dirname, '..', '..', '.tools', 'test-logs');

// Resolve symlinks in TMPDIR, because etcd-ops prints real paths and the temporary folder of macOS is behind a symlink.
process.env['TMPDIR'] = realpathSync(tmpdir());
expect.addEqualityTesters([equalBytes]);
forgetEndedProcesses();
// Files share a worker's modules, so the flags of an earlier file's command would appear in this file's suggested commands.
setCurrentCall(undefined);

beforeEach(({ task, onTestFailed }) => {
  // No hook runs after a suite whose set-up failed, so its logs are saved before the next test, or at the end of the file.
  keepLogsOfFailedSetUp(task.file);
  forgetEndedProcesses();
  onTestFailed(() => keepLogs(task));
});

// oxlint-disable-next-line no-empty-pattern -- vitest reads the names of fixtures from this pattern
afterAll(({}, { file }) => keepLogsOfFailedSetUp(file));

function keepLogsOfFailedSetUp(file: RunnerTask): void {
  if (file.meta.logs === undefined && hasFailedSetUp(file)) keepLogs(file);
}

function hasFailedSetUp(task: RunnerTask): boolean {
  return task.type === 'suite' && ((task.result?.errors?.length ?? 0) > 0 || task.tasks.some(hasFailedSetUp));
}

function keepLogs(task: RunnerTask): void {
  const directory = join(LOGS, `${basename(task.file.name, '.test.ts')}-${task.id}`);
  if (writeProcessLogs(directory)) task.meta.logs = directory;
}
