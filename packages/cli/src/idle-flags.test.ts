import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { forkedBackups } from './command-line/testing/forked-backups.ts';
import { COMMANDS } from './commands/command-list.ts';
import type { Command } from './options/define-command.ts';
import { runProgram } from './program.ts';
import { flagsOutOfScope } from './options/flag-scopes.ts';

/** The command refuses these flags where they do not belong, and `init` may ask for the missing --ssh. */
const WITHOUT_SCOPE =
  /^(?:init sudoPasswordFile|nats-config tlsHosts|mirror (?:deletionsBelow|repair)|recover (?:time|revision|snapshot|beforeDelete\w*|fromFile|skipHashCheck|onlyPrefix|lease\w+|bumpRevision|keepPassword)|verify (?:againstCluster|record))$/;

function isNamed(command: Command, key: string, action = ''): boolean {
  const uses = command.uses?.({ options: {}, words: [action], settings: new Map() });
  const rules = [...(uses?.idle ?? []), ...flagsOutOfScope(command, {}, [action])];
  const { section = 'own' } = command.flags[key]!;
  return rules.some(({ options = [], sections = [] }) => options.includes(key) || sections.includes(section));
}

/** Returns the actions to which a help text such as "only for `recover space`: ..." limits its flag. */
function actionsInHelp({ name }: Command, help: string): string[] {
  const [prefix = ''] = /^only for `[^:]+: /.exec(help) ?? [];
  return [...prefix.matchAll(/`([^`]+)`/g)].map(([, call]) => call!.replace(`${name} `, ''));
}

test('the help of a flag names its actions as whole commands, in both languages', () => {
  for (const command of COMMANDS) {
    const actions = command.argument?.choices ?? [];
    for (const [key, { en, zh }] of Object.entries(command.flags)) {
      const label = `${command.name} ${key}`;
      const bare = [...en.matchAll(/(?:^|; )([\w-]+)(?:, [\w-]+)*(?: with --[\w-]+)?: /g)].map(([, word]) => word!);
      expect(
        bare.filter((word) => actions.includes(word)),
        label,
      ).toEqual([]);
      const named = actionsInHelp(command, en);
      expect(actions, label).toEqual(expect.arrayContaining(named));
      const [prefix = ''] = /^仅用于 `[^：]+：/.exec(zh) ?? [];
      expect(prefix.match(/`[^`]+`/g) ?? [], label).toEqual(named.map((action) => `\`${command.name} ${action}\``));
    }
  }
});

test('every flag whose help limits it to some actions, or to another flag, is named or refused elsewhere', () => {
  const calls = COMMANDS.flatMap((command) =>
    Object.entries(command.flags).flatMap(([key, { en }]) => {
      const actions = command.argument?.choices ?? [];
      const named = actionsInHelp(command, en);
      const without = /^with --[\w-]+: /.test(en) ? [actions[0]] : [];
      const others = named.length > 0 ? actions.filter((action) => !named.includes(action)) : without;
      return others.map((action) => ({ command, key, action, label: `${command.name} ${key}` }));
    }),
  );
  expect(calls.length).toBeGreaterThan(100);
  const silent = calls.filter(
    ({ command, key, action, label }) => !WITHOUT_SCOPE.test(label) && !isNamed(command, key, action),
  );
  expect(silent.map(({ label, action }) => `${label} in ${action}`)).toEqual([]);
});

test('every scope names flags that its command has', () => {
  for (const command of COMMANDS) {
    const keys = flagsOutOfScope(command, {}, ['none']).flatMap(({ options = [] }) => options);
    expect(keys.filter((key) => !(key in command.flags))).toEqual([]);
  }
});

test('a call names the flags that it ignores, and still succeeds', async () => {
  await using backups = await forkedBackups();
  using _ = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const notesOf = async (line: string): Promise<string[]> => {
    const written: string[] = [];
    const output = { write: (text: string) => written.push(text) };
    const words = line.replace('DIR', backups.scratch.file('data')).split(' ');
    const environment = {
      HOME: backups.scratch.path,
      ETCD_OPS_SYSTEM_ROOT: backups.scratch.path,
      ETCD_OPS_PROGRESS: 'none',
    };
    const exitCode = await runProgram([...words, ...backups.flags], { environment, stdout: output, stderr: output });
    expect(exitCode, written.join('')).toBe(0);
    return written.flatMap((text) => /^etcd-ops: (.*) ha(?:s|ve) no effect/.exec(text)?.[1] ?? []);
  };
  const ensure = 'ensure --data-dir DIR --revision 26 --timeline 2 --yes';
  expect(await notesOf(ensure)).toEqual([]);
  expect(await notesOf(ensure)).toEqual(['--revision, --timeline']);
  expect(await notesOf('restore --replace --data-dir DIR --timeline 2 --name x --cert c')).toEqual([
    '--cert',
    '--name',
  ]);
  // No rule names this flag, but the command never reads it.
  expect(await notesOf('restore --to-file DIR.db --timeline 2 --verify sha256')).toEqual(['--verify']);
  expect(await notesOf(`${ensure} -o json`)).toEqual(['--revision, --timeline']);
});

test.each([
  ['restore --cert c --bucket DIR --data-dir DIR/data -o json', { error: { code: 'NO_BACKUP' } }],
  ['restore --cert c --bucket DIR --data-dir DIR/data --progress json', { event: 'flag-ignored' }],
  ['up --ui-port 1 --config DIR/missing', { event: 'flag-ignored', reason: expect.stringContaining('--ui-port') }],
])('`%s` puts no plain note among its JSON', async (line, expected) => {
  await using scratch = tempDir();
  const written: string[] = [];
  const output = { write: (text: string) => written.push(text) };
  const environment = { HOME: scratch.path, ETCD_OPS_SYSTEM_ROOT: scratch.path };
  await runProgram(line.replaceAll('DIR', scratch.path).split(' '), { environment, stdout: output, stderr: output });
  expect(JSON.parse(written[0]!)).toMatchObject(expected);
});
