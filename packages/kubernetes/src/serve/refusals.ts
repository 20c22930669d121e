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

/** A failure that the client gets as a `Status`. Clients decide by its reason. Messages that imitate Kubernetes have only English. */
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

/** Returns the message for an attempt to write. `moment` names the point of the backups that the API serves. */
export function readOnly(moment: string): LocalizedText {
  return {
    en: `this is the past (${moment}), which is read-only. To change the running cluster, leave it, and run etcd-ops undelete or etcd-ops rollback`,
    zh: `这是过去的时刻（${moment}），只能读取。要修改运行中的集群，请先退出，再运行 etcd-ops undelete 或 etcd-ops rollback`,
  };
}

export function neverStored(what: string): StatusError {
  return new StatusError('BadRequest', {
    en: `${what} is not available for the past: etcd never had logs, metrics or running containers, so its backups have none`,
    zh: `过去的时刻不提供 ${what}：etcd 从不保存日志、指标或运行中的容器，因此备份中也没有`,
  });
}

/**
 * Returns the refusal of a request for the OpenAPI schema. kubectl and Helm ask for the schema before most writes, so this is where
 * they learn that writes are refused.
 */
export function noSchema(moment: string): LocalizedText {
  const { en, zh } = readOnly(moment);
  return { en: `backups have no OpenAPI schema, and ${en}`, zh: `备份中没有 OpenAPI schema；${zh}` };
}

export function unknownPath(): StatusError {
  return new StatusError('NotFound', 'the server could not find the requested resource');
}

export const NO_RIGHTS: LocalizedText = {
  en: 'RBAC is not evaluated for the past, so --as cannot tell what a user could do. To see the rights of that time, run kubectl get rolebindings,clusterrolebindings -A -o wide, and describe their roles',
  zh: '过去的时刻不评估 RBAC，因此 --as 无法说明某个用户当时能做什么。要查看当时的权限，请运行 kubectl get rolebindings,clusterrolebindings -A -o wide，再查看其中的角色',
};
