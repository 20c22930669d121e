import type { z } from 'zod';
import { withWait } from './api/read-api.ts';
import { attemptSchema } from './tasks/attempt.ts';
import { cancellationSchema } from './tasks/cancellation.ts';
import { clusterSpecSchema } from './cluster-spec.ts';
import { consoleActionSchema } from './console-action.ts';
import { consoleUserSchema } from './console-user.ts';
import { deadLetterSchema } from './tasks/dead-letter.ts';
import { diffAnswerSchema, diffRequestSchema } from './api/diff-api.ts';
import { endedSessionSchema } from './ended-session.ts';
import { fleetAnswerSchema, fleetRequestSchema } from './api/fleet-api.ts';
import { getAnswerSchema, getRequestSchema } from './api/get-api.ts';
import { historyAnswerSchema, historyRequestSchema } from './api/history-api.ts';
import { instanceSchema } from './instance.ts';
import { cancelRequestSchema, jobAnswerSchema, jobRequestSchema } from './api/job-api.ts';
import { jobSchema } from './tasks/job.ts';
import { lastDoneSchema } from './tasks/last-done.ts';
import { listAnswerSchema, listRequestSchema } from './api/list-api.ts';
import { liveRequestSchema } from './api/live-api.ts';
import { mirrorReportSchema } from './mirror-report.ts';
import { notificationSchema } from './notification.ts';
import { ownerSchema } from './owner.ts';
import { pinAnswerSchema, pinRequestSchema } from './api/pin-api.ts';
import { planAnswerSchema, planRequestSchema } from './api/plan-api.ts';
import { positionSchema } from './position.ts';
import { progressSchema } from './tasks/progress.ts';
import { restoreAnswerSchema, restoreRequestSchema } from './api/restore-api.ts';
import { rollbackAnswerSchema, rollbackRequestSchema } from './api/rollback-api.ts';
import { settingsAnswerSchema, settingsRequestSchema } from './api/settings-api.ts';
import { snapshotAnswerSchema, snapshotRequestSchema } from './api/snapshot-api.ts';
import { statusAnswerSchema, statusRequestSchema } from './api/status-api.ts';
import { taskResultSchema } from './tasks/task-result.ts';
import { taskSchema } from './tasks/task.ts';
import { undeleteAnswerSchema, undeleteRequestSchema } from './api/undelete-api.ts';
import { deletedAnswerSchema, deletedRequestSchema } from './api/deleted-api.ts';
import { usageAnswerSchema, usageRequestSchema } from './api/usage-api.ts';
import { verifyAnswerSchema, verifyRequestSchema } from './api/verify-api.ts';
import { viewAnswerSchema, viewRequestSchema } from './api/view-api.ts';

/** Describes a message or document and where it is stored. docs/internals/MESSAGES.md is generated from these descriptions. */
export interface MessageDescription {
  title: string;
  schema: z.ZodType;
}

export const MESSAGES: readonly MessageDescription[] = [
  { title: '`etcdops.restore`, request', schema: restoreRequestSchema },
  { title: '`etcdops.restore`, answer', schema: restoreAnswerSchema },
  { title: '`etcdops.snapshot`, request', schema: snapshotRequestSchema },
  { title: '`etcdops.snapshot`, answer', schema: snapshotAnswerSchema },
  { title: '`etcdops.verify`, request', schema: verifyRequestSchema },
  { title: '`etcdops.verify`, answer', schema: verifyAnswerSchema },
  { title: '`etcdops.job`, request', schema: jobRequestSchema },
  { title: '`etcdops.job`, answer', schema: jobAnswerSchema },
  { title: '`etcdops.cancel`, request', schema: cancelRequestSchema },
  { title: '`etcdops.list`, request', schema: listRequestSchema },
  { title: '`etcdops.list`, answer', schema: listAnswerSchema },
  { title: '`etcdops.plan`, request', schema: planRequestSchema },
  { title: '`etcdops.plan`, answer', schema: planAnswerSchema },
  { title: '`etcdops.get`, request', schema: withWait(getRequestSchema) },
  { title: '`etcdops.get`, answer', schema: getAnswerSchema },
  { title: '`etcdops.history`, request', schema: withWait(historyRequestSchema) },
  { title: '`etcdops.history`, answer', schema: historyAnswerSchema },
  { title: '`etcdops.diff`, request', schema: withWait(diffRequestSchema) },
  { title: '`etcdops.diff`, answer', schema: diffAnswerSchema },
  { title: '`etcdops.usage`, request', schema: withWait(usageRequestSchema) },
  { title: '`etcdops.usage`, answer', schema: usageAnswerSchema },
  { title: '`etcdops.deleted`, request', schema: withWait(deletedRequestSchema) },
  { title: '`etcdops.deleted`, answer', schema: deletedAnswerSchema },
  { title: '`etcdops.undelete`, request', schema: withWait(undeleteRequestSchema) },
  { title: '`etcdops.undelete`, answer', schema: undeleteAnswerSchema },
  { title: '`etcdops.rollback`, request', schema: withWait(rollbackRequestSchema) },
  { title: '`etcdops.rollback`, answer', schema: rollbackAnswerSchema },
  { title: '`etcdops.status`, request', schema: statusRequestSchema },
  { title: '`etcdops.status`, answer', schema: statusAnswerSchema },
  { title: '`etcdops.fleet`, request', schema: fleetRequestSchema },
  { title: '`etcdops.fleet`, answer', schema: fleetAnswerSchema },
  { title: '`etcdops.pin`, request', schema: pinRequestSchema },
  { title: '`etcdops.pin`, answer', schema: pinAnswerSchema },
  { title: '`etcdops.settings`, request', schema: settingsRequestSchema },
  { title: '`etcdops.settings`, answer', schema: settingsAnswerSchema },
  { title: '`etcdops.view`, request', schema: withWait(viewRequestSchema) },
  { title: '`etcdops.view`, answer', schema: viewAnswerSchema },
  { title: '`etcdops.live`, request', schema: withWait(liveRequestSchema) },
  ...taskSchema.options.map((schema) => ({ title: `Task \`${schema.shape.kind.value}\``, schema })),
  { title: 'Progress, `etcdops.progress.>`', schema: progressSchema },
  { title: 'Result, `etcdops.done.>`', schema: taskResultSchema },
  { title: 'Dead letter, `etcdops.dead.>`', schema: deadLetterSchema },
  { title: 'Notification, to the webhook and the command of `notifications`', schema: notificationSchema },
  { title: 'Cluster, in `etcdops_clusters`', schema: clusterSpecSchema },
  { title: 'Owner, in `etcdops_owners`', schema: ownerSchema },
  { title: 'Instance, `instance.<service>.<id>` in `etcdops_owners`', schema: instanceSchema },
  { title: 'Position, `position.<cluster>` in `etcdops_state`', schema: positionSchema },
  { title: 'Last done, `last.<kind>.<cluster>` in `etcdops_state`', schema: lastDoneSchema },
  { title: 'Mirror, `mirror.<cluster>.<name>` in `etcdops_state`', schema: mirrorReportSchema },
  { title: 'Attempt, `attempt.<kind>.<cluster>` in `etcdops_state`', schema: attemptSchema },
  { title: 'Cancellation, `cancel.<kind>.<id>` in `etcdops_state`', schema: cancellationSchema },
  { title: 'Job, `<id>` in `etcdops_jobs`', schema: jobSchema },
  { title: 'User of the console, in `etcdops_users`', schema: consoleUserSchema },
  { title: 'Ended session of the console, in `etcdops_ended`', schema: endedSessionSchema },
  { title: 'Action in the console, `etcdops.audit.<cluster>`', schema: consoleActionSchema },
];
