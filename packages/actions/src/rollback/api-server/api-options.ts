import type { RollbackRequestOptions } from '@etcd-ops/bus';
import { apiOptions, type ApiOptions, type IdleOption } from '../../undelete/api-server/api-options.ts';
import { requestFields } from '../../undelete/undelete-request.ts';
import type { RollbackRequest } from '../rollback-request.ts';

/** Options that the rollback handles itself, whether it writes to etcd or to an API server. */
type CommonOption = 'allowDelete' | 'keep' | 'withoutPin' | 'pinSeconds' | 'waitSeconds' | 'allowOtherCluster';

/**
 * Converts a rollback request to the options for planning its writes through a Kubernetes API server. The `satisfies` clause causes a
 * compile error if a new request option is not handled. Each option must be passed on, or be listed in `CommonOption` or `IdleOption`. An
 * `IdleOption` has no effect on an API server.
 * @throws SelectionError as `apiOptions`.
 */
export function rollbackApiOptions(request: RollbackRequest): ApiOptions {
  const { generated, orphans, cancelDeletion, kind, keys } = request;
  const passed = { generated, orphans, cancelDeletion } satisfies Record<
    Exclude<keyof RollbackRequestOptions, CommonOption | IdleOption>,
    unknown
  >;
  return apiOptions(requestFields({ ...passed, kind, keys, overwrite: true }));
}
