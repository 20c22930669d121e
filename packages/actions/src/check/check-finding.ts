import type { ErrorCode, EtcdOpsError, Remedy } from '@etcd-ops/core';
import { oneLine, type LocalizedText } from '@etcd-ops/texts';
import { failureLine, failureTexts } from '@etcd-ops/texts/failures';

/** The levels of a finding. `skip` means that the check could not run; it is reported, but does not affect the result. */
export const CHECK_LEVELS = ['ok', 'skip', 'warn', 'fail'] as const;
export type CheckLevel = (typeof CHECK_LEVELS)[number];

export interface CheckFinding {
  level: CheckLevel;
  /** The id in the form `<area>.<thing>`. Ids do not change between releases. */
  id: string;
  what: LocalizedText;
  /** What the check found, without a full stop. */
  why: LocalizedText;
  /** What to do about a warning or failure. */
  remedy?: Remedy;
  /** The error code of a warning or failure. It determines the command's exit code. */
  code?: ErrorCode;
  /** Whether the store supports the tested feature. It is set by the full probe, which tests every store feature that backups rely on. */
  answer?: 'yes' | 'no' | 'unknown';
}

/** The basic fields of a finding. `what` may be a plain string if it is the same in every language. */
type Found = Pick<CheckFinding, 'id' | 'why'> & { what: LocalizedText | string };
type Trouble = Found & Required<Pick<CheckFinding, 'remedy' | 'code'>>;

export const ok = (found: Found): CheckFinding => finding('ok', found);
export const skip = (found: Found): CheckFinding => finding('skip', found);
export const warn = (found: Trouble): CheckFinding => finding('warn', found);
export const fail = (found: Trouble): CheckFinding => finding('fail', found);

function finding(level: CheckLevel, { what, ...found }: Found): CheckFinding {
  return { level, ...found, what: typeof what === 'string' ? { en: what, zh: what } : what };
}

/** Converts an error to the parts of a finding: its message, its remedy and its code. */
export function findingOfFailure(failure: EtcdOpsError): Omit<Trouble, 'id' | 'what'> {
  const { en, zh } = failureLine(failure);
  return {
    why: { en: oneLine(en), zh: oneLine(zh) },
    remedy: (say) => failureTexts(failure, say).remedy,
    code: failure.code,
  };
}
