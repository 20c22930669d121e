import { expect, test } from 'vitest';
import { addressOf } from './address-of.ts';

test.for([
  ['HTTPS://localhost:2379/', '127.0.0.1:2379'],
  ['http://[10.0.0.1]:2379', '10.0.0.1:2379'],
  ['Etcd-0.Example:2379', 'etcd-0.example:2379'],
  ['localhost.example:2379', 'localhost.example:2379'],
  ['unix://localhost:2379', 'unix://localhost:2379'],
])('%s has the address %s', ([endpoint, address]) => {
  expect(addressOf(endpoint!)).toBe(address);
});
