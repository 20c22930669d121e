import {
  EtcdOpsError,
  type ErrorCode,
  type FailureFacts,
  renderOn,
  shellSurface,
  PLAIN_SURFACE,
  type Remedy,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { Advice, WayOut } from './assessment.ts';

/** Renders a remedy as sentences: its manual step, and then its commands. */
export function describeWayOut(wayOut: WayOut, say = PLAIN_SURFACE): LocalizedText {
  const { manual, command, alternative, choices = [] } = wayOut;
  const commands = [...choices, command, alternative]
    .filter((one) => one !== undefined)
    .map(({ lead, words }) => {
      const line = say.command(...words);
      return { en: `${lead.en}: ${line}.`, zh: `${lead.zh}：${line}。` };
    });
  const sentences = [...(manual === undefined ? [] : [renderOn(manual.text, say)]), ...commands];
  return { en: sentences.map(({ en }) => en).join(' '), zh: sentences.map(({ zh }) => zh).join('') };
}

export function remedyOfWayOut(wayOut: WayOut): Remedy | undefined {
  return describeWayOut(wayOut).en === '' ? undefined : (say) => describeWayOut(wayOut, say);
}

export function describeAdvice(advice: Advice, flags: readonly string[] = []): LocalizedText {
  const { en, zh } = describeWayOut(
    advice,
    shellSurface(() => flags),
  );
  return { en: `${advice.message.en} ${en}`, zh: `${advice.message.zh}${zh}` };
}

export interface AdvisedErrorDetails {
  message: LocalizedText;
  wayOut: WayOut;
  facts?: FailureFacts;
  cause?: unknown;
}

export class AdvisedError extends EtcdOpsError {
  readonly details: AdvisedErrorDetails;

  /** @param flags The connection flags to append to suggested commands, if those would not otherwise identify the cluster. */
  constructor(code: ErrorCode, details: AdvisedErrorDetails, flags?: readonly string[]) {
    const { message, wayOut, facts = {}, cause } = details;
    const remedy = remedyOfWayOut(wayOut);
    const say = flags && shellSurface(() => flags);
    super(code, { message, ...(remedy && { remedy: say ? renderOn(remedy, say) : remedy }), facts, cause });
    this.details = details;
  }
}
