import { expect, test } from 'vitest';
import { natsReachOf } from '../ui/nats-reach.ts';
import { connectionFlags, undoFlags } from './connection-flags.ts';

test('commands for the same fleet have no password of the addresses of NATS', () => {
  const nats = ['nats://ada:p@ss@10.0.0.5:4222', 'ada:secret@b:4222', 'tls://token@[::1]:4222', 'nats://c:4222'];
  const options = { nats, natsUser: 'reader-ops' };
  expect(connectionFlags('fleet', options)).toEqual([
    ...['--nats', 'nats://10.0.0.5:4222', '--nats', 'b:4222', '--nats', 'tls://[::1]:4222', '--nats', 'nats://c:4222'],
    ...['--nats-user', 'reader-ops'],
  ]);
});

test('another program reaches the fleet as the user of the account OPS, if there is one', () => {
  const options = { nats: ['tls://ada:secret@a'], natsUser: 'ada', natsPasswordFile: '/ada', natsCacert: '/ca' };
  expect(natsReachOf(options)).toEqual({ servers: ['tls://a'], user: 'ada', passwordFile: '/ada', cacert: '/ca' });
  expect(natsReachOf({ ...options, natsOpsNkey: '/nk' })).toEqual({ servers: ['tls://a'], nkey: '/nk', cacert: '/ca' });
});

test('a repair gets no user for writing', () => {
  const options = { endpoints: ['https://a:2379'], writeUsername: 'root', cacert: '/ca.pem' };
  expect(connectionFlags('reader', options)).toEqual(['--endpoints', 'https://a:2379', '--cacert', '/ca.pem']);
});

test.each([
  { output: 'table', given: [], flags: '--cluster-name prod --endpoints b:2379' },
  { output: 'table', given: ['config'], flags: '--config /c.yaml --cluster-name prod --endpoints b:2379' },
  { output: 'json', given: [], flags: expect.stringMatching(/--bucket etcd .*--cacert \/ca.pem/) as string },
])('the command that undoes repeats saved settings only for programs: $output $given', ({ output, given, flags }) => {
  const saved = { bucket: 'etcd', clusterName: 'prod', cacert: '/ca.pem' };
  const options = {
    ...saved,
    savedByInit: Object.keys(saved),
    configPath: '/c.yaml',
    storageProvider: 'S3',
    endpoints: ['b:2379'],
    output,
  };
  const call = { settings: new Map(given.map((name) => [name, {} as never])) };
  expect(undoFlags(options, call).join(' ')).toEqual(flags);
});
