import { type LogEvents } from './log-event.ts';

/** The log events of the Kubernetes operator, by name. Each is `[level, message, explanation for operators?, runbook section?]`. */
export const OPERATOR_EVENTS = {
  'operator-leads': ['info', 'This replica of the operator leads'],
  'operator-task-advanced': ['info', 'A task of the operator has advanced'],
  'operator-event-failed': ['debug', 'Could not write an event'],
  'operator-api-awaited': ['warn', 'Waiting for the API server', 'The operator retries until the API server responds.'],
  'operator-lease-lost': [
    'warn',
    'This replica of the operator lost its Lease',
    'Backups continue. Each EtcdTask resumes at its current step when a replica of the operator becomes the leader.',
  ],
  'operator-lease-failed': [
    'warn',
    'Could not read or renew the Lease of the operator',
    'The API server is unreachable, or rejects the request.',
  ],
  'operator-watch-reopened': [
    'warn',
    'Reopening the watch on a kind of resources',
    "The HTTP status 404 means that the chart's CustomResourceDefinitions are not installed.",
  ],
  'operator-reconcile-failed': [
    'warn',
    'Could not bring a resource to its state; retrying',
    '`kubectl describe` for the resource also shows the cause.',
  ],
  'operator-status-failed': [
    'warn',
    'Could not write the status of a resource',
    'The status is written again at the next reconciliation.',
  ],
  'operator-grants-failed': [
    'warn',
    'Could not compare the permissions to read Secrets',
    'The operator retries after a minute.',
  ],
  'operator-fleet-silent': [
    'warn',
    'The restorers do not report the state of the fleet',
    'The Ready condition of every EtcdBackup is Unknown until the restorer services report the state of the backups again.',
  ],
} as const satisfies LogEvents;
