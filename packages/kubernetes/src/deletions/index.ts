export { findBeforeDelete, type BeforeDelete } from './before-delete.ts';
export { terminatingInPlan, terminatingNamespaces } from './terminating-namespaces.ts';
export { loadDeletions } from './load-deletions.ts';
export { loadSummaries, type Summaries } from './load-summaries.ts';
export type { ChangeSummary, KeyEvent, KeyWrite } from './change-summary.ts';
export type { ListedDeletion } from './list-deletions.ts';
export type { SummaryRemoval } from './summary-removals.ts';
export type { BackupHistory } from './backup-history.ts';
export {
  DELETION_KINDS,
  type DeletedKey,
  type Deletion,
  type DeletionScope,
  type HistoryRow,
  type HistorySegment,
  type RevisionTime,
  type TargetDeletions,
} from './deletion-types.ts';
