import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { runProgram } from '../program.ts';

test.each([
  [[], 'not asked without --endpoints'],
  [['--no-etcd'], 'not asked (--no-etcd)'],
])('check --recovery with %j says why it leaves etcd out', async (flags, reason) => {
  await using scratch = tempDir();
  using written = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const output = { write: () => undefined };
  const environment = { HOME: scratch.path, ETCD_OPS_SYSTEM_ROOT: scratch.path };
  // The destination is malformed, so nothing logs in.
  const words = ['check', '--recovery', '--ssh', 'no host', '--bucket', scratch.path, '-o', 'json', ...flags];
  await runProgram(words, { environment, stdout: output, stderr: output });
  expect(written.mock.calls.map(([text]) => String(text)).join('')).toContain(reason);
});
