import { EventEmitter } from 'node:events';
import type { connect, NetConnectOpts, Socket } from 'node:net';
import { useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { askAddresses, findListeningAddresses } from './ask-peers.ts';

/** Opens no connection: it ends as the name of its host says. */
const dial = (({ host = '' }: NetConnectOpts & { host?: string }): Socket => {
  const socket = new EventEmitter();
  const error = Object.assign(new Error(host), { code: host.toUpperCase() });
  if (host === 'connect') setImmediate(() => socket.emit('connect'));
  else if (host !== 'timeout') setImmediate(() => socket.emit('error', error));
  const onSilence = (_: number, onTimeout: () => void): void => {
    if (host === 'timeout') setImmediate(onTimeout);
  };
  return Object.assign(socket, { setTimeout: onSilence, destroy: () => socket }) as unknown as Socket;
}) as typeof connect;

test('a peer that drops connections is not taken for a stopped one', async () => {
  useRealTimeouts();
  const hosts = ['connect', 'econnrefused', 'timeout', 'ehostunreach'];
  const urls = hosts.map((host) => `http://${host}:2380`);
  expect([...(await askAddresses(urls, { dial })).values()]).toEqual(['listens', 'refuses', 'silent', 'silent']);
  expect(await findListeningAddresses(urls, { dial })).toEqual(['http://connect:2380']);
});
