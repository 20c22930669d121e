import { type LogEvents } from './log-event.ts';

/** The log events of `etcd-ops mirror`, by name. Each is `[level, message, explanation for operators?, runbook section?]`. */
export const MIRROR_EVENTS = {
  mirroring: ['info', 'Mirroring'],
  'mirror-compared': ['info', 'The mirror compares its target with a state of the source'],
  'mirror-equal': ['info', 'The target of the mirror is equal to a state of the source'],
  'mirror-copy-compacted': [
    'warn',
    'The source compacted the revision that the mirror copies; it copies a newer one',
    'If the source compacts the revision being copied five times, the mirror exits. Compact the source less often, or copy from a backup.',
  ],
  'mirror-replayed': ['info', 'The mirror replayed changes from backups'],
  'mirror-waits': ['info', 'The mirror waits for backups of its source'],
  'mirror-promoted': ['info', 'The mirror is promoted: its target now belongs to its clients'],
  'mirror-contents-equal': ['info', 'The contents of both sides are equal'],
  'mirror-not-reported': ['info', 'Could not report the lag of the mirror'],
  'mirror-contents-differ': [
    'warn',
    'Keys of the target differ from the source',
    '`etcd-ops mirror status` lists the keys that differ, and `mirror compare --repair` copies them from the source again.',
  ],
  'mirror-comparison-failed': [
    'warn',
    'Could not compare the contents of both sides; retrying',
    'Only the comparison failed. Mirroring continues.',
  ],
  'mirror-comparison-waits': [
    'warn',
    'The source compacted the revision that the target has; both sides are compared after the next change',
    'The mirror is paused, or lags by more history than the source keeps.',
  ],
  'mirror-foreign-write': [
    'warn',
    'Another client wrote to the range of the mirror',
    'By default, the mirror stops after a write by another client. `--foreign-writes` selects a different reaction.',
  ],
  'mirror-skips-undone': [
    'warn',
    'The mirror wrote the difference of two states, which includes skipped changes',
    'The whole key range was repaired, or the backups do not contain the state that the mirror had reached. To remove the skipped changes, undo them at the source.',
  ],
  'mirror-leases-lost': [
    'warn',
    'Leases ran out while no mirror renewed them; their keys are written again',
    'The mirror was stopped for longer than the TTL of these leases.',
  ],
  'mirror-prefix-empty': [
    'warn',
    'The source has no key with the prefix of the mirror',
    'This event is logged before the first copy. Check the field `prefix` for a typo. Keys that are created later are mirrored.',
  ],
  'mirror-values-bound': [
    'warn',
    'Values that Kubernetes encrypted are bound to their key, and will be unreadable under the prefix of --to-prefix',
    'The field `key` names the first key whose value is encrypted with aesgcm or KMS. No API server can decrypt such values under a different prefix. They become readable again when they are mirrored back to their original keys.',
  ],
  'mirror-ttl-unknown': [
    'warn',
    'The TTL of a lease is unknown; the mirror uses --lease-unknown-ttl',
    'A TTL is unknown, for example, when the lease was granted before capture began.',
  ],
  'mirror-leases-failed': [
    'warn',
    'Could not renew the leases of the mirror; retrying',
    'Keys whose lease expires in the meantime are written again.',
  ],
  'mirror-target-failed': [
    'warn',
    'The target of the mirror does not answer; retrying',
    'Nothing is lost: the mirror continues from its checkpoint.',
  ],
  'mirror-source-failed': [
    'warn',
    'The source of the mirror does not answer; retrying',
    'Nothing is lost: changes that are no longer in the event stream are read from the repository.',
  ],
} as const satisfies LogEvents;
