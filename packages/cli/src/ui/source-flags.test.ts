import { expect, test } from 'vitest';
import { fleetFlagsOf } from './source-flags.ts';

test('commands for the same fleet have no password of the addresses of NATS', () => {
  const nats = ['nats://ada:p@ss@10.0.0.5:4222', 'ada:secret@b:4222', 'tls://token@[::1]:4222', 'nats://c:4222'];
  const options = { nats, natsUser: 'reader-ops' };
  expect(fleetFlagsOf(options)).toEqual([
    ...['--nats', 'nats://10.0.0.5:4222', '--nats', 'b:4222', '--nats', 'tls://[::1]:4222', '--nats', 'nats://c:4222'],
    ...['--nats-user', 'reader-ops'],
  ]);
});
