import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { confirm } from './confirm.ts';

const what = { en: 'Three fulls are deleted.', zh: '将删除 3 个全量备份。' };

function terminal(): PassThrough & { isTTY: boolean } {
  return Object.assign(new PassThrough(), { isTTY: true });
}

async function ask(answer: string | undefined): Promise<string> {
  const input = terminal();
  const output = terminal();
  const asked = confirm({ what, yes: false, input, output });
  if (answer === undefined) input.end();
  else input.write(`${answer}\n`);
  return await asked.then(
    () => 'done',
    (error: unknown) => (error as { code: string }).code,
  );
}

test.each([
  { answer: 'y', outcome: 'done' },
  { answer: 'YES', outcome: 'done' },
  { answer: '', outcome: 'CANCELLED' },
  { answer: 'n', outcome: 'CANCELLED' },
  { answer: 'yesterday', outcome: 'CANCELLED' },
  { answer: undefined, outcome: 'CANCELLED' },
])('the answer $answer is $outcome', async ({ answer, outcome }) => {
  expect(await ask(answer)).toBe(outcome);
});

test('--yes skips the prompt', async () => {
  const output = terminal();
  await confirm({ what, yes: true, input: terminal(), output });
  expect(output.read()).toBeNull();
});

test('without a terminal the step is refused, and the error names --yes', async () => {
  const asked = confirm({ what, yes: false, input: new PassThrough(), output: terminal() });
  await expect(asked).rejects.toMatchObject({ code: 'USAGE', remedy: expect.stringContaining('--yes') as unknown });
  await expect(asked).rejects.toMatchObject({ facts: { remedyZh: expect.stringContaining('--yes') as unknown } });
  await expect(asked).rejects.toMatchObject({ facts: { messageZh: expect.stringContaining(what.zh) as unknown } });
});

test('the message for logs and JSON is English in a Chinese terminal, too', async () => {
  vi.stubEnv('LC_ALL', 'zh_CN.UTF-8');
  onTestFinished(() => void vi.unstubAllEnvs());
  const asked = confirm({ what, yes: false, input: new PassThrough(), output: terminal() });
  await expect(asked).rejects.toMatchObject({ message: 'Confirmation needed: Three fulls are deleted.' });
});
