import { type LogEvents } from './log-event.ts';

/** The log events of the Kubernetes operator, by name. Each is `[level, message, explanation for operators?, runbook section?]`. */
export const OPERATOR_EVENTS = {
  'operator-leads': ['info', 'This replica of the operator leads'],
  'operator-task-advanced': ['info', 'A task of the operator has advanced'],
  'operator-event-failed': ['debug', 'Could not write an event'],
  'operator-api-awaited': ['warn', 'Waiting for the API server', 'Retried until it succeeds.'],
  'operator-lease-lost': [
    'warn',
    'This replica of the operator lost its Lease',
    'Backups go on. Tasks continue at their step when a replica leads again.',
  ],
  'operator-lease-failed': [
    'warn',
    'Could not read or renew the Lease of the operator',
    'The API server is away, or refuses.',
  ],
  'operator-watch-reopened': [
    'warn',
    'Reopening the watch on a kind of resources',
    "With status 404, the chart's CustomResourceDefinitions are not installed.",
  ],
  'operator-reconcile-failed': [
    'warn',
    'Could not bring a resource to its state; retrying',
    '`kubectl describe` of the resource shows the cause, too.',
  ],
  'operator-status-failed': [
    'warn',
    'Could not write the status of a resource',
    'It is written again at the next reconciliation.',
  ],
  'operator-grants-failed': [
    'warn',
    'Could not compare the permissions to read Secrets',
    'Tried again after a minute.',
  ],
  'operator-fleet-silent': [
    'warn',
    'The restorers do not report the state of the fleet',
    'The condition Ready of all backups is Unknown until they do.',
  ],
} as const satisfies LogEvents;
