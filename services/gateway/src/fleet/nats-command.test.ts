import { expect, test } from 'vitest';
import { natsCommand } from './nats-command.ts';

const lineOf = (flags: string): string => natsCommand('etcdops.restore', {}, flags.split(' ')).join(' ');

test('names every server, the certificates, and the user of the account OPS', () => {
  const tls = '--nats-cacert /ca --nats-cert /cert --nats-key /key';
  expect(
    lineOf(`--nats tls://a --nats tls://b --nats-user other --nats-password-file /other ${tls} --nats-ops-nkey /seed`),
  ).toBe(
    'nats --server tls://a,tls://b --nkey /seed --tlsca /ca --tlscert /cert --tlskey /key --inbox-prefix _INBOX_gateway --timeout 60s req etcdops.restore {}',
  );
});

test('a shell reads the token from its file', () => {
  expect(lineOf('--nats nats://a --nats-token-file /token')).toBe(
    'sh -c NATS_USER=$(cat "$0") "$@" /token nats --server nats://a --timeout 60s req etcdops.restore {}',
  );
});
