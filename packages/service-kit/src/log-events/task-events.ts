import { type LogEvents } from './log-event.ts';

/**
 * The log events of schedules, tasks and notifications, by name. Each is `[level, message, explanation for operators?, runbook section?]`.
 */
export const TASK_EVENTS = {
  'task-dispatched': ['info', 'Task dispatched'],
  'task-waiting': [
    'info',
    'Task waiting',
    'A waiting task does not count against the limit of concurrent tasks, and does not use up an attempt. The field `reason` says what the task is waiting for.',
  ],
  'task-cancel-requested': ['info', 'The cancellation of a job was requested'],
  'task-cancelled': ['info', 'Task cancelled'],
  'store-breaker-opened': [
    'warn',
    'The store is unreachable; its tasks wait',
    'Until the store responds, the service sends only one test request at a time.',
    'backups-stand-still',
  ],
  'store-breaker-closed': ['info', 'The store answers again; its tasks continue'],
  'task-started': ['info', 'Task started'],
  'task-done': ['info', 'Task done'],
  'task-failed': ['warn', 'Task failed', 'The task is retried after `retryInMs` milliseconds.'],
  'task-dead': [
    'error',
    'Task given up',
    'All attempts failed, or the error is not retriable. The scheduler queues the task again, unless the task is a restore or a defragmentation.',
    'backups-stand-still',
  ],
  'task-left': [
    'info',
    'Task left to the worker that is running it',
    'The worker that first received the task is still running, but may be disconnected from NATS.',
  ],
  'task-released': ['info', 'Task returned to the queue'],
  'task-handed-over': [
    'warn',
    'Task left to another instance after a local failure',
    'Another instance of the service tries the task next. The task fails only after every instance has tried it.',
  ],
  'machine-unable': [
    'warn',
    'This machine cannot serve a cluster',
    'Other machines do the work for this cluster if they can. Correct the file that the error names.',
  ],
  'machine-able': ['info', 'This machine can serve the cluster again'],
  'task-newer': [
    'error',
    'Task of a newer version left to a newer worker',
    'A newer version of etcd-ops created the task. NATS keeps offering the task for up to half an hour, so that an upgraded worker can take it.',
    'upgrading-a-fleet',
  ],
  'task-bus-failed': ['warn', 'NATS failed while a task was processed', 'The task is redelivered.'],
  'task-consumer-made': ['warn', 'Recreating the task consumer', 'NATS lost the consumer, or the consumer lost tasks.'],
  'tasks-unreadable': [
    'error',
    'The task queue holds unreadable messages',
    'Messages can become unreadable when a standalone NATS server loses power. You have to purge the task queue yourself.',
    'backups-stand-still',
  ],
  'task-dispatch-failed': [
    'error',
    'Could not dispatch a task',
    'The task runs late, once NATS is reachable again. A missed defragmentation is skipped.',
    'backups-stand-still',
  ],
  'schedule-wrong': [
    'error',
    'A schedule is invalid',
    'The schedule is never due, or has an unknown time zone.',
    'many-clusters-up',
  ],
  'stream-unseen': [
    'warn',
    'Could not read the state of the event stream; no deltas are scheduled meanwhile',
    'Until the scheduler can read the state of the stream again, deltas are uploaded only when the watcher service requests them.',
  ],
  'stream-seen': ['info', 'The state of the event stream is readable again'],
  'gc-due-unknown': [
    'warn',
    'Could not determine whether garbage collection is due',
    'The scheduler checks again at the next scheduled time.',
  ],
  'merge-due-unknown': [
    'warn',
    'Could not determine whether a merge is due',
    'The scheduler checks again at the next scheduled time.',
  ],
  'copy-due-unknown': [
    'warn',
    'Could not determine whether a copy is due',
    'The scheduler checks again at the next scheduled time.',
  ],
  'last-full-awaited': ['warn', 'Waiting for the record of the last full snapshot', 'NATS does not respond.'],
  'last-proof-awaited': ['warn', 'Waiting for the record of the last proof', 'NATS does not respond.'],
  'chain-full-failed': [
    'error',
    'Could not request a full snapshot for a long chain of deltas',
    'The deltas since the most recent full snapshot exceed their limit, so a new full snapshot is due.',
    'backups-stand-still',
  ],
  'proof-full-failed': [
    'error',
    'Could not request a full snapshot after a failed edge proof',
    'Take a full snapshot yourself with `snapshot`. The consistency check of the new snapshot shows whether the previous snapshot or the deltas are wrong.',
    'what-proof-means',
  ],
  'history-reopened': [
    'warn',
    'Reopening the task history',
    'The task metrics are recalculated by reading the task history from its beginning.',
  ],
  notified: ['info', 'Notification delivered'],
  'notify-retried': ['warn', 'Notification failed; it is retried later', 'The webhook or the command failed.'],
  'notify-dropped': [
    'error',
    'Notification could not be delivered',
    'All attempts failed. The log line lists the events that were not delivered.',
    'delivery',
  ],
  'problems-unjudged': [
    'warn',
    'Problems cannot be judged, so none is sent',
    'If you have upgraded etcd-ops, update the NATS permissions by running `nats-config` with the new version.',
    'delivery',
  ],
  'notify-web-page': [
    'warn',
    'A receiver answers with a web page',
    'The notification is not sent again. Check that the notification arrived, because a proxy or a login form may have answered instead of the receiver.',
    'delivery',
  ],
  'heartbeat-failed': ['warn', 'The heartbeat failed', 'The heartbeat is retried every 30 s.', 'heartbeat'],
  'notify-reopened': [
    'warn',
    'Reopening the queue of notifications',
    'NATS was unavailable; notifications may be repeated.',
  ],
} as const satisfies LogEvents;
