import { expect, test } from 'vitest';
import { requestOptions } from './ops-options.ts';

const operator = { nats: ['tls://nats:4222'], natsCacert: 'ca.crt', natsNkey: 'operator.nk' };

test('requests use the credentials of the OPS account and none of the other user', () => {
  const asked = requestOptions({ ...operator, natsOpsUser: 'ops', natsOpsPasswordFile: 'password' });
  expect(asked).toEqual({
    nats: ['tls://nats:4222'],
    natsCacert: 'ca.crt',
    natsUser: 'ops',
    natsPasswordFile: 'password',
  });
});

test('requests use the same user where NATS has one account', () => {
  expect(requestOptions(operator)).toEqual(operator);
});
