import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { findCommand } from '../commands/find-command.ts';
import { readCall } from './read-call.ts';

const FILE = `bucket: s3://backups/etcd
store-endpoint: https://s3.example.com
store-credentials-file: /secrets/store
cluster-name: prod
endpoints: https://127.0.0.1:12379
cert: /pki/client.crt
key: /pki/client.key
etcd-username: root
etcd-password-file: /secrets/password
identity-file: /secrets/identity
notify-url-file: /secrets/url
snapshot: { standby: true }
`;

async function call(typed: string, environment = {}, file = FILE) {
  await using scratch = tempDir();
  writeFileSync(scratch.file('config.yaml'), file);
  const [name, ...args] = typed.split(' ');
  const command = await findCommand(name!);
  const told: string[] = [];
  const service = { settings: scratch.path, state: scratch.path };
  const line = await readCall(command, args, { environment, service, tell: ({ en }) => told.push(en) });
  if (line.kind === 'help') throw new Error(`${typed} asks for help`);
  const { options, failureNote } = line;
  return { options, told, failureNote, isRead: told.includes(`Settings from ${scratch.file('config.yaml')}`) };
}

test.each([
  'status',
  'at 1h',
  'snapshot --once',
  'undelete --prefix /a',
  'recover quorum --cluster-name prod',
  'restore --bucket s3://backups/etcd --store-endpoint https://s3.example.com',
  'list --storage-provider S3 --bucket backups --store-folder etcd',
  'ensure --cluster-name prod --data-dir data',
])('`%s` gets the store from the file, and says so', async (typed) => {
  expect(await call(typed)).toMatchObject({
    isRead: true,
    options: { bucket: 'backups', storeFolder: 'etcd', clusterName: 'prod', storeCredentialsFile: '/secrets/store' },
  });
});

test.each([
  ['list --cluster-name other', {}],
  ['list --bucket s3://backups', {}],
  ['list --bucket s3://backups/etcd --store-endpoint https://other.example.com', {}],
  ['list', { ETCD_OPS_BUCKET: '/elsewhere' }],
  ['list --config /dev/null', {}],
  ['status --nats nats://fleet.example.com', {}],
  ['status --state-dir /state', {}],
  ['snapshot --endpoints https://other.example.com:2379', {}],
  ['members', { ETCDCTL_ENDPOINTS: 'https://other.example.com:2379' }],
  ['ensure --data-dir data', {}],
  ['notify test --notify-url https://hooks.example.com', {}],
])('`%s` with %o may mean another cluster, and gets nothing', async (typed, environment) => {
  const { options, isRead } = await call(typed, environment);
  expect(isRead).toBe(false);
  expect(JSON.stringify(options)).not.toMatch(/\/secrets\/|\/pki\//);
});

test('the password goes to no other endpoint', async () => {
  const { options } = await call('undelete --prefix /a --endpoints https://other.example.com:2379');
  expect(options).toMatchObject({ identityFile: ['/secrets/identity'], cert: '/pki/client.crt' });
  expect(options).not.toHaveProperty('etcdPasswordFile');
});

test('a flag wins over a setting that it excludes', async () => {
  const { options } = await call('list --store-profile admin');
  expect([options['storeProfile'], options['storeCredentialsFile'], options['clusterName']]).toEqual([
    'admin',
    undefined,
    'prod',
  ]);
});

test('an account that the call adds does not cost it the key and the name of the file', async () => {
  const file = 'storage-provider: ABS\nbucket: backups\ncluster-name: prod\nidentity-file: /secrets/identity\n';
  const { options } = await call('restore --storage-provider ABS --bucket backups --store-account ours', {}, file);
  expect(options).toMatchObject({ clusterName: 'prod', identityFile: ['/secrets/identity'] });
});

test.each([' ', 'https://127.0.0.1:12379, '])('ETCDCTL_ENDPOINTS="%s" names no other cluster', async (value) => {
  expect((await call('members', { ETCDCTL_ENDPOINTS: value })).isRead).toBe(true);
});

const KEY = '--cluster-name prod --identity-file /secrets/identity';
const LOGIN = '--store-credentials-file /secrets/store';
const SERVER = '--store-endpoint https://s3.example.com';

test.each([
  ['restore --bucket s3://second', `${KEY} ${SERVER} ${LOGIN}`],
  [`restore --bucket s3://second ${SERVER}/`, `${KEY} ${LOGIN}`],
  ['restore --bucket s3://second --store-profile admin', `${KEY} ${SERVER}`],
  ['restore --bucket s3://second --store-endpoint https://other.example.com', KEY],
  ['restore --bucket oss://second', KEY],
  ['restore --bucket /mnt/second', KEY],
  [
    'restore --bucket s3://far',
    `${KEY} --store-endpoint https://far.example.com --store-credentials-file /secrets/far`,
  ],
  ['list --cluster-name other', `--storage-provider S3 --bucket backups --store-folder etcd ${SERVER} ${LOGIN}`],
  ['status --state-dir /state', '--cluster-name prod'],
])('`%s` says that it drops the file, and suggests %s', async (typed, expected) => {
  const file = `${FILE}offsite-bucket: s3://far\noffsite-endpoint: https://far.example.com\noffsite-credentials-file: /secrets/far\n`;
  const [note, flags] = (await call(typed, {}, file)).told.join().split('`');
  expect(note).toMatch(/^Not used: \S+config\.yaml/);
  expect(flags!.split(/ (?=--)/).toSorted()).toEqual(expected.split(/ (?=--)/).toSorted());
  expect((await call(`${typed} ${flags}`, {}, file)).told.join()).not.toContain('`');
});

test.each(['list --bucket s3://second -o json', 'snapshot --bucket s3://second'])(
  'a program reads the standard error of `%s`, so the note waits for a failure',
  async (typed) => {
    expect(await call(typed)).toMatchObject({ told: [], failureNote: { en: expect.stringContaining('config.yaml') } });
  },
);
