import { createInterface } from 'node:readline/promises';
import type { Readable, Writable } from 'node:stream';
import { EtcdOpsError } from '@etcd-ops/core';
import { type LocalizedText, ownText } from '@etcd-ops/texts';

export interface ConfirmOptions {
  /** Describes what will happen, as a sentence: `3 fulls and 12 deltas of prod are deleted.` */
  what: LocalizedText;
  /** The value of --yes. */
  yes: boolean;
  input?: Readable & { isTTY?: boolean };
  output?: Writable & { isTTY?: boolean };
}

/**
 * Asks for confirmation on the terminal before data is destroyed; only `y` and `yes` count as consent. Without a terminal, `--yes` is
 * required.
 * @throws EtcdOpsError USAGE without a terminal and without --yes; CANCELLED when the answer was no.
 */
export async function confirm({
  what,
  yes,
  input = process.stdin,
  output = process.stderr,
}: ConfirmOptions): Promise<void> {
  if (yes) return;
  if (input.isTTY !== true || output.isTTY !== true) {
    throw new EtcdOpsError('USAGE', {
      message: { en: `Confirmation needed: ${what.en}`, zh: `没有终端，无法请求确认：${what.zh}` },
      cause: new Error('Without a terminal, the command cannot ask for confirmation.'),
      remedy: { en: 'Add --yes to confirm.', zh: '请加上 --yes 以确认。' },
    });
  }
  const prompt = createInterface({ input, output });
  try {
    const ended = new AbortController();
    // A closed terminal or Ctrl-C counts as no.
    prompt.once('close', () => ended.abort());
    const question = ownText({ en: 'Go on?', zh: '是否继续？' });
    const answer = await prompt
      .question(`${ownText(what)}\n${question} [y/N] `, { signal: ended.signal })
      .catch(() => '');
    if (/^y(es)?$/i.test(answer.trim())) return;
  } finally {
    prompt.close();
  }
  throw new EtcdOpsError('CANCELLED', { message: 'Nothing was done: the answer was not yes' });
}
