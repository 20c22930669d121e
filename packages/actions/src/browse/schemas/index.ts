export { keySchema, LISTED_KEYS_MAX, momentIdSchema, revisionSchema, timeSchema } from './common.ts';
export { type Deleted, type DeletedQuery, deletedQuerySchema, deletedSchema } from './deleted.ts';
export {
  type FindMomentQuery,
  type Moment,
  type Opening,
  type SearchPage,
  type SearchQuery,
  type Selection,
  type TreeItem,
  type TreePage,
  type TreeQuery,
  type ValueSearchQuery,
  findMomentQuerySchema,
  momentSchema,
  openingSchema,
  searchPageSchema,
  searchQuerySchema,
  treePageSchema,
  treeQuerySchema,
  valueSearchQuerySchema,
} from './moments.ts';
export {
  type SnapshotPlan,
  type SnapshotQuery,
  type SnapshotState,
  snapshotPlanSchema,
  snapshotQuerySchema,
  snapshotStateSchema,
} from './snapshots.ts';
export {
  type Activity,
  type ActivityQuery,
  type Cluster,
  type Point,
  type Timeline,
  activityQuerySchema,
  activitySchema,
  clusterSchema,
  timelineSchema,
} from './timeline.ts';
export { type PlanRequest, type UndeleteSummary, planRequestSchema, undeleteSummarySchema } from './undelete-plan.ts';
export {
  type Usage,
  type UsageAmounts,
  type UsagePart,
  type UsageQuery,
  liveUsageQuerySchema,
  usageQuerySchema,
  usageSchema,
} from './usage.ts';
export {
  type FieldChange,
  type History,
  type HistoryQuery,
  type ShownValue,
  type Value,
  type ValueQuery,
  historyQuerySchema,
  historySchema,
  valueQuerySchema,
  valueSchema,
} from './values.ts';
