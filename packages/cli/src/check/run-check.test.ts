import { judgeCluster, judgeProblem } from '@etcd-ops/health';
import { sampleProblems } from '@etcd-ops/health/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { runProgram } from '../program.ts';
import { renderCheck } from './run-check.ts';

test.each([
  [[], 'not checked without --endpoints'],
  [['--no-etcd'], 'not checked (--no-etcd)'],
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

test.each([
  ['en', 'need only the backups.\n'],
  ['zh', '两者都只需要备份。\n'],
] as const)('check advises other commands, but not itself (%s)', (language, remedy) => {
  const problems = sampleProblems().map((one) => judgeProblem(one, 0));
  const result = { ...judgeCluster({}, { nowMs: 0 }), findings: [], problems, unconfigured: [], lacksKey: false };
  const text = renderCheck('prod', result, language);
  expect(text).not.toContain('etcd-ops check');
  expect(text).not.toMatch(/[:：]\n {2}\S/);
  expect(text).toContain(remedy);
  expect(text).toContain('\n    etcd-ops undelete');
});
