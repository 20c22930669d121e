import { EtcdOpsError } from '@etcd-ops/core';
import { failureTexts } from '@etcd-ops/texts/failures';
import { expect, test } from 'vitest';
import { readCall } from '../command-line/testing/read-call.ts';
import { loadCommand } from '../commands/load-command.ts';
import { setCurrentCall } from '../options/call.ts';
import { withCommands } from './suggested-commands.ts';

async function remedyOf(error: EtcdOpsError): Promise<object> {
  const args = ['--bucket', 'my backups'];
  setCurrentCall(await readCall(['check', ...args]));
  return failureTexts(withCommands(error, await loadCommand('check'), args) as EtcdOpsError).remedy;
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
