import { type LogEvents } from './log-event.ts';

/** The log events of `etcd-ops mirror`, by name. Each is `[level, message, explanation for operators?, runbook section?]`. */
export const MIRROR_EVENTS = {
  mirroring: ['info', 'Mirroring'],
  'mirror-compared': ['info', 'The mirror compares its target with a state of the source'],
  'mirror-equal': ['info', 'The target of the mirror is equal to a state of the source'],
  'mirror-copy-compacted': [
    'warn',
    'The source compacted the revision that the mirror copies; it copies a newer one',
    'After five times the mirror ends: compact less often, or copy from a backup.',
  ],
  'mirror-replayed': ['info', 'The mirror replayed changes from backups'],
  'mirror-waits': ['info', 'The mirror waits for backups of its source'],
  'mirror-promoted': ['info', 'The mirror is promoted: its target now belongs to its clients'],
  'mirror-contents-equal': ['info', 'The contents of both sides are equal'],
  'mirror-not-reported': ['info', 'Could not report the lag of the mirror'],
  'mirror-contents-differ': [
    'warn',
    'Keys of the target differ from the source',
    '`etcd-ops mirror status` names them, `mirror compare --repair` writes them again.',
  ],
  'mirror-comparison-failed': [
    'warn',
    'Could not compare the contents of both sides; retrying',
    'The mirror itself continues.',
  ],
  'mirror-comparison-waits': [
    'warn',
    'The source compacted the revision that the target has; both sides are compared after the next change',
    'The mirror is paused, or further behind than the source keeps its history.',
  ],
  'mirror-foreign-write': [
    'warn',
    'Another client wrote to the range of the mirror',
    'By default, the mirror then stops: `--foreign-writes`.',
  ],
  'mirror-skips-undone': [
    'warn',
    'The mirror wrote the difference of two states, which includes skipped changes',
    'The whole range was repaired, or the backups lack the state that the mirror had reached. Undo the changes at the source.',
  ],
  'mirror-leases-lost': [
    'warn',
    'Leases ran out while no mirror renewed them; their keys are written again',
    'The mirror was stopped for longer than their TTL.',
  ],
  'mirror-prefix-empty': [
    'warn',
    'The source has no key with the prefix of the mirror',
    'Before the first copy. Check `prefix` for a typing error; keys that come later are mirrored.',
  ],
  'mirror-values-bound': [
    'warn',
    'Values that Kubernetes encrypted are bound to their key, and will be unreadable under the prefix of --to-prefix',
    '`key` names the first one, encrypted with aesgcm or KMS. No API server can read them under another prefix; mirrored back to their old keys, they are readable again.',
  ],
  'mirror-ttl-unknown': [
    'warn',
    'The TTL of a lease is unknown; the mirror uses --lease-unknown-ttl',
    'Such as when the lease was granted before capture began.',
  ],
  'mirror-leases-failed': [
    'warn',
    'Could not renew the leases of the mirror; retrying',
    'Keys whose lease runs out meanwhile are written again.',
  ],
  'mirror-target-failed': [
    'warn',
    'The target of the mirror does not answer; retrying',
    'Nothing is lost: the mirror continues from its checkpoint.',
  ],
  'mirror-source-failed': [
    'warn',
    'The source of the mirror does not answer; retrying',
    'Nothing is lost: what the event stream no longer has comes from the repository.',
  ],
} as const satisfies LogEvents;
