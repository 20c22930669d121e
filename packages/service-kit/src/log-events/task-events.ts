import { type LogEvents } from './log-event.ts';

/**
 * The log events of schedules, tasks and notifications, by name. Each is `[level, message, explanation for operators?, runbook section?]`.
 */
export const TASK_EVENTS = {
  'task-dispatched': ['info', 'Task dispatched'],
  'task-waiting': ['info', 'Task waiting', 'It has no slot, and uses up no attempt. `reason` says what it waits for.'],
  'task-cancel-requested': ['info', 'The cancellation of a job was requested'],
  'task-cancelled': ['info', 'Task cancelled'],
  'store-breaker-opened': [
    'warn',
    'The store is unreachable; its tasks wait',
    'One probe asks the store until it answers.',
    'backups-stand-still',
  ],
  'store-breaker-closed': ['info', 'The store answers again; its tasks continue'],
  'task-started': ['info', 'Task started'],
  'task-done': ['info', 'Task done'],
  'task-failed': ['warn', 'Task failed', 'Retried after `retryInMs`.'],
  'task-dead': [
    'error',
    'Task given up',
    'All attempts failed, or the error is not retriable. The scheduler orders it again, unless it is a restore or a defragmentation.',
    'backups-stand-still',
  ],
  'task-left': [
    'info',
    'Task left to the worker that is running it',
    'The worker is alive, but may be disconnected from NATS.',
  ],
  'task-released': ['info', 'Task returned to the queue'],
  'task-newer': [
    'error',
    'Task of a newer version left to a newer worker',
    'The task is redelivered for half an hour, until a newer worker takes it.',
    'upgrading-a-fleet',
  ],
  'task-bus-failed': ['warn', 'NATS failed while a task was processed', 'The task is redelivered.'],
  'task-consumer-made': [
    'warn',
    'Recreating the task consumer',
    'NATS had lost the consumer, or the consumer had lost tasks.',
  ],
  'tasks-unreadable': [
    'error',
    'The task queue holds unreadable messages',
    'A single NATS server lost power; an operator has to purge the queue.',
    'backups-stand-still',
  ],
  'task-dispatch-failed': [
    'error',
    'Could not dispatch a task',
    'The task is made up when NATS is back, unless it is a defragmentation.',
    'backups-stand-still',
  ],
  'schedule-wrong': [
    'error',
    'A schedule is invalid',
    'The schedule never comes due, or has an unknown time zone.',
    'many-clusters-up',
  ],
  'stream-unseen': [
    'warn',
    'Could not read the state of the event stream; no deltas are scheduled meanwhile',
    'Meanwhile only the watcher requests deltas.',
  ],
  'stream-seen': ['info', 'The state of the event stream is readable again'],
  'gc-due-unknown': [
    'warn',
    'Could not determine whether garbage collection is due',
    'Checked again at the next tick.',
  ],
  'merge-due-unknown': ['warn', 'Could not determine whether a merge is due', 'Checked again at the next tick.'],
  'copy-due-unknown': ['warn', 'Could not determine whether a copy is due', 'Checked again at the next tick.'],
  'last-full-awaited': ['warn', 'Waiting for the record of the last full snapshot', 'NATS does not answer.'],
  'last-proof-awaited': ['warn', 'Waiting for the record of the last proof', 'NATS does not answer.'],
  'chain-full-failed': [
    'error',
    'Could not request a full snapshot for a long chain of deltas',
    'The deltas since the last full exceed their limit.',
    'backups-stand-still',
  ],
  'proof-full-failed': [
    'error',
    'Could not request a full snapshot after a failed edge proof',
    'Take a full by hand with `snapshot`: it shows which of the two sides is wrong.',
    'what-proof-means',
  ],
  'history-reopened': ['warn', 'Reopening the task history', 'Task metrics are rebuilt from its beginning.'],
  notified: ['info', 'Notification delivered'],
  'notify-retried': ['warn', 'Notification failed; it is retried later', 'The webhook or the command failed.'],
  'notify-dropped': [
    'error',
    'Notification could not be delivered',
    'All attempts failed; the line names the events.',
    'delivery',
  ],
  'problems-unjudged': [
    'warn',
    'Problems cannot be judged, so none is sent',
    'After an upgrade, NATS needs the rights that `nats-config` writes now.',
    'delivery',
  ],
  'notify-url-ambiguous': [
    'warn',
    'A receiver cannot be called until its file is corrected',
    'Keep one URL in the file. It is read again for each call.',
    'delivery',
  ],
  'notify-url-joined': ['warn', 'Several lines of a file are read as one URL', 'Keep one URL on one line.', 'delivery'],
  'notify-web-page': [
    'warn',
    'A receiver answers with a web page',
    'The call is not repeated. Check that it has arrived, because the page may be that of a proxy or a sign-in.',
    'delivery',
  ],
  'heartbeat-failed': ['warn', 'The heartbeat failed', 'It is called again every 30 s.', 'heartbeat'],
  'notify-reopened': [
    'warn',
    'Reopening the queue of notifications',
    'NATS was unavailable; notifications may be repeated.',
  ],
} as const satisfies LogEvents;
