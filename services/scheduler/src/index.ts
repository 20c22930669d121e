/**
 * The scheduler orders tasks, and does none itself. It reaches only NATS: neither etcd nor a store.
 *
 * Each cluster has one recurring job for each kind of task, and one for each destination (`recurring-jobs.ts`). A job runs in two ways:
 *
 * 1. At each tick of its schedule, a task is ordered if there is work (`cluster-schedule.ts`, `decisions.ts`).
 * 2. After a disruption, the record of its last task is compared with the schedule until the two agree (`catch-up.ts`). A disruption is a start, a
 *    lost connection, a task that was given up, or a tick that could not be ordered. Without one, this costs no request.
 *
 * Beside the jobs, the history of finished tasks gives the metrics, the notifications, and the fulls that end a long chain.
 *
 * What always holds:
 *
 * - A task is named by its tick, which every scheduler computes alike. So any number of schedulers order it once.
 * - At most one scheduled task of a job waits or runs. Of several missed ticks, only the newest is caught up.
 * - New recipients get a full, so that the new key alone restores the newest state (`recipient-changes.ts`).
 * - A defragmentation blocks members, so it is neither repeated nor ordered late.
 * - A missing record does not mean missing backups. The full of the last tick is ordered then, and the uploader answers from the repository
 *   if it is there (`recall-backups.ts` of the uploader).
 */
export { createSchedulerService } from './service.ts';
export { schedulerSettings } from './settings.ts';
export { eventsWanted, hasReceiver, notificationsSchema, type Notifications } from './notify/notification-settings.ts';
export { isPagerDuty } from './notify/pagerduty-events.ts';
export { isMicrosoftWorkflow } from './notify/teams-card.ts';
export { AmbiguousUrlError, parseUrlFile } from './notify/url-file.ts';
export { sendTestNotification } from './notify/test-notification.ts';
export { readAddress, readUrlWarnings, readWebhook } from './notify/webhook.ts';
export { createSchedulerMetrics } from './metrics.ts';
export { ChainGrowths, dueBase } from './chain-growth.ts';
export type { CommandContext } from './notify/wording.ts';
export { NotificationLog } from './problems/notification-log.ts';
export { observeServices, partialObservation, noDaemonObservation, type Observation } from './problems/observation.ts';
export { ProblemMonitor } from './problems/problem-monitor.ts';
export type { Monitoring } from './problems/run-monitoring.ts';
export { repositoryLog } from './problems/repository-log.ts';
