import type { UndeleteRequestOptions } from '@etcd-ops/bus';
import { SelectionError } from '../../selection/selection-error.ts';
import { wantsGenerated, type UndeleteRequest } from '../undelete-request.ts';

/**
 * Options that do not work through an API server. `apiOptions` rejects `cancelDeletion`. `checkDestination` and the flag parser reject
 * `toPrefix`.
 */
type RefusedOption = 'cancelDeletion' | 'toPrefix';
/**
 * Options that have no effect when writing through an API server. `kubeTarget` has already been used to choose the API server.
 * `allowOtherCluster` is not needed, because the API server may belong to any cluster. The other options concern leases, versions and
 * addresses, which the API server assigns itself.
 */
export type IdleOption = 'kubeTarget' | 'allowOtherCluster' | 'accept' | 'leasedKeys' | 'leaseUnknownTtlSeconds';

export interface ApiOptions {
  /** Also restores objects that controllers generate, such as the pods of a Deployment. */
  generated: boolean;
  /** Also restores objects whose owners are gone, without their ownerReferences. */
  orphans: boolean;
  overwrite: boolean;
  toNamespace: string | undefined;
}

/**
 * Converts an undelete request to the options for planning its writes through a Kubernetes API server. The `satisfies` clause fails to
 * compile if a new option is neither passed on nor listed in one of the two types above.
 * @throws SelectionError
 */
export function apiOptions(request: UndeleteRequest): ApiOptions {
  if (request.cancelDeletion === true) {
    throw new SelectionError(
      { en: 'A deletion cannot be cancelled through an API server', zh: '无法通过 API server 取消删除' },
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
