export {
  checkCluster,
  verdictOfCheck,
  type CheckRequest,
  type CheckResult,
  type ServicesReport,
} from './check-cluster.ts';
export { CHECK_LEVELS, type CheckFinding } from './check-finding.ts';
export type { OffsiteStore } from './check-offsite.ts';
export { isOnlyHint } from './probe-problems.ts';
export { requireWritableStore } from './writable-store.ts';
