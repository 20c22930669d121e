import { expect, test } from 'vitest';
import { dialsOwnHost, isLoopback } from './loopback.ts';

test.each<[endpoint: string, loopback: boolean, ownHost: boolean]>([
  ['localhost', true, true],
  ['HTTPS://LOCALHOST:2379/', true, true],
  ['127.0.0.2:2379', true, true],
  ['http://[::1]:2379', true, true],
  ['http://0.0.0.0:2379', false, true],
  ['[::]:2379', false, true],
  ['https://localhost.example.com:2379', false, false],
  ['https://127.0.0.1.example.com:2379', false, false],
  ['https://10.0.0.1:2379', false, false],
])('%s: loopback %s, own host %s', (endpoint, loopback, ownHost) => {
  expect([isLoopback(endpoint), dialsOwnHost(endpoint)]).toEqual([loopback, ownHost]);
});
