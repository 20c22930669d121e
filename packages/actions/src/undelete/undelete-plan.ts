import type { UndeleteStep } from '@etcd-ops/kubernetes/undelete';
import type { Past } from './read-past.ts';
import type { UndeleteRequest } from './undelete-request.ts';
import type { UndeleteResult } from './undelete-result.ts';

export interface UndeletePlan {
  request: UndeleteRequest;
  past: Past;
  steps: readonly UndeleteStep[];
  /** What front doors show. */
  result: UndeleteResult;
  /** Identifies the plan for a client that confirms it in a second request; see `confirmedPlan`. */
  confirmation: string;
}
