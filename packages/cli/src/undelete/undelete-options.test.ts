import { rollbackCommand, type RollbackRequest } from '@etcd-ops/actions/rollback';
import { undeleteCommand, type UndeleteRequest } from '@etcd-ops/actions/undelete';
import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { rollbackCommand as rollback } from '../commands/rollback.ts';
import { undeleteCommand as undelete } from '../commands/undelete.ts';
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
