import { confirm, isCancel, password, select, text } from '@clack/prompts';
import { EtcdOpsError, plainValue } from '@etcd-ops/core';
import { ownText, type LocalizedText } from '@etcd-ops/texts';
import { refuseComment } from '../recover/recovery-key.ts';

/** Each answer is undefined if it was left empty, or if the call is not interactive. */
export interface Questions {
  text(question: LocalizedText): Promise<string | undefined>;
  /** The answer is not shown. With `skipsComments`, a whole file may be pasted, whose first lines begin with #. */
  secret(question: LocalizedText, options?: { skipsComments: boolean }): Promise<string | undefined>;
  choice(question: LocalizedText, choices: readonly string[]): Promise<string | undefined>;
  yesOrNo(question: LocalizedText, preselected: boolean): Promise<boolean | undefined>;
}

const unanswered = async (): Promise<undefined> => undefined;
export const NON_INTERACTIVE: Questions = {
  text: unanswered,
  secret: unanswered,
  choice: unanswered,
  yesOrNo: unanswered,
};

const about = (question: LocalizedText) => ({ message: ownText(question), output: process.stderr });

/** Ctrl-C throws EtcdOpsError CANCELLED. */
export const TERMINAL: Questions = {
  text: async (question) => typed(await text(about(question))),
  secret: async (question, options) => {
    const validate = options?.skipsComments === true ? refuseComment : () => undefined;
    return typed(await password({ ...about(question), validate, clearOnError: true }));
  },
  choice: async (question, choices) =>
    answered(await select({ ...about(question), options: choices.map((value) => ({ value })) })),
  yesOrNo: async (question, initialValue) => {
    const labels = { active: ownText({ en: 'Yes', zh: '是' }), inactive: ownText({ en: 'No', zh: '否' }) };
    return answered(await confirm({ ...about(question), ...labels, initialValue }));
  },
};

/** Returns the failure for an answer that is needed and was not given. */
export function missingAnswer(message: LocalizedText, flags: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy: { en: `Give ${flags}.`, zh: `请给出 ${flags}。` } });
}

export function declined(): EtcdOpsError {
  return new EtcdOpsError('CANCELLED', { message: { en: 'Nothing was set up', zh: '未做任何设置' } });
}

function typed(answer: string | symbol | undefined): string | undefined {
  return plainValue(answered(answer) ?? '') || undefined;
}

function answered<Answer>(answer: Answer): Exclude<Answer, symbol> {
  if (isCancel(answer)) throw declined();
  return answer as Exclude<Answer, symbol>;
}
