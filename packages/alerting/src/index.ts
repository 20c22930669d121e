/**
 * Reports the problems that `health` finds, and the results of tasks, through notifications, a heartbeat and metrics.
 *
 * - `problems` turns problems into alerts, and records which of them were sent. Begin at `problem-monitor.ts`.
 * - `notify` turns task results into events (`notifier.ts`), and delivers events and alerts to a webhook or a command (`sender.ts`).
 * - `metrics` has the metrics of problems and finished tasks, which the Prometheus alert rules read.
 *
 * Every scheduler calls `runMonitoring`. In a fleet, it creates a `ProblemMonitor` whose notification log is in NATS. A daemon passes its
 * own monitor, which also runs on a standby and while NATS is down. That monitor writes its log to the repository (`repository-log.ts`).
 */
export { createHistoryMetrics, createProblemMetrics } from './metrics/alert-metrics.ts';
export { noteResult } from './metrics/history-metrics.ts';
export { requireReceivers } from './notify/check-receivers.ts';
export { eventsWanted, hasReceiver, notificationsSchema, type Notifications } from './notify/notification-settings.ts';
export { isPagerDuty } from './notify/pagerduty-events.ts';
export { isMicrosoftWorkflow } from './notify/teams-card.ts';
export { parseUrlFile } from './notify/url-file.ts';
export { sendTestNotification } from './notify/test-notification.ts';
export { readAddress, readWebhook } from './notify/webhook.ts';
export type { CommandContext } from './notify/wording.ts';
export { NotificationLog } from './problems/notification-log.ts';
export { blindSurvey, noDaemonSurvey, surveyServices, withFacts, type Survey } from './problems/survey.ts';
export { SurveyJudge } from './problems/observation.ts';
export { ProblemMonitor } from './problems/problem-monitor.ts';
export { runMonitoring, type Monitoring } from './problems/run-monitoring.ts';
export { repositoryLog } from './problems/repository-log.ts';
