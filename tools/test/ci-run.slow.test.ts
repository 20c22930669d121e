import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { tempDir } from '../../packages/local-servers/src/temp-dir.ts';

const report = (lines: string): string => `printf '${lines}\\n' >>"$ETCD_OPS_TEST_TOTALS"`;

/** Runs `.ci/run` with these scripts as its steps. Returns the steps that ran, and the lines that were printed after the last step. */
async function runCi(scripts: Record<string, string>) {
  await using clone = tempDir('etcd-ops ci-');
  cpSync(join(import.meta.dirname, '..', '..', '.ci'), join(clone.path, '.ci'), { recursive: true });
  mkdirSync(join(clone.path, 'bin'));
  const all = { 'etcd-ops': '', check: '', test: report('versions\\n2 passed, 0 failed, 1 skipped'), ...scripts };
  for (const [name, script] of Object.entries(all)) {
    writeFileSync(join(clone.path, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  const { status, stdout } = spawnSync('bash', [join(clone.path, '.ci', 'run')], { encoding: 'utf8' });
  return {
    status,
    steps: stdout.match(/^.*(?= took \d+ s$)/gm),
    end: stdout.trimEnd().split('\n\n').at(-1)!.split('\n'),
  };
}

test('a green run ends with the versions and the sum of both tiers', async () => {
  expect(await runCi({})).toEqual({
    status: 0,
    steps: ['bin/etcd-ops demo', 'bin/test', 'bin/check', 'bin/test --slow'],
    end: ['versions', 'versions', '4 passed, 0 failed, 2 skipped'],
  });
});

test('a failed check stops the run, which ends with its output', async () => {
  expect(await runCi({ check: 'echo a.ts; echo is not formatted >&2; exit 2' })).toEqual({
    status: 1,
    steps: ['bin/etcd-ops demo', 'bin/test', 'bin/check'],
    end: [
      'versions',
      'failed: bin/check ended with code 2:',
      '  a.ts',
      '  is not formatted',
      'The run stopped at bin/check.',
      '2 passed, 1 failed, 1 skipped',
    ],
  });
});

test('a signal reaches the step, whose whole error still ends the run', async () => {
  const lines = ['failed: a', '  9 passed, 9 failed, 9 skipped', '2 passed, 1 failed, 0 skipped'];
  const script = `trap 'ended=1' TERM; sleep 1; kill $PPID; for _ in $(seq 60); do [ "$ended" ] || sleep 1; done
    [ "$ended" ] && ${report(lines.join('\\n'))}; exit 143`;
  expect(await runCi({ test: script })).toEqual({
    status: 1,
    steps: ['bin/etcd-ops demo', 'bin/test'],
    end: lines.toSpliced(2, 0, 'The run stopped at bin/test.'),
  });
});
