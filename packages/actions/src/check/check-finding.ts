import type { ErrorCode, EtcdOpsError } from '@etcd-ops/core';
import type { Language, LocalizedText } from '@etcd-ops/texts';
import { describeFailureIn, failureLine } from '@etcd-ops/texts/failures';

/** `skip`: could not be checked; it is reported but does not affect the result. */
export const CHECK_LEVELS = ['ok', 'skip', 'warn', 'fail'] as const;
export type CheckLevel = (typeof CHECK_LEVELS)[number];

/** Result of one check. */
export interface CheckFinding {
  level: CheckLevel;
  /** `<area>.<thing>`: stable across versions, for programs. */
  id: string;
  /** Name of the checked item, for people. */
  what: string;
  /** What the check found, without a full stop. */
  why: string;
  /** What to do; set for warnings and failures. */
  remedy?: string;
  /** Determines the exit code; set for warnings and failures. */
  code?: ErrorCode;
  /** The same texts in Chinese; not in the JSON. */
  zh: { what: string; why: string; remedy?: string };
}

/** A plain string is the same in every language. */
type Text = LocalizedText | string;

interface Facts {
  id: string;
  what: Text;
  why: LocalizedText;
}

interface Trouble extends Facts {
  remedy: LocalizedText;
  code: ErrorCode;
}

export const ok = (facts: Facts): CheckFinding => finding('ok', facts);
export const skip = (facts: Facts): CheckFinding => finding('skip', facts);
export const warn = (facts: Trouble): CheckFinding => finding('warn', facts);
export const fail = (facts: Trouble): CheckFinding => finding('fail', facts);

function finding(level: CheckLevel, { id, what, why, remedy, code }: Facts & Partial<Trouble>): CheckFinding {
  const texts = (language: Language): CheckFinding['zh'] => {
    const say = (text: Text): string => (typeof text === 'string' ? text : text[language]);
    return { what: say(what), why: say(why), ...(remedy === undefined ? {} : { remedy: say(remedy) }) };
  };
  return { level, id, ...texts('en'), ...(code === undefined ? {} : { code }), zh: texts('zh') };
}

/** Returns what a failure says, and what to do about it, in both languages. */
export function failureTexts(failure: EtcdOpsError): { why: LocalizedText; remedy: LocalizedText; code: ErrorCode } {
  const { remedy } = describeFailureIn('zh', failure)!;
  return {
    why: failureLine(failure),
    remedy: { en: failure.remedy, zh: remedy },
    code: failure.code,
  };
}
