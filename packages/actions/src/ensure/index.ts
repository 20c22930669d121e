export { applyEnsure, ensureResult, type Ensured } from './apply-ensure.ts';
export { ensureResultSchema } from './ensure-result.ts';
export { planEnsure, type EnsureContext } from './plan-ensure.ts';
