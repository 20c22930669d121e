import type { LocalizedText } from '@etcd-ops/core';

const CODES = {
  BadRequest: 400,
  Unauthorized: 401,
  Forbidden: 403,
  NotFound: 404,
  NotAcceptable: 406,
  Expired: 410,
  InternalError: 500,
};

/**
 * An error that is sent to the client as a Kubernetes `Status`. Clients decide what to do from its `reason` field. Messages that imitate
 * Kubernetes' own messages are not translated.
 */
export class StatusError extends Error {
  readonly reason: keyof typeof CODES;
  readonly code: number;
  readonly text: LocalizedText;
  readonly details: Readonly<Record<string, string>>;

  constructor(reason: keyof typeof CODES, message: string | LocalizedText, details: StatusError['details'] = {}) {
    const text = typeof message === 'string' ? { en: message, zh: message } : message;
    super(text.en);
    this.reason = reason;
    this.code = CODES[reason];
    this.text = text;
    this.details = details;
  }
}

/** Returns the error message for a write request. `moment` describes the point in time that the API serves. */
export function readOnly(moment: string): LocalizedText {
  return {
    en: `this is a read-only view of a past state (${moment}). To change the running cluster, leave this view, and run etcd-ops undelete or etcd-ops rollback`,
    zh: `这是过去某个时间点（${moment}）的只读视图。要修改运行中的集群，请先退出，再运行 etcd-ops undelete 或 etcd-ops rollback`,
  };
}

export function neverStored(what: string): StatusError {
  return new StatusError('BadRequest', {
    en: `${what} is not available for a past state: etcd does not store logs, metrics or running containers, so they are not in the backups`,
    zh: `过去的时间点不提供 ${what}：etcd 不保存日志、指标或运行中的容器，因此备份中也没有`,
  });
}

/**
 * Returns the error message for a request for the OpenAPI schema. kubectl and Helm request the schema before most writes, so this message
 * also explains that writes are rejected.
 */
export function noSchema(moment: string): LocalizedText {
  const { en, zh } = readOnly(moment);
  return { en: `backups have no OpenAPI schema, and ${en}`, zh: `备份中没有 OpenAPI schema；${zh}` };
}

export function unknownPath(): StatusError {
  return new StatusError('NotFound', 'the server could not find the requested resource');
}

export const NO_RIGHTS: LocalizedText = {
  en: 'RBAC is not evaluated for a past state, so --as cannot show what a user was allowed to do. To see the permissions at that time, run kubectl get rolebindings,clusterrolebindings -A -o wide, and then run kubectl describe on the listed roles',
  zh: '过去的时间点不评估 RBAC，因此 --as 无法说明某个用户当时能做什么。要查看当时的权限，请运行 kubectl get rolebindings,clusterrolebindings -A -o wide，再查看其中的角色',
};
