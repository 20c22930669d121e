import { eventually, missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { UserShell } from '../fixture/index.ts';
import { enterUi } from './start-ui.ts';

interface Clusters {
  clusters: { problems?: { id: string; command: string[] }[] }[];
}

test("the command of the demo's alarm works in another terminal", skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  const shell = new UserShell(scratch.path);
  await using ui = await enterUi(shell.start(['demo', '--ui']));
  const { command } = await eventually(
    async () => (await ui.ask<Clusters>('fleet')).clusters[0]?.problems?.find(({ id }) => id === 'deletion') ?? false,
  );
  const { exitCode, stdout, stderr } = await shell.paste(`${command.join(' ')} --plan`).result;
  expect(exitCode, stderr).toBe(0);
  expect(stdout).toContain('shop');
});
