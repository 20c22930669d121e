import { EtcdOpsError, type ErrorCode, type FailureFacts } from '@etcd-ops/core';
import { shellLine, type LocalizedText } from '@etcd-ops/texts';
import type { Advice, WayOut } from './assessment.ts';

/**
 * Renders a remedy as sentences: its manual step, and then its commands.
 * @param flags The connection flags that the user gave, such as `--endpoints`. They are appended to each command.
 */
export function describeWayOut(wayOut: WayOut, flags: readonly string[] = []): LocalizedText {
  const { manual, command, alternative, choices = [] } = wayOut;
  const commands = [...choices, command, alternative]
    .filter((one) => one !== undefined)
    .map(({ lead, words }) => {
      const line = `\`${shellLine(['etcd-ops', ...words, ...flags])}\``;
      return { en: `${lead.en}: ${line}.`, zh: `${lead.zh}：${line}。` };
    });
  const sentences = [...(manual === undefined ? [] : [manual.text]), ...commands];
  return { en: sentences.map(({ en }) => en).join(' '), zh: sentences.map(({ zh }) => zh).join('') };
}

export function describeAdvice(advice: Advice, flags: readonly string[] = []): LocalizedText {
  const { en, zh } = describeWayOut(advice, flags);
  return { en: `${advice.message.en} ${en}`, zh: `${advice.message.zh}${zh}` };
}

export interface AdvisedErrorDetails {
  message: LocalizedText;
  wayOut: WayOut;
  facts?: FailureFacts;
  cause?: unknown;
}

/** An error that carries its remedy as a command, so that the caller can add the user's flags to it. */
export class AdvisedError extends EtcdOpsError {
  readonly details: AdvisedErrorDetails;

  constructor(code: ErrorCode, details: AdvisedErrorDetails, flags: readonly string[] = []) {
    const { message, wayOut, facts, cause } = details;
    const remedy = describeWayOut(wayOut, flags);
    super(code, { message, ...(remedy.en === '' ? {} : { remedy }), facts: facts ?? {}, cause });
    this.details = details;
  }

  withFlags(flags: readonly string[]): AdvisedError {
    return new AdvisedError(this.code, this.details, flags);
  }
}
