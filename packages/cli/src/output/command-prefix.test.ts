import { withCommandPrefix } from '@etcd-ops/texts';
import { afterEach, expect, test, vi } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { runProgram } from '../program.ts';
import { emitText } from './emit.ts';

const CLI = 'docker compose run --rm cli';

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

test("each command gets the deployment's prefix, unless it belongs on a host", () => {
  const isKept = (name: string): boolean => withCommandPrefix(`etcd-ops ${name}`, CLI) === `etcd-ops ${name}`;
  const names = COMMANDS.map(({ name }) => name);
  expect(names.filter(isKept).toSorted().join(' ')).toBe('completion demo ensure init nats-config snapshot ui up v2');
});

test('reports and failures advise commands with the prefix', async () => {
  vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', CLI);
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  emitText('  etcd-ops check');
  expect(write).toHaveBeenCalledWith(`  ${CLI} check\n`);
  let printed = '';
  const output = { write: (text: string) => (printed += text) };
  await runProgram(['--no-such-flag'], { environment: {}, stdout: output, stderr: output });
  expect(printed).toContain(`\`${CLI} help all\``);
});
