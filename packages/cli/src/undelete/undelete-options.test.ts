import { rollbackCommand, type RollbackRequest } from '@etcd-ops/actions/rollback';
import { undeleteCommand, type UndeleteRequest } from '@etcd-ops/actions/undelete';
import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { rollbackCommand as rollback } from '../rollback/rollback-command.ts';
import { undeleteCommand as undelete } from './undelete-command.ts';
import type { Command } from '../options/define-command.ts';
import { rollbackRequestOf } from '../rollback/rollback-options.ts';
import { undeleteRequestOf } from './undelete-options.ts';

const SHARED = {
  namespace: ['shop', 'ops'],
  kind: ['cm'],
  selector: 'app=web',
  registryPrefix: ['/tenant'],
  revision: 7,
  timeline: 2,
  generated: true,
  orphans: true,
  accept: ['address', 'encryption-key=old'],
  leasedKeys: 'leave-out',
  leaseUnknownTtlSeconds: 90,
  allowOtherCluster: true,
} satisfies UndeleteRequest;

async function parsed(command: Command, words: readonly string[]): Promise<never> {
  const read = await readCommandLine(command, words.slice(2), {});
  if (read.kind === 'help') throw new Error('help was asked for');
  return read.options as never;
}

test('the command that is printed for an undelete makes the same request', async () => {
  const request: UndeleteRequest = { ...SHARED, toNamespace: 'copy', kubeTarget: 'staging', overwrite: true };
  expect(undeleteRequestOf(await parsed(undelete, undeleteCommand(request, [])), [])).toEqual(request);
});

test('the command that is printed for a rollback makes the same request', async () => {
  const own = { allowDelete: ['claims'], keep: ['volumes'], withoutPin: true, pinSeconds: 60, waitSeconds: 5 };
  const request = { ...SHARED, ...own } as RollbackRequest;
  expect(rollbackRequestOf(await parsed(rollback, rollbackCommand(request, [])), [])).toMatchObject(request);
});

test.for([
  ['--deletion 4-ab12 --deletion 7-cd34', { deletion: '4-ab12,7-cd34' }],
  ['--since 2026-11-20T06:00:00Z', { since: '2026-11-20T06:00:00.000Z' }],
  [
    '--prefix /a/ --to-prefix /b/ --time 2026-11-20T06:00:00Z',
    { prefix: '/a/', toPrefix: '/b/', time: '2026-11-20T06:00:00.000Z' },
  ],
  ['-n shop --object-name web --cancel-deletion', { namespace: ['shop'], objectName: ['web'], cancelDeletion: true }],
] as const)('undelete %s asks for that, and for nothing more', async ([line, request]) => {
  const options = await parsed(undelete, ['etcd-ops', 'undelete', ...line.split(' ')]);
  expect(undeleteRequestOf(options, [])).toEqual({ ...request, leasedKeys: 'renew' });
});

test.for([
  ['-n shop --release web --revision 7', { release: 'web', revision: 7 }],
  ['--prefix /a/ --before-delete', { prefix: '/a/', beforeDeletePrefix: '/a/' }],
  ['-n shop --before-delete', { beforeDeleteNamespace: 'shop' }],
  [
    '--kind deploy/web --last-change --allow-delete pvc,crd --keep pv,ns',
    { lastChange: true, allowDelete: ['claims', 'definitions'], keep: ['volumes', 'namespaces'] },
  ],
] as const)('rollback %s asks for that, and pins the present', async ([line, wanted]) => {
  const request = rollbackRequestOf(await parsed(rollback, ['etcd-ops', 'rollback', ...line.split(' ')]), []);
  expect([request, request.withoutPin]).toMatchObject([wanted, undefined]);
});

test.for([
  ['--namespace shop', ['/a'], /selected in more than one way/],
  ['--prefix /a/ --kind pod', [], /selected in more than one way/],
  ['--overwrite', [], /Nothing is selected/],
] as const)('undelete %s with the keys %j is refused with its own mistake', async ([line, keys, message]) => {
  const options = await parsed(undelete, ['etcd-ops', 'undelete', ...line.split(' ')]);
  expect(() => undeleteRequestOf(options, keys)).toThrow(message);
});
