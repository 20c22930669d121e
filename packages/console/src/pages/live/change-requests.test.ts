import type { LiveChange } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { requestsOf } from './change-requests.ts';

const changes = (count: number, length: number): LiveChange[] =>
  Array.from({ length: count }, (_, index) => ({
    key: `jobs/${index}`,
    expect: 0,
    put: { base64: 'A'.repeat(length) },
  }));

test.for([
  { name: 'many small ones', given: changes(250, 8), sizes: [100, 100, 50] },
  { name: 'some large ones', given: changes(5, 400_000), sizes: [2, 2, 1] },
  { name: 'one that is larger than a request should be', given: changes(2, 1_900_000), sizes: [1, 1] },
  { name: 'none', given: [], sizes: [] },
])('divides changes into requests: $name', ({ given, sizes }) => {
  const requests = requestsOf(given);
  expect(requests.map(({ length }) => length)).toEqual(sizes);
  expect(requests.flat()).toEqual(given);
});
