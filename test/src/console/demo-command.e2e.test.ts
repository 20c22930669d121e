import { eventually, missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { UserShell } from '../fixture/index.ts';
import { enterUi } from './start-ui.ts';

interface Clusters {
  clusters: { invariants?: { records?: string }; problems?: { id: string; command: string[] }[] }[];
}

test('the demo has only its alarm, whose command works elsewhere', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  const shell = new UserShell(scratch.path);
  await using ui = await enterUi(shell.start(['demo', '--ui']));
  const problems = await eventually(async () => {
    const { invariants, problems: found = [] } = (await ui.ask<Clusters>('fleet')).clusters[0] ?? {};
    // The records are unknown until the daemon has read the repository.
    return invariants?.records === 'yes' && found.some(({ id }) => id === 'deletion') && found;
  });
  expect(problems.map(({ id }) => id)).toEqual(['deletion']);
  const { command } = problems[0]!;
  const { exitCode, stdout, stderr } = await shell.paste(`${command.join(' ')} --plan`).result;
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toContain('shop');
});
