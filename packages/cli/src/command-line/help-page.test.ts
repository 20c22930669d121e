import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { isCommand, findCommand } from '../commands/find-command.ts';
import { TOPIC_NAMES } from '../help/topic-list.ts';
import { flagsOf, spellings } from '../options/flag-index.ts';
import { runProgram } from '../program.ts';
import { readCommandLine } from './command-line.ts';

async function type(line: string): Promise<{ exitCode: number; stdout: string; stderr: string }> {
  const printed = { stdout: '', stderr: '' };
  const exitCode = await runProgram(line.split(' ').filter(Boolean), {
    environment: {},
    stdout: { write: (text) => (printed.stdout += text) },
    stderr: { write: (text) => (printed.stderr += text) },
  });
  return { exitCode, ...printed };
}

test.each([
  { lines: ['', '-h', '--help', 'help', 'help help', 'help -h'], has: 'Get started', lacks: 'nats-config' },
  { lines: ['help all', '--help-all', 'help --all'], has: 'nats-config', lacks: 'Get started' },
  {
    lines: ['restore -h', 'restore --help', 'help restore', '-h restore', 'snapshot restore --help'],
    has: 'Usage: etcd-ops restore',
    lacks: '--max-fetchers',
  },
  {
    lines: ['restore --help-all', 'restore --help-all -h', 'help restore --all'],
    has: '--max-fetchers',
    lacks: 'Common flags',
  },
  {
    lines: ['recover space --help', 'recover -h space', 'help recover space', 'recover space --bucket b --plan -h'],
    has: 'Usage: etcd-ops recover space',
    lacks: 'quorum',
  },
  { lines: ['recover -h', 'recover nonsense -h', 'recover constructor -h'], has: 'Actions', lacks: '--stopped' },
  {
    lines: ['changes', 'pause', 'move', 'upgrade', 'uninstall'].map((word) => `help ${word}`),
    has: 'docs/operations/changes.md',
    lacks: 'Usage',
  },
  ...[
    { words: 'rotation,rotate,Rotating keys,how to rotate,key rotation,passwords,rotate-key', has: '--rotate-key' },
    { words: 'monitoring,metrics,prometheus,http,docs/operations/monitoring.md#seeing-it', has: '/metrics' },
    { words: 'maintenance,defrag,etcd-keep-history', has: '--defrag-schedule' },
    { words: 'copies,off-site,second copy,offsite-keep', has: '--offsite-bucket' },
    { words: 'audit,drills,proofs', has: '--record' },
    { words: 'erasure,erase,erasing', has: '--include-offsite' },
    { words: 'notifications,notification,add webhook', has: '--notify-url' },
  ].map(({ words, has }) => ({ lines: words.split(',').map((word) => `help ${word}`), has, lacks: 'Usage' })),
  { lines: ['help settings', 'help environment variables'], has: 'environment variable', lacks: 'Usage' },
  { lines: ['help retention', 'help cron', 'help incremental backup'], has: 'cron schedule', lacks: 'Usage' },
  { lines: ['help storage', 'help IAM permissions'], has: '--store-credentials-file', lacks: 'Usage' },
  { lines: ['recover -h', 'help split brain'], has: 'Usage: etcd-ops recover', lacks: '--stopped' },
  { lines: ['snapshot -h', 'help high availability'], has: 'Usage: etcd-ops snapshot', lacks: 'Actions' },
  { lines: ['setup -h', 'help air-gapped', 'help offline'], has: 'offline', lacks: 'Actions' },
  { lines: ['help quorum-lost', 'recover quorum -h'], has: 'Usage: etcd-ops recover quorum', lacks: 'Actions' },
  { lines: ['help download', 'help to-file', 'restore --help-all'], has: '--to-file', lacks: 'Common flags' },
  { lines: ['help prune', 'gc plan -h'], has: 'Usage: etcd-ops gc plan', lacks: 'Actions' },
  { lines: ['help storage', 'help storage, etcd, time'], has: '--store-endpoint', lacks: '--endpoints' },
])('$lines print the same page', async ({ lines, has, lacks }) => {
  const [first, ...others] = await Promise.all(lines.map(type));
  expect(first).toMatchObject({ exitCode: 0, stderr: '' });
  expect(first!.stdout).toContain(has);
  expect(first!.stdout).not.toContain(lacks);
  for (const other of others) expect(other).toEqual(first);
});

test.each([
  { line: 'help stroage', says: 'Did you mean storage?' },
  { line: 'help restor', says: 'Did you mean restore?' },
  { line: 'init -bucket b', says: 'Did you mean --bucket?' },
  { line: 'make-mirror', says: 'Run etcd-ops mirror' },
  { line: 'migrate', says: 'Run etcd-ops v2 migrate' },
  { line: 'rotate-key', says: '`age-keygen -o FILE`' },
  { line: 'key rotate', says: '`etcd-ops help rotation`' },
  { line: 'notify --test', says: 'Did you mean `etcd-ops notify test`?' },
  { line: 'recover --quorum', says: 'Did you mean `etcd-ops recover quorum`?' },
  { line: 'cluster -list', says: 'Did you mean `etcd-ops cluster list`?' },
  { line: 'backup --tag friday', says: 'Did you mean --name?' },
  { line: 'diff --from 10m --to now', says: 'are arguments, as in `etcd-ops diff 10m latest`' },
  { line: 'get a --at 10m', says: 'Did you mean --time / --snapshot?' },
  { line: 'mirror --to http://b:2379', says: 'Did you mean --to-endpoints?' },
  ...[
    ['mount', '`etcd-ops at`'],
    ['cat', '`etcd-ops get`'],
    ['find', '`etcd-ops get`'],
    ['tag', '`etcd-ops pin`'],
    ['stanza-create', '`etcd-ops init`'],
    ['describe', '`etcd-ops status`'],
    ['events', '`etcd-ops history`'],
    ['top', '`etcd-ops usage`'],
    ['init --repo s3://b', '--bucket'],
    ['list -r /b', '--bucket'],
    ['list --json', '--output json'],
    ['list --cluster prod', '--cluster-name'],
    ['backup --stanza prod', '--cluster-name'],
    ['backup --quiet', '--progress none'],
    ['restore --target-time 10m', '--time'],
    ['restore --set nightly', '--snapshot'],
    ['restore --output-dir new', '--data-dir'],
    ['restore --file a.db', '--from-file / --config'],
    ['restore --include /app/', '--only-prefix'],
    ['apply -f clusters.yaml', '--config'],
    ['gc apply --force', '--yes'],
    ['verify --read-data', '--prove'],
    ['status --debug', '--verbose'],
    ['snapshot --retention 7d', '--keep-last / --point-in-time-window'],
    ['snapshot --cron @daily', '--schedule'],
    ['snapshot --compress', '--enable-compression'],
    ['snapshot --limit-upload 100', '--upload-bandwidth'],
    ['init --region eu-west-1', '--store-region'],
    ['init --endpoint-url http://minio:9000', '--store-endpoint'],
  ].map(([line, meant]) => ({ line: line!, says: `Did you mean ${meant}?` })),
])('$line is refused with: $says', async ({ line, says }) => {
  const { exitCode, stderr } = await type(line);
  expect(exitCode).toBe(2);
  expect(stderr).toContain(says);
});

test.each([
  ['pause', 'help changes'],
  ['service stop', 'help changes'],
  ['config set schedule', 'help changes'],
  ['init --schedule @hourly', 'help changes'],
  ['init --keep-daily 30', 'help changes'],
  ['metrics', 'help monitoring'],
  ['report', 'help audit'],
  ['prune', 'gc plan'],
  ['purge /secret', 'gc apply --before latest'],
  ['delete nightly', 'unpin NAME'],
  ['backup delete nightly', 'unpin NAME'],
  ['backup delete', 'unpin NAME'],
  ['backup delete nightly weekly', 'unpin NAME'],
  ['snapshot delete nightly', 'unpin NAME'],
  ['snapshot rm nightly', 'unpin NAME'],
  ['backup create nightly', 'backup --name nightly'],
  ['rotate', 'init --rotate-key FILE'],
  ['backup list', 'list'],
  ['list backups', 'list'],
  ['backup nightly', 'backup --name nightly'],
  ['backup a.db', 'restore --to-file a.db'],
  ['backup -o a.db', 'restore --to-file FILE'],
  ['snapshot save a.db', 'restore --to-file a.db'],
  ['restore pre-upgrade', 'restore --snapshot pre-upgrade'],
  ['restore 42', 'restore --revision 42'],
  ['restore 10m', 'restore --time 10m'],
  ['restore /tmp/a.db', 'restore --from-file /tmp/a.db'],
  ['restore latest', 'restore'],
  ['mirror http://b:2379', 'mirror --to-endpoints http://b:2379'],
  ['copy s3://new', 'copy --to-bucket s3://new'],
  ['status prod', 'status --cluster-name prod'],
])('the near miss "%s" names the valid call "%s"', async (line, meant) => {
  expect(await type(line)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(`\`etcd-ops ${meant}\``) as string,
  });
  const [name = '', ...args] = meant.split(' ');
  if (name !== 'help') await readCommandLine(await findCommand(name), args, {});
});

test('no topic has the name of a command', () => {
  expect(['all', ...TOPIC_NAMES].filter(isCommand)).toEqual([]);
});

/** Returns the arguments of the first call of etcd-ops in a line for a shell. */
function argumentsOf(line: string): string[] {
  const words = line.slice(line.indexOf('etcd-ops ')).match(/(?:[^\s"')]+|"[^"]*"|'[^']*')+/g)!;
  const end = words.findIndex((word) => word === '>' || word === '&&');
  return words.slice(1, end < 0 ? undefined : end).map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'));
}

describe.each(COMMANDS)('$name', (command) => {
  test('accepts each of its examples', async () => {
    for (const example of command.examples) {
      const [name, ...args] = argumentsOf(example.command);
      if (name === '-v') continue;
      expect(name).toBe(command.name);
      // The file of an example does not exist here.
      const line = args.map((word, index) => (args[index - 1] === '--config' ? '/dev/null' : word));
      await expect(readCommandLine(command, line, {}), example.command).resolves.toMatchObject({ kind: 'run' });
    }
  });

  test('refers only to commands, actions and flags that exist', async () => {
    const references = [command.help, ...Object.values(command.help.actions ?? {})]
      .flatMap(({ instead = [] }) => instead)
      .flatMap((other) => other.command.split(', '));
    for (const reference of references) {
      const [name, ...words] = reference.split(' ');
      const other = await findCommand(name!);
      const known = [...(other.argument?.choices ?? []), ...flagsOf(other).flatMap(spellings)];
      expect(known).toEqual(expect.arrayContaining(words));
    }
  });
});
