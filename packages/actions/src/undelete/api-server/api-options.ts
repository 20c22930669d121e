import type { UndeleteRequestOptions } from '@etcd-ops/bus';
import { SelectionError } from '../../selection/selection-error.ts';
import { wantsGenerated, type UndeleteRequest } from '../undelete-request.ts';

/** Options that do not work through an API server. `apiOptions` refuses the first, and `checkDestination` and the flags the second. */
type RefusedOption = 'cancelDeletion' | 'toPrefix';
/**
 * Options that have no effect on a plan for an API server. The caller has chosen the API server, which may be of any cluster, and
 * which assigns leases, versions and addresses itself.
 */
export type IdleOption = 'kubeTarget' | 'allowOtherCluster' | 'accept' | 'leasedKeys' | 'leaseUnknownTtlSeconds';

export interface ApiOptions {
  generated: boolean;
  orphans: boolean;
  overwrite: boolean;
  toNamespace: string | undefined;
}

/**
 * Returns the options of a plan for an API server. A new option of undelete compiles only when it is passed on, refused or called idle.
 * @throws SelectionError
 */
export function apiOptions(request: UndeleteRequest): ApiOptions {
  if (request.cancelDeletion === true) {
    throw new SelectionError(
      { en: 'An API server cannot cancel a deletion', zh: 'API server 无法取消删除' },
      {
        en: 'Use --cancel-deletion with the endpoints of etcd, without --kubeconfig and --kube-target.',
        zh: '请对 etcd 的 endpoints 使用 --cancel-deletion，不要同时使用 --kubeconfig 或 --kube-target。',
      },
    );
  }
  return {
    generated: wantsGenerated(request),
    orphans: request.orphans ?? false,
    overwrite: request.overwrite ?? false,
    toNamespace: request.toNamespace,
  } satisfies Record<Exclude<keyof UndeleteRequestOptions, RefusedOption | IdleOption>, unknown>;
}
