import { mkdirSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { bareHost } from '../command-line/testing/bare-host.ts';
import { COMMANDS } from '../commands/command-list.ts';
import { readCall } from './read-call.ts';

const SERVER = 'http://127.0.0.1:1';

test.for<[string, isRefused: boolean]>([
  [`snapshot --bucket etcd --store-endpoint ${SERVER}`, true],
  ['snapshot --once --bucket nas:/export', true],
  ['backup --bucket nas:/export', true],
  ['import --from-bucket ./old --bucket nas:/export', true],
  [`copy --bucket ./here --to-bucket etcd --to-store-endpoint ${SERVER}`, true],
  ['export --bucket ./here --to-bucket nas:/export', true],
  ['snapshot --bucket nas:/used --cluster-name new', true],
  ['copy --bucket ./here --to-bucket nas:/used --cluster-name new', true],
  ['snapshot --bucket nas:/used --cluster-name prod', false],
  ['backup --bucket nas:/used', false],
  ['copy --bucket nas:/used --to-bucket ./here', false],
  ['snapshot --bucket etcd', false],
  ['snapshot --bucket ./nas:/export', false],
  ['list --bucket nas:/export', false],
])('%s is refused: %s', async ([line, isRefused]) => {
  await using dir = tempDir();
  mkdirSync(dir.file('nas:/used/prod/t00000001'), { recursive: true });
  using _cwd = vi.spyOn(process, 'cwd').mockReturnValue(dir.path);
  const [name, ...args] = line.split(' ');
  const command = COMMANDS.find((one) => one.name === name)!;
  const outcome = await readCall(command, args, bareHost(dir.path)).then(() => 'accepted', String);
  expect(outcome).toContain(isRefused ? 'would be written to the local folder' : 'accepted');
});
