import type { z } from 'zod';
import { attemptSchema } from './attempt.ts';
import { cancellationSchema } from './cancellation.ts';
import { clusterSpecSchema } from './cluster-spec.ts';
import { consoleActionSchema } from './console-action.ts';
import { consoleUserSchema } from './console-user.ts';
import { deadLetterSchema } from './dead-letter.ts';
import { diffAnswerSchema, diffRequestSchema } from './diff-api.ts';
import { endedSessionSchema } from './ended-session.ts';
import { fleetAnswerSchema, fleetRequestSchema } from './fleet-api.ts';
import { getAnswerSchema, getRequestSchema } from './get-api.ts';
import { historyAnswerSchema, historyRequestSchema } from './history-api.ts';
import { jobAnswerSchema, jobRequestSchema } from './job-api.ts';
import { jobSchema } from './job.ts';
import { lastDoneSchema } from './last-done.ts';
import { listAnswerSchema, listRequestSchema } from './list-api.ts';
import { liveRequestSchema } from './live-api.ts';
import { mirrorReportSchema } from './mirror-report.ts';
import { notificationSchema } from './notification.ts';
import { ownerSchema } from './owner.ts';
import { pinAnswerSchema, pinRequestSchema } from './pin-api.ts';
import { planAnswerSchema, planRequestSchema } from './plan-api.ts';
import { positionSchema } from './position.ts';
import { progressSchema } from './progress.ts';
import { restoreAnswerSchema, restoreRequestSchema } from './restore-api.ts';
import { rollbackAnswerSchema, rollbackRequestSchema } from './rollback-api.ts';
import { settingsAnswerSchema, settingsRequestSchema } from './settings-api.ts';
import { snapshotAnswerSchema, snapshotRequestSchema } from './snapshot-api.ts';
import { statusAnswerSchema, statusRequestSchema } from './status-api.ts';
import { taskResultSchema } from './task-result.ts';
import { taskSchema } from './task.ts';
import { undeleteAnswerSchema, undeleteRequestSchema } from './undelete-api.ts';
import { deletedAnswerSchema, deletedRequestSchema } from './deleted-api.ts';
import { usageAnswerSchema, usageRequestSchema } from './usage-api.ts';
import { verifyAnswerSchema, verifyRequestSchema } from './verify-api.ts';
import { viewAnswerSchema, viewRequestSchema } from './view-api.ts';

/** A message or document and its location; docs/internals/MESSAGES.md is generated from these. */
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
  { title: '`etcdops.cancel`, request', schema: jobRequestSchema },
  { title: '`etcdops.list`, request', schema: listRequestSchema },
  { title: '`etcdops.list`, answer', schema: listAnswerSchema },
  { title: '`etcdops.plan`, request', schema: planRequestSchema },
  { title: '`etcdops.plan`, answer', schema: planAnswerSchema },
  { title: '`etcdops.get`, request', schema: getRequestSchema },
  { title: '`etcdops.get`, answer', schema: getAnswerSchema },
  { title: '`etcdops.history`, request', schema: historyRequestSchema },
  { title: '`etcdops.history`, answer', schema: historyAnswerSchema },
  { title: '`etcdops.diff`, request', schema: diffRequestSchema },
  { title: '`etcdops.diff`, answer', schema: diffAnswerSchema },
  { title: '`etcdops.usage`, request', schema: usageRequestSchema },
  { title: '`etcdops.usage`, answer', schema: usageAnswerSchema },
  { title: '`etcdops.deleted`, request', schema: deletedRequestSchema },
  { title: '`etcdops.deleted`, answer', schema: deletedAnswerSchema },
  { title: '`etcdops.undelete`, request', schema: undeleteRequestSchema },
  { title: '`etcdops.undelete`, answer', schema: undeleteAnswerSchema },
  { title: '`etcdops.rollback`, request', schema: rollbackRequestSchema },
  { title: '`etcdops.rollback`, answer', schema: rollbackAnswerSchema },
  { title: '`etcdops.status`, request', schema: statusRequestSchema },
  { title: '`etcdops.status`, answer', schema: statusAnswerSchema },
  { title: '`etcdops.fleet`, request', schema: fleetRequestSchema },
  { title: '`etcdops.fleet`, answer', schema: fleetAnswerSchema },
  { title: '`etcdops.pin`, request', schema: pinRequestSchema },
  { title: '`etcdops.pin`, answer', schema: pinAnswerSchema },
  { title: '`etcdops.settings`, request', schema: settingsRequestSchema },
  { title: '`etcdops.settings`, answer', schema: settingsAnswerSchema },
  { title: '`etcdops.view`, request', schema: viewRequestSchema },
  { title: '`etcdops.view`, answer', schema: viewAnswerSchema },
  { title: '`etcdops.live`, request', schema: liveRequestSchema },
  ...taskSchema.options.map((schema) => ({ title: `Task \`${schema.shape.kind.value}\``, schema })),
  { title: 'Progress, `etcdops.progress.>`', schema: progressSchema },
  { title: 'Result, `etcdops.done.>`', schema: taskResultSchema },
  { title: 'Dead letter, `etcdops.dead.>`', schema: deadLetterSchema },
  { title: 'Notification, to the webhook and the command of `notifications`', schema: notificationSchema },
  { title: 'Cluster, in `etcdops_clusters`', schema: clusterSpecSchema },
  { title: 'Owner, in `etcdops_owners`', schema: ownerSchema },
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
