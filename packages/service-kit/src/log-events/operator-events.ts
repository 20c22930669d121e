import { type LogEvents } from './log-event.ts';

/** The log events of the Kubernetes operator, by name. `LogEvent` describes an entry. */
export const OPERATOR_EVENTS = {
  'operator-leads': ['info', 'This replica of the operator leads', {}],
  'operator-task-advanced': [
    'info',
    'A task of the operator has advanced',
    { namespace: 'string', name: 'string', type: 'string?', phase: 'string', step: 'string?' },
  ],
  'operator-event-failed': ['debug', 'Could not write an event', { namespace: 'string?', error: 'error' }],
  'operator-api-awaited': [
    'warn',
    'Waiting for the API server',
    { delayMs: 'number', error: 'error' },
    'The operator retries until the API server responds.',
  ],
  'operator-lease-lost': [
    'warn',
    'This replica of the operator lost its Lease',
    {},
    'Backups continue. Each EtcdTask resumes at its current step when a replica of the operator becomes the leader.',
  ],
  'operator-lease-failed': [
    'warn',
    'Could not read or renew the Lease of the operator',
    { error: 'error' },
    'The API server is unreachable, or rejects the request.',
  ],
  'operator-watch-reopened': [
    'warn',
    'Reopening the watch on a kind of resources',
    { kind: 'string', namespace: 'string?', error: 'error' },
    "The HTTP status 404 means that the chart's CustomResourceDefinitions are not installed.",
  ],
  'operator-reconcile-failed': [
    'warn',
    'Could not bring a resource to its state; retrying',
    { of: 'string', name: 'string', delayMs: 'number', error: 'error' },
    '`kubectl describe` for the resource also shows the cause.',
  ],
  'operator-status-failed': [
    'warn',
    'Could not write the status of a resource',
    { kind: 'string', namespace: 'string', name: 'string', error: 'error' },
    'The status is written again at the next reconciliation.',
  ],
  'operator-grants-failed': [
    'warn',
    'Could not compare the permissions to read Secrets',
    { error: 'error' },
    'The operator retries after a minute.',
  ],
  'operator-fleet-silent': [
    'warn',
    'The restorers do not report the state of the fleet',
    { error: 'error' },
    'The Ready condition of every EtcdBackup is Unknown until the restorer services report the state of the backups again.',
  ],
} as const satisfies LogEvents;
