import type { RollbackRequestOptions } from '@etcd-ops/bus';
import { apiOptions, type ApiOptions, type IdleOption } from '../../undelete/api-server/api-options.ts';
import { requestFields } from '../../undelete/undelete-request.ts';
import type { RollbackRequest } from '../rollback-request.ts';

/** These guard and pin a rollback in the same way for both targets. */
type CommonOption = 'allowDelete' | 'keep' | 'withoutPin' | 'pinSeconds' | 'waitSeconds' | 'allowOtherCluster';

/**
 * Returns the options of a plan for an API server. A new option of rollback compiles only when it is passed on or accounted for here.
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
