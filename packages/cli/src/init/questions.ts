import { confirm, isCancel, password, select, text } from '@clack/prompts';
import { EtcdOpsError, plainValue } from '@etcd-ops/core';
import { ownText, type LocalizedText } from '@etcd-ops/texts';
import { askKey } from '../output/ask-key.ts';
import { runPrompt, type Terminal } from '../output/prompt-input.ts';

/** The prompts of `etcd-ops init`. An answer is undefined if it was left empty, or if the call is not interactive. */
export interface Questions {
  text(question: LocalizedText): Promise<string | undefined>;
  /** The answer is not shown. */
  secret(question: LocalizedText): Promise<string | undefined>;
  /** Prompts for a private key. The user may paste the whole key file. */
  key(question: LocalizedText): Promise<string | undefined>;
  choice(question: LocalizedText, choices: readonly string[]): Promise<string | undefined>;
  yesOrNo(question: LocalizedText, preselected: boolean): Promise<boolean | undefined>;
}

const unanswered = async (): Promise<undefined> => undefined;
export const NON_INTERACTIVE: Questions = {
  text: unanswered,
  secret: unanswered,
  key: unanswered,
  choice: unanswered,
  yesOrNo: unanswered,
};

const promptOptions = (question: LocalizedText, terminal: Terminal) => ({ message: ownText(question), ...terminal });

/** The prompts on a terminal. Ctrl-C and Ctrl-D throw EtcdOpsError CANCELLED. */
export const TERMINAL: Questions = {
  text: async (question) => textAnswer(await runPrompt((terminal) => text(promptOptions(question, terminal)))),
  secret: async (question) => textAnswer(await runPrompt((terminal) => password(promptOptions(question, terminal)))),
  key: async (question) => textAnswer(await askKey(question)),
  choice: async (question, choices) => {
    const options = choices.map((value) => ({ value }));
    return throwIfCancelled(await runPrompt((terminal) => select({ ...promptOptions(question, terminal), options })));
  },
  yesOrNo: async (question, initialValue) => {
    const labels = { active: ownText({ en: 'Yes', zh: '是' }), inactive: ownText({ en: 'No', zh: '否' }) };
    return throwIfCancelled(
      await runPrompt((terminal) => confirm({ ...promptOptions(question, terminal), ...labels, initialValue })),
    );
  },
};

/** Returns the error for a required answer that is missing. Its remedy names the flags that provide the answer. */
export function missingAnswer(message: LocalizedText, flags: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy: { en: `Pass ${flags}.`, zh: `请给出 ${flags}。` } });
}

export function declined(): EtcdOpsError {
  return new EtcdOpsError('CANCELLED', { message: { en: 'Nothing was set up', zh: '未做任何设置' } });
}

function textAnswer(answer: string | symbol | undefined): string | undefined {
  return plainValue(throwIfCancelled(answer) ?? '') || undefined;
}

function throwIfCancelled<Answer>(answer: Answer): Exclude<Answer, symbol> {
  if (isCancel(answer)) {
    throw new EtcdOpsError('CANCELLED', {
      message: {
        en: 'A question was not answered, so the setup is not complete',
        zh: '有问题未得到回答，因此设置尚未完成',
      },
    });
  }
  return answer as Exclude<Answer, symbol>;
}
