/**
 * Everything that etcd-ops sends through or keeps in NATS: the event streams of captured changes, the task queue, the state in KV buckets,
 * the request API, the NATS permissions, and the daemon's private nats-server. docs/internals/MESSAGES.md specifies the messages.
 */
export { awaitReplicas } from './await-replicas.ts';
export { Bus, connectBus, withoutCredentials, type BusOptions } from './connection.ts';
export { type Stored } from './documents.ts';
export {
  attemptKey,
  cancellationKey,
  AUDIT_STREAM,
  bucketStream,
  clusterOfStream,
  JOBS_BUCKET,
  apiSubject,
  clusterKey,
  clusterOfTask,
  clusterToken,
  CLUSTERS_BUCKET,
  DEAD_STREAM,
  DEAD_SUBJECTS,
  deadSubject,
  DISPATCHED_KINDS,
  DONE_SUBJECTS,
  doneSubject,
  eventsStream,
  eventsSubject,
  HISTORY_STREAM,
  jobKey,
  deletionWatchKey,
  lastDoneKey,
  mirrorKey,
  mirrorsPrefix,
  noticesKey,
  NOTICES_PREFIX,
  NOTIFY_DURABLE,
  SENDER_KEY,
  OWNERS_BUCKET,
  instancesPrefix,
  pageSubject,
  positionKey,
  PROGRESS_SUBJECTS,
  progressSubject,
  TASK_KINDS,
  taskDurable,
  TASKS_STREAM,
  taskSubject,
  watcherKey,
  WATCHERS_PREFIX,
  type DispatchedKind,
  type TaskKind,
  ANY_POOL,
} from './names.ts';
export {
  deletionWatches,
  attempts,
  cancellations,
  clusterSpecs,
  consoleUsers,
  endedSessions,
  jobs,
  lastDone,
  mirrorReports,
  instances,
  ownerNames,
  owners,
  positions,
  noticeRecords,
  senderLeases,
} from './state.ts';
export { forgetRemovedCluster } from './forget-cluster.ts';
export { readDelivery, recordDelivery } from './delivery.ts';
export { askFleetPage } from './services/ask-fleet-page.ts';
export { seenShape } from './messages/console-action.ts';
export { readActions } from './read-actions.ts';
export { connectToDaemon } from './private-server/connect-to-daemon.ts';
export { recordAction } from './record-action.ts';
export { type ConsoleUser } from './messages/console-user.ts';
export {
  ensureConsoleTopology,
  ensureEventStream,
  ensureStreamSize,
  ensureTopology,
  fixedStreams,
  removeEventStream,
  SESSION_AGE_MS_MAX,
  WATCHER_SILENCE_MS,
  type StreamSize,
  OWNER_TTL_MS,
} from './topology.ts';
export { observeStreams, type ObservedStream } from './observe-streams.ts';
export { BUS_READS, retryRead } from './retry-read.ts';
export { adviseHigherLimit } from './storage-limit.ts';
export {
  checkOverReserved,
  checkStandalone,
  isOverCapacity,
  measureUnreservedBytes,
  REPLICAS_MAX,
} from './stream-capacity.ts';

export { type Expectation } from './events/accept-event.ts';
export { EventAssembler, type EventRead } from './events/event-assembler.ts';
export { decodeHeaders } from './events/event-codec.ts';
export { type EventMessage, type StartEvent } from './events/event-message.ts';
export { EventWriter, type Blocked } from './events/event-writer.ts';
export { lastEvent, type StreamHeaders } from './events/last-event.ts';
export { type Beginning, type LastEvent } from './events/stream-follower.ts';
export { connectStream, isReached, type StreamConnection } from './events/stream-connection.ts';
export { type Skipped } from './events/part-joiner.ts';
export { isAlarming, readEvents } from './events/read-events.ts';
export { flushEvents, type FlushOptions } from './events/flush-events.ts';
export { streamFacts } from './events/stream-facts.ts';
export { trimEvents } from './events/trim-events.ts';
export { encryptionDigest, inheritsEncryption } from './messages/encryption-digest.ts';
export { readLastApply, recordApply } from './last-apply.ts';
export type { LastApply } from './messages/last-apply.ts';
export { fleetId, readSpecSource } from './fleet-id.ts';
export { followStream } from './follow-stream.ts';
export { NodeWatch } from './node-watch.ts';
export { runningServices, type RunningServices } from './running-services.ts';

export {
  checkClusterSpec,
  clusterSpecFields,
  clusterSpecSchema,
  CRON_PATTERN,
  DEFRAG_GAIN_MIN,
  type ClusterSpec,
  type ClusterSpecInput,
} from './messages/cluster-spec.ts';
export { hasChosenRules, isRuleField, OPERATOR_DEFAULT_RULES, withChosenRules } from './messages/chosen-rules.ts';
export { type DestinationSpec } from './messages/destination-spec.ts';
export { mistakenFolders, storeOf, storingIn } from './messages/store-of.ts';
export { type Attempt } from './messages/tasks/attempt.ts';
export { deadLetterSchema } from './messages/tasks/dead-letter.ts';
export { type DeltaTask } from './messages/tasks/delta-task.ts';
export {
  fleetAnswerSchema,
  fleetRequestSchema,
  type FleetAnswer,
  type FleetRequest,
  type ClusterReport,
  type LeaseFacts,
  type StoreLocation,
} from './messages/api/fleet-api.ts';
export { pinAnswerSchema, pinRequestSchema, type PinAnswer, type PinRequest } from './messages/api/pin-api.ts';
export {
  liveOutcomeSchema,
  liveRequestSchema,
  type LiveCall,
  type LiveOutcome,
  type LiveRequest,
} from './messages/api/live-api.ts';
export { viewAnswerSchema, viewRequestSchema, type ViewName, type ViewRequest } from './messages/api/view-api.ts';
export { settingsAnswerSchema, settingsRequestSchema, type SettingsAnswer } from './messages/api/settings-api.ts';
export { failureSchema, type Failure } from './messages/failure.ts';
export { isLocalFailure, nameThisMachine, onThisMachine } from './local-failure.ts';
export type { Instance, UnableMachine } from './messages/instance.ts';
export { failureOf } from './tasks/failure-of.ts';
export { type FullTask } from './messages/tasks/full-task.ts';
export { diffAnswerSchema, diffRequestSchema, type DiffAnswer, type DiffRequest } from './messages/api/diff-api.ts';
export { getAnswerSchema, getRequestSchema, type GetRequest } from './messages/api/get-api.ts';
export {
  changeNoteShape,
  historyAnswerSchema,
  historyRequestSchema,
  type HistoryRequest,
} from './messages/api/history-api.ts';
export { readMomentShape, withWait, type MomentDescription } from './messages/api/read-api.ts';
export {
  deletedAnswerSchema,
  deletedListSchema,
  deletedRequestSchema,
  type DeletedList,
  type DeletedRequest,
  listedAccidentSchema,
  valueComparisonSchema,
  type ValueComparison,
  type ListedDeletionFacts,
} from './messages/api/deleted-api.ts';
export {
  ALARM_DEFAULTS,
  ALARM_SUBJECTS,
  deletionAlarmSchema,
  deletionWatchSchema,
  standingAlarms,
  standingAlarmsSchema,
  type AlarmSettings,
  type DeletionAlarm,
  type DeletionWatch,
  type StandingAlarms,
} from './messages/deletion-alarm.ts';
export { usageAnswerSchema, usageRequestSchema, type UsageRequest } from './messages/api/usage-api.ts';
export { joinEntries, readPages, type PageOptions } from './services/read-pages.ts';
export {
  cancelRequestSchema,
  jobAnswerSchema,
  jobRequestSchema,
  type JobAnswer,
  type JobRequest,
} from './messages/api/job-api.ts';
export { type Job } from './messages/tasks/job.ts';
export { EARLIER_FAILURES, lastDoneSchema, type LastDone } from './messages/tasks/last-done.ts';
export { listAnswerSchema, listRequestSchema, type ListAnswer } from './messages/api/list-api.ts';
export { MESSAGES } from './messages/message-list.ts';
export {
  NOTIFIED_EVENTS,
  notificationSchema,
  type NotifiedEvent,
  type NotifiedEventKind,
  type Notification,
} from './messages/notification.ts';
export { noticeSchema, noticesSchema, type LoggedAlert, type ProblemGroup } from './messages/notice.ts';
export { type CaptureFacts, type EtcdFacts, type LeaseRefusal, type Owner } from './messages/owner.ts';
export { planAnswerSchema, planRequestSchema, type PlanAnswer, type PlanRequest } from './messages/api/plan-api.ts';
export {
  kubeTargetSchema,
  deletionsShape,
  ONLY_VOLUMES,
  undeleteAnswerSchema,
  undeleteOptionsShape,
  undeleteRequestSchema,
  undoSelectionShape,
  type UndeleteRequest,
  type UndeleteRequestOptions,
} from './messages/api/undelete-api.ts';
export { recordChange } from './tasks/record-change.ts';
export { mirrorReportSchema, type MirrorReport } from './messages/mirror-report.ts';
export { positionSchema, type Position } from './messages/position.ts';
export { readTolerantly, type UnknownField } from './messages/read-tolerantly.ts';
export { progressSchema, type Progress } from './messages/tasks/progress.ts';
export {
  restoreAnswerSchema,
  restoreRequestSchema,
  type RestoreAnswer,
  type RestoreRequest,
} from './messages/api/restore-api.ts';
export { COMMAND_ONLY_OPTIONS } from './messages/command-only-options.ts';
export { type RestoreTarget } from './messages/restore-target.ts';
export { restoreChangesSchema, type RestoreChanges } from './messages/restore-changes.ts';
export { restoreOptionsShape } from './messages/restore-options.ts';
export {
  backupFreshnessSchema,
  databaseOutcomeSchema,
  type BackupFreshness,
  type RestoreChosen,
} from './messages/restore-chosen.ts';
export { RESTORE_TASK_VERSION, restoreTaskSchema, type RestoreTask } from './messages/tasks/restore-task.ts';
export {
  snapshotAnswerSchema,
  snapshotRequestSchema,
  type SnapshotAnswer,
  type SnapshotRequest,
} from './messages/api/snapshot-api.ts';
export {
  oldRestoresSchema,
  schedulesSchema,
  statusAnswerSchema,
  statusRequestSchema,
  standingFailureSchema,
  type StandingFailure,
  type StatusAnswer,
  type StatusRequest,
  type Verdict,
} from './messages/api/status-api.ts';
export { rawSummarySchema } from './messages/tasks/task-base.ts';
export {
  readFailure,
  readFailureFields,
  readKeptSpec,
  readOverview,
  readSuccess,
  readSummary,
  type KeptSpec,
} from './messages/tasks/summaries/read-summary.ts';
export { defineSummary, type TaskSummary } from './messages/tasks/summaries/task-summary.ts';
export { fullSummarySchema } from './messages/tasks/summaries/upload-summaries.ts';
export type { FoundDamage } from './messages/tasks/summaries/verify-summary.ts';
export { taskResultSchema, type TaskResult } from './messages/tasks/task-result.ts';
export { taskSchema, type Task, type TaskInput, type TaskOf } from './messages/tasks/task.ts';

export {
  verifyAnswerSchema,
  verifyRequestSchema,
  type VerifyAnswer,
  type VerifyRequest,
} from './messages/api/verify-api.ts';
export { type VerifyTask } from './messages/tasks/verify-task.ts';

export { dispatchTask, type DispatchOutcome } from './tasks/dispatch-task.ts';
export { findResult } from './tasks/find-result.ts';
export { lastResult } from './tasks/last-result.ts';
export { queueDepths } from './tasks/queue-depths.ts';
export { ensureReader, readBatch } from './tasks/durable-reader.ts';
export { hasQueuedTask, queuedTask, readQueuedRestores } from './tasks/queued-task.ts';
export { hostRestoreRequest, poolsWithoutRestorer } from './tasks/host-restore.ts';
export { isPoolServed } from './tasks/served-pools.ts';
export { WAIT_REASONS, type WaitReason } from './messages/tasks/waiting-for.ts';
export { WAIT_RECORD_MS } from './tasks/await-slot.ts';
export { isCancelledJob } from './tasks/cancel-watch.ts';
export { TaskSlots, type Obstacle, type SlotOptions, type TaskSize } from './tasks/task-slots.ts';
export { growingPause, runTasks, type RunTasksOptions } from './tasks/run-tasks.ts';
export { type TaskEvent } from './tasks/task-events.ts';
export { TaskOutcome, type TaskContext } from './tasks/task-handler.ts';

export { awaitJob, OUTAGE_MS_MAX } from './services/await-job.ts';
export { refusalSchema, type Correction, type Refusal } from './messages/api/refusal.ts';
export { statusOf } from './services/api-error.ts';
export { parseRequestText, requestCommand, requireFewValues } from './services/request-text.ts';
export { askFleetStatus } from './services/ask-status.ts';
export { refuseUnanswered } from './services/refuse-unanswered.ts';
export { callApi, isNotServed } from './services/call-api.ts';
export {
  apiEndpoint,
  serveApi,
  type AnsweredRequest,
  type ApiEndpoint,
  type ServeApiOptions,
} from './services/serve-api.ts';

export {
  renderAccounts,
  renderServer,
  CERTIFICATE_OWNER,
  ROUTES_OWNER,
  WITHOUT_ROUTE_POOL,
  type Credential,
  type TlsFiles,
} from './rights/render-config.ts';
export { createUserKey, publicKeyOf } from './rights/user-key.ts';
export { inboxPrefix, ROLES, ROLES_OF_FIRST_VERSION, SHOWN_IN_CORE, SHOWN_IN_OPS, type Role } from './rights/roles.ts';

export { findNatsServer } from './private-server/find-nats-server.ts';
export {
  lockIdleStateDir,
  readConnectionFile,
  removePrivateStore,
  readChangeAgeMs,
  startPrivateServer,
  type ConnectionFile,
  type PrivateServer,
} from './private-server/start-private-server.ts';
export { privateStorePath } from './private-server/server-paths.ts';
export { isDefiniteRefusal, isNotPermitted, isStreamMissing, natsAccessFailure } from './bus-error.ts';
export {
  rollbackAnswerSchema,
  rollbackOptionsShape,
  rollbackReportShape,
  rollbackRequestSchema,
  type RollbackRequest,
  type RollbackRequestOptions,
} from './messages/api/rollback-api.ts';
export { undeleteReportShape } from './messages/undelete-report.ts';
export { warningsShape } from './messages/warnings-shape.ts';
export { isRepeatedTask, repeatedTaskId } from './tasks/repeated-task.ts';
export { removeLostConsumers, requireSoundStreams } from './private-server/sound-streams.ts';
export { followDiskErrors, takesWrites } from './private-server/takes-writes.ts';
export { releasableBytes, releaseRemovedStreams, releaseStream, withEventStream } from './events/stream-life.ts';
export { readStreamFiles, STREAMS_FOLDER } from './stream-files/read-stream-files.ts';
