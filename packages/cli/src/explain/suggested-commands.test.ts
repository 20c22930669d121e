import { EtcdOpsError } from '@etcd-ops/core';
import { failureTexts } from '@etcd-ops/texts/failures';
import { expect, test } from 'vitest';
import { readCall } from '../command-line/testing/read-call.ts';
import { setCurrentCall } from '../options/call.ts';
import { completeSuggestedCommands } from './suggested-commands.ts';

async function remedyOf(error: EtcdOpsError): Promise<object> {
  const args = ['--bucket', 'my backups'];
  const call = await readCall(['check', ...args]);
  setCurrentCall(call);
  return failureTexts(completeSuggestedCommands(error, call)).remedy;
}

test('a suggested command gets the flags of the call, and a key that looks like one does not', async () => {
  const error = new EtcdOpsError('BACKUP_STALE', {
    message: 'Old',
    remedy: (say) => ({
      en: `For the key \`etcd-ops list\`, run ${say.command('protect')}.`,
      zh: `请运行 ${say.command('protect')}。`,
    }),
  });
  expect(await remedyOf(error)).toEqual({
    en: "For the key `etcd-ops list`, run `etcd-ops protect --bucket 'my backups'`.",
    zh: "请运行 `etcd-ops protect --bucket 'my backups'`。",
  });
});

test('the general remedy of a code gets them in both languages', async () => {
  const whole = expect.stringContaining("`etcd-ops status --bucket 'my backups'`");
  expect(await remedyOf(new EtcdOpsError('BACKUP_STALE', { message: 'Old' }))).toEqual({ en: whole, zh: whole });
});

test.for([
  ['restore --time 1h --allow-older --data-dir d', 'restore --data-dir d --snapshot rev7@7-9-1'],
  ['at 7 --bucket b -- kubectl get pods', 'at --bucket b --snapshot rev7@7-9-1 -- kubectl get pods'],
  ['history key --bucket b', 'restore --snapshot rev7@7-9-1 --bucket b'],
])('the command for a diverged history replaces the point in time of %s', async ([typed, expected]) => {
  const call = await readCall(typed!.split(' '));
  setCurrentCall(call);
  const error = EtcdOpsError.relayed('PROOF_FAILED', {
    message: 'Two histories',
    remedy: (say) => say.command('restore', '--snapshot', 'rev7@7-9-1'),
    facts: { states: 'rev7@7-9-1' },
  });
  expect(completeSuggestedCommands(error, call).remedy).toBe(`\`etcd-ops ${expected}\`.`);
});
