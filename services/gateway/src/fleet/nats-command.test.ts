import { expect, test } from 'vitest';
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
