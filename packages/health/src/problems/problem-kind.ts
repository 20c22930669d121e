import type { Failure } from '@etcd-ops/bus';
import { ERROR_CODES, EtcdOpsError, type ErrorCode, type Remedy, renderOn } from '@etcd-ops/core';
import { oneLine, type LocalizedText } from '@etcd-ops/texts';
import { failureLineZh, failureTexts, withDetailsOf } from '@etcd-ops/texts/failures';

/** A problem is `critical` only while it explains a critical outcome. */
export const SEVERITIES = ['critical', 'warning'] as const;
export type Severity = (typeof SEVERITIES)[number];

export interface ProblemTexts {
  /** One sentence that says what is wrong. It must not say how long ago something happened, so that it changes only with the facts. */
  message: LocalizedText;
  /** What the user should do. If `lead` is not set, this text ends with a colon, because the suggested command is printed after it. */
  advice: Remedy;
  /**
   * The last sentence of the advice, for a problem whose suggested command is `check`. It ends with a colon, and introduces that command.
   * It is omitted when `check` itself shows the problem.
   */
  lead?: LocalizedText;
  /** The arguments after `etcd-ops`, without the flags that connect to the cluster. */
  command: readonly string[];
  /** The section of the manual for these facts, if it is not the usual one of this kind of problem. */
  page?: ProblemKind<never>['page'];
}

export interface ProblemKind<Facts> {
  /** The page or section of the manual, as a path below `docs/operations`. The Chinese translation of the page has the same anchor. */
  page: `${string}.md${string}`;
  describe: (facts: Facts) => ProblemTexts;
}

/** Declares a kind of problem. It returns its argument unchanged, and exists only to infer the type of the facts. */
export function problemKind<Facts = object>(kind: ProblemKind<Facts>): ProblemKind<Facts> {
  return kind;
}

/** Returns the cause and the remedy of a failure that a service has reported. The cause has no full stop at its end. */
export function describeCause(failure: Failure): { cause: LocalizedText; remedy: Remedy } {
  const { code, facts } = failure;
  const message = oneLine(failure.message).replace(/\.$/, '');
  const withCode = (zh: string): LocalizedText => ({ en: `${message} (${code})`, zh: `${zh}（${code}）` });
  // A newer service may send error codes that this version does not know.
  if (!Object.hasOwn(ERROR_CODES, code)) {
    const [en, zh] = ['The log of the daemon has the details.', '详情见守护进程的日志。'];
    return { cause: withCode(withDetailsOf(message, '未知错误')), remedy: { en: failure.remedy ?? en, zh } };
  }
  const sentRemedy = failure.remedy === undefined ? {} : { remedy: failure.remedy };
  const error = EtcdOpsError.relayed(code as ErrorCode, { message, facts: facts ?? {}, ...sentRemedy });
  return { cause: withCode(failureLineZh(error)), remedy: (say) => failureTexts(error, say).remedy };
}

/** Returns the whole advice of a problem, up to the colon before its command. */
export function adviceWithLead({ advice, lead }: ProblemTexts): Remedy {
  if (lead === undefined) return advice;
  return (say) => {
    const { en, zh } = renderOn(advice, say);
    return { en: en === '' ? lead.en : `${en} ${lead.en}`, zh: `${zh}${lead.zh}` };
  };
}
