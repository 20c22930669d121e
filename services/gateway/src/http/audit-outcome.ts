import { ERROR_CODES, type ErrorCode } from '@etcd-ops/core';
import type { AuditPage } from '@etcd-ops/http-api';
import type { Language, LocalizedText } from '@etcd-ops/texts';
import { generalTexts } from '@etcd-ops/texts/failures';
import { HttpProblem, isRefusalCode, type RefusalCode } from './refusal.ts';

/** The texts for refusals whose own message addresses the user who was refused. */
const ABOUT_OTHERS: Partial<Record<RefusalCode, LocalizedText>> = {
  SIGN_IN_NEEDED: { en: 'The user was not signed in', zh: '用户未登录' },
  NOT_ALLOWED: { en: 'The role does not allow this action', zh: '该角色无权执行此操作' },
  CLUSTER_HIDDEN: { en: 'The user has no access to this cluster', zh: '该用户无权访问此集群' },
  VALUES_HIDDEN: { en: 'The role cannot read values', zh: '该角色无权查看 value' },
  SECRET_HIDDEN: { en: 'The role cannot read Secrets', zh: '该角色无权查看 Secret' },
  TOO_MANY_GROUPS: { en: "The sign-in provider did not send the user's groups", zh: '登录服务未提供该用户所属的组' },
  PROVIDER_FAILED: { en: 'The sign-in provider did not confirm the user', zh: '登录服务未能确认该用户的身份' },
};
/** The errors of etcd and the services which mean that a request was not accepted. */
const REFUSING_ERRORS: readonly string[] = ['USAGE', 'ETCD_AUTH', 'TARGET_REFUSED'] satisfies ErrorCode[];

/** Describes the outcome of an audit entry in words, unless it is `ok`. */
export function describeOutcome(outcome: string, language: Language): Pick<AuditPage['actions'][number], 'problem'> {
  if (outcome === 'ok') return {};
  if (isRefusalCode(outcome)) {
    const { status, message } = new HttpProblem(outcome).facts;
    return { problem: { isRefusal: status < 500, text: (ABOUT_OTHERS[outcome] ?? message)[language] } };
  }
  // A newer service may have recorded a code that this version does not know.
  const text = Object.hasOwn(ERROR_CODES, outcome) ? generalTexts(outcome as ErrorCode).why[language] : outcome;
  return { problem: { isRefusal: REFUSING_ERRORS.includes(outcome), text } };
}
