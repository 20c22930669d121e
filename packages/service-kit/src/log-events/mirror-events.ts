import { type LogEvents } from './log-event.ts';

/** The log events of `etcd-ops mirror`, by name. `LogEvent` describes an entry. */
export const MIRROR_EVENTS = {
  mirroring: ['info', 'Mirroring', { name: 'string', endpoints: 'string[]', httpPort: 'number' }],
  'mirror-compared': [
    'info',
    'The mirror compares its target with a state of the source',
    { timeline: 'number', revision: 'number', reason: 'string' },
  ],
  'mirror-equal': [
    'info',
    'The target of the mirror is equal to a state of the source',
    { timeline: 'number', revision: 'number', written: 'number' },
  ],
  'mirror-copy-compacted': [
    'warn',
    'The source compacted the revision that the mirror copies; it copies a newer one',
    { revision: 'number' },
    'The mirror exits if a compaction of the source cluster interrupts the copy five times. Compact the source less often, or copy from a backup.',
  ],
  'mirror-replayed': ['info', 'The mirror replayed changes from backups', { timeline: 'number', revision: 'number' }],
  'mirror-waits': ['info', 'The mirror waits for backups of its source', { error: 'error' }],
  'mirror-promoted': [
    'info',
    'The mirror is promoted: its target now belongs to its clients',
    { revision: 'number?', isComplete: 'boolean' },
  ],
  'mirror-contents-equal': ['info', 'The contents of both sides are equal', { revision: 'number', keys: 'number' }],
  'mirror-not-reported': ['info', 'Could not report the lag of the mirror', { error: 'error' }],
  'mirror-contents-differ': [
    'warn',
    'Keys of the target differ from the source',
    { revision: 'number', differences: 'number', first: 'object?' },
    '`etcd-ops mirror status` lists the keys that differ, and `mirror compare --repair` copies them from the source again.',
  ],
  'mirror-comparison-failed': [
    'warn',
    'Could not compare the contents of both sides; retrying',
    { error: 'error' },
    'Only the comparison failed. Mirroring continues.',
  ],
  'mirror-comparison-waits': [
    'warn',
    'The source compacted the revision that the target has; both sides are compared after the next change',
    { revision: 'number' },
    'The mirror is paused, or is so far behind that the source has already compacted the revision that the mirror has reached.',
  ],
  'mirror-foreign-write': [
    'warn',
    'Another client wrote to the range of the mirror',
    { key: 'string', revision: 'number', more: 'number' },
    'By default, the mirror stops after a write by another client. `--foreign-writes` selects a different reaction.',
  ],
  'mirror-skips-undone': [
    'warn',
    'The mirror wrote the difference of two states, which includes skipped changes',
    { timeline: 'number', revision: 'number' },
    'The mirror was moved back to an earlier state of the source, and the target now equals that state, including changes that the mirror had skipped.',
  ],
  'mirror-keys-kept': [
    'warn',
    'The mirror kept every key that a skip may have saved, so the target may have keys that the source deleted',
    { timeline: 'number', revision: 'number' },
    'The source and its backups no longer have the changes that the mirror missed. `mirror compare` lists the extra keys, and `mirror compare --repair --replace` deletes them together with the saved ones.',
  ],
  'mirror-leases-lost': [
    'warn',
    'Leases ran out while no mirror renewed them; their keys are written again',
    {},
    'The mirror was stopped for longer than the TTL of these leases.',
  ],
  'mirror-prefix-empty': [
    'warn',
    'The source has no key with the prefix of the mirror',
    { prefix: 'string' },
    'This event is logged before the mirror makes its initial copy. Check the field `prefix` for a typo. Keys that are created later are mirrored.',
  ],
  'mirror-values-bound': [
    'warn',
    'Values that Kubernetes encrypted are bound to their key, and will be unreadable under the prefix of --to-prefix',
    { key: 'string', provider: 'string' },
    'The field `key` names the first key whose value is encrypted with aesgcm or KMS. No API server can decrypt such values under a different prefix. The values become readable again when they are mirrored back to their original key names.',
  ],
  'mirror-ttl-unknown': [
    'warn',
    'The TTL of a lease is unknown; the mirror uses --lease-unknown-ttl',
    { lease: 'string' },
    'The TTL can be unknown if, for example, the lease was granted before etcd-ops began to capture changes.',
  ],
  'mirror-leases-failed': [
    'warn',
    'Could not renew the leases of the mirror; retrying',
    { error: 'error' },
    'If a lease expires in the target cluster in the meantime, the mirror writes the keys of that lease again.',
  ],
  'mirror-target-failed': [
    'warn',
    'The target of the mirror does not answer; retrying',
    { delayMs: 'number', error: 'error' },
    'Nothing is lost: the mirror continues from the last revision that it wrote to the target cluster.',
  ],
  'mirror-source-failed': [
    'warn',
    'The source of the mirror does not answer; retrying',
    { error: 'error' },
    'Nothing is lost: if a change is no longer in the NATS event stream, the mirror reads it from the backups.',
  ],
} as const satisfies LogEvents;
