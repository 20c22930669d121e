import { expect, test } from 'vitest';
import { withFieldNames } from './field-names.ts';

test.for([
  [
    'Write the scheme in --store-endpoint: http://host:port.',
    "Write the scheme in the EtcdStore's endpoint: http://host:port.",
  ],
  [
    'Name it with --time or --revision; `etcd-ops list --timeline 2` shows more.',
    'Name it with undelete.from.time or undelete.from.revision; `etcd-ops list --timeline 2` shows more.',
  ],
  ['Run etcd-ops get --prefix /a. Or give --prefix.', 'Run etcd-ops get --prefix /a. Or give prefix.'],
])('a flag becomes its field: %s', ([message, expected]) => {
  expect(withFieldNames(message!, 'undelete.from')).toBe(expected);
});

test.for([
  'To approve: kubectl -n shop annotate --overwrite etcdtask back etcd-ops.io/approve=plan-1',
  'The container etcd has a --wal-dir that cannot be read.',
  'The keys /jobs/--prefix, a--kind and --keep/1 are left out.',
])('commands, flags of etcd and keys stay: %s', (message) => {
  expect(withFieldNames(message, 'restore.to')).toBe(message);
});
