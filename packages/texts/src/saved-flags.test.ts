import { shellCommand, shellLine } from '@etcd-ops/core/remedy';
import { expect, test } from 'vitest';
import { withoutSavedFlags } from './saved-flags.ts';

const flags = ['--bucket', 'backups', '--insecure-skip-tls-verify', '--cacert', '/my certs/ca.pem'];
const SAVED = { cluster: 'prod', flags };
const UNDELETE = ['etcd-ops', 'undelete', '--prefix', '/a --bucket backups', '--cluster-name', 'prod'];

test.for([shellLine, shellCommand])('%o: a command loses the saved flags, and nothing else', (format) => {
  const command = format([...UNDELETE, ...flags, '--yes']);
  expect(withoutSavedFlags(command, SAVED)).toBe(format([...UNDELETE, '--yes']));
  expect(withoutSavedFlags(`Run \`${command}\` again.`, SAVED)).toBe(
    `Run \`${format([...UNDELETE, '--yes'])}\` again.`,
  );
});

test('a file that commands do not find by themselves is named', () => {
  expect(withoutSavedFlags('etcd-ops list --bucket backups --cluster-name prod', { ...SAVED, config: '/a b' })).toBe(
    "etcd-ops list --cluster-name prod --config '/a b'",
  );
});

test.for([
  'etcd-ops list --bucket backups',
  'etcd-ops list --bucket backups --cluster-name staging',
  'etcd-ops list --bucket backups --cluster-name production',
  "etcd-ops list --bucket backups2 --cluster-name prod --cacert '/my certs/ca.pem'",
  'kubectl get pods --bucket backups --cluster-name prod',
])('`%s` would not use the file, and stays whole', (command) => {
  expect(withoutSavedFlags(command, { ...SAVED, config: '/a' })).toBe(command);
});
