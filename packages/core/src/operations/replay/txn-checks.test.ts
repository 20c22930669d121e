import { expect, test } from 'vitest';
import { txnChecksOf } from './txn-checks.ts';

test.each([
  ['3.4.43', false, false],
  ['3.4.44', true, true],
  ['3.5.29', false, false],
  ['v3.5.30', true, true],
  ['3.6.10', false, false],
  ['3.6.11', true, true],
  ['3.5', false, true],
  ['3.7', true, true],
  ['3.8', true, true],
  ['3.3', false, false],
  [undefined, false, true],
])('etcd %s checks the lease of a put in a transaction: certainly %s, possibly %s', (version, certain, possible) => {
  expect(txnChecksOf(version)).toMatchObject({ certain: { putRights: certain }, possible: { putRights: possible } });
});
