import { expect, test } from 'vitest';
import { tuningFlags } from './member-settings.ts';

test("reads tuning flags in every spelling of Go's flag package, and nothing else", () => {
  const words = '--name a -max-txn-ops 256 --pre-vote --snapshot-count=1 --snapshot-count=2 --discovery-password=x';
  expect(tuningFlags([...words.split(' '), '--feature-gates=a\nb'])).toEqual({
    'max-txn-ops': '256',
    'pre-vote': 'true',
    'snapshot-count': '2',
  });
});

test('reads no flag beside a configuration file, because etcd ignores them then', () => {
  expect(tuningFlags(['--max-txn-ops=256', '--config-file', 'etcd.conf.yml'])).toEqual({});
});
