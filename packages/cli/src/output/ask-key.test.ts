import { PassThrough } from 'node:stream';
import { findIdentities } from '@etcd-ops/core';
import { expect, test, vi } from 'vitest';
import { askKey } from './ask-key.ts';

const KEY = `AGE-SECRET-KEY-1${'Q'.repeat(58)}`;

function ask() {
  const [input, output] = [new PassThrough(), new PassThrough()];
  let shown = '';
  output.on('data', (chunk) => (shown += String(chunk)));
  return { input, shown: () => shown, answer: askKey({ en: 'Key?', zh: '密钥？' }, { input, output }) };
}

test.each([`\r# public key\r${KEY}\r`, `prod\n${KEY.slice(0, 60)}\n${KEY.slice(60)}\n`])(
  'the paste %j is one hidden answer',
  async (paste) => {
    const { input, shown, answer } = ask();
    input.write(paste);
    expect(findIdentities(String(await answer))).toMatchObject([{ secret: KEY }]);
    expect(shown()).not.toContain('QQQ');
  },
);

test('only a second empty line goes on without a key', async () => {
  const { input, shown, answer } = ask();
  input.write('\r');
  await vi.waitFor(() => expect(shown()).toContain('Enter again'), 60_000);
  input.write('\r');
  expect(String(await answer).trim()).toBe('');
});

test('Ctrl-D and the end of the input cancel', async () => {
  const [typed, closed] = [ask(), ask()];
  typed.input.write('\x04');
  closed.input.end();
  expect([typeof (await typed.answer), typeof (await closed.answer)]).toEqual(['symbol', 'symbol']);
});
