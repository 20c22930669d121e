import { createInterface } from 'node:readline/promises';
import type { Readable, Writable } from 'node:stream';
import { EtcdOpsError } from '@etcd-ops/core';
import { type LocalizedText, ownText, visible, withCommandPrefix } from '@etcd-ops/texts';

export interface ConfirmOptions {
  /** Describes what will happen, as a sentence: `3 full snapshots and 12 deltas of prod will be deleted.` */
  what: LocalizedText;
  yes: boolean;
  input?: Readable & { isTTY?: boolean };
  output?: Writable & { isTTY?: boolean };
}

/**
 * Asks for confirmation on the terminal before data is destroyed, unless --yes is given.
 * @throws EtcdOpsError USAGE without a terminal and without --yes; CANCELLED when the answer was no.
 */
export async function confirm({
  what,
  yes,
  input = process.stdin,
  output = process.stderr,
}: ConfirmOptions): Promise<void> {
  if (yes) return;
  if (!isTerminal(input, output)) {
    throw new EtcdOpsError('USAGE', {
      message: { en: `Confirmation needed: ${what.en}`, zh: `没有终端，无法请求确认：${what.zh}` },
      cause: new Error('Without a terminal, the command cannot ask for confirmation.'),
      remedy: { en: 'Add --yes to confirm.', zh: '请加上 --yes 以确认。' },
    });
  }
  if (await askYesOrNo({ en: `${what.en}\nContinue?`, zh: `${what.zh}\n是否继续？` }, { input, output })) return;
  throw new EtcdOpsError('CANCELLED', { message: 'Nothing was done: the answer was not yes' });
}

/** Returns whether the user can be prompted. Callers use this before asking a question for which --yes provides no answer. */
export function canAsk({ yes }: { yes: boolean }): boolean {
  return !yes && isTerminal(process.stdin, process.stderr);
}

function isTerminal(input: { isTTY?: boolean }, output: { isTTY?: boolean }): boolean {
  return input.isTTY === true && output.isTTY === true;
}

export async function askYesOrNo(
  question: LocalizedText,
  terminal: { input: Readable; output: Writable } = { input: process.stdin, output: process.stderr },
): Promise<boolean> {
  return /^y(es)?$/i.test(await ask(`${ownText(question)} [y/N] `, terminal));
}

/** Lets the user choose on the terminal, by number or by name. There is no default choice. */
export async function choose({ what, choices }: { what: LocalizedText; choices: readonly string[] }): Promise<string> {
  const lines = [ownText(what), ...choices.map((choice, index) => `  ${index + 1}  ${choice}`)];
  const answer = await ask(`${lines.join('\n')}\n[1-${choices.length}] `, {
    input: process.stdin,
    output: process.stderr,
  });
  const chosen = choices.find((choice, index) => answer === choice || answer === String(index + 1));
  if (chosen !== undefined) return chosen;
  throw new EtcdOpsError('CANCELLED', { message: 'Nothing was done: the answer was none of the choices' });
}

/** Prompts for one line. A closed terminal or Ctrl-C gives an empty answer. */
async function ask(question: string, terminal: { input: Readable; output: Writable }): Promise<string> {
  const prompt = createInterface(terminal);
  try {
    const ended = new AbortController();
    prompt.once('close', () => ended.abort());
    // `visible` escapes control characters, because the question may quote a key or a path.
    const shownQuestion = visible(withCommandPrefix(question));
    return (await prompt.question(shownQuestion, { signal: ended.signal }).catch(() => '')).trim();
  } finally {
    prompt.close();
  }
}
