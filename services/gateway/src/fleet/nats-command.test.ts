import { expect, test, onTestFinished, vi } from 'vitest';
import { natsCommand, type NatsReach } from './nats-command.ts';

const lineOf = (reach: NatsReach): string => natsCommand('etcdops.restore', {}, reach).join(' ');

test('names every server, the certificates, and the key of the user', () => {
  expect(lineOf({ servers: ['tls://a', 'tls://b'], nkey: '/seed', cacert: '/ca', cert: '/cert', key: '/key' })).toBe(
    'nats --server tls://a,tls://b --nkey /seed --tlsca /ca --tlscert /cert --tlskey /key --inbox-prefix _INBOX_gateway --timeout 60s req etcdops.restore {}',
  );
});

test('a shell reads the token from its file', () => {
  expect(lineOf({ servers: ['nats://a'], tokenFile: '/token' })).toBe(
    'sh -c NATS_USER=$(cat "$0") "$@" /token nats --server nats://a --timeout 60s req etcdops.restore {}',
  );
});

test("under Compose, the command names none of the console's files, which nats-box does not have", () => {
  vi.stubEnv('ETCD_OPS_COMMAND_PREFIX', 'docker compose run --rm cli');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(lineOf({ servers: ['nats://nats:4222'], nkey: '/users/gateway/user.nk' })).toBe(
    'nats req etcdops.restore {} --timeout 60s',
  );
});
