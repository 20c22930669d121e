import { type LogEvents } from './log-event.ts';

/** The log events of uploaders, by name. Each is `[level, message, explanation for operators?, runbook section?]`. */
export const STORE_EVENTS = {
  'last-state-pinned': [
    'warn',
    'Pinned the last state before the fork; unpin releases it',
    'The cluster was replaced or restored.',
  ],
  'keys-lost': [
    'error',
    'KEYS LOST: most keys of the cluster are gone',
    '`before` and `keys` are the key counts of two consecutive full snapshots.',
    'most-keys-are-gone',
  ],
  'deletion-alarm': [
    'warn',
    'DELETED: this may be an accident',
    'A namespace, a CRD, a Helm release, or a large share of a prefix or kind was deleted. `deletion` is the id for `undelete --deletion`; the id `accident` includes the deletions just before and after it.',
    'an-alarm-reports-a-deletion',
  ],
  'deletion-unpinned': [
    'warn',
    'Could not pin the state before a deletion',
    'The alarm is raised all the same. Only the retention policy keeps that state.',
  ],
  'deletions-unseen': [
    'warn',
    'Could not look for deletions in a delta',
    'The delta is stored, and `etcd-ops deleted` lists its deletions, but they may have raised no alarm.',
  ],
  'alarms-unchecked': [
    'warn',
    'Could not look for the keys of alarms in a restored cluster',
    'The alarms of deletions before the restore stay until the next full snapshot, even if their keys are back.',
  ],
  'deletions-unasked': ['debug', 'Could not ask the cluster about deleted keys'],
  'summary-unstored': [
    'warn',
    'Could not store a summary of deletions',
    '`etcd-ops deleted` reads the deltas instead.',
  ],
  'objects-lost': [
    'warn',
    'Objects of the repository were deleted or damaged',
    '`what` is `fulls`, `chain` or `records`. The daemon takes a full snapshot, or writes the record again.',
  ],
  'repair-requested': ['info', 'Requested a full snapshot to repair the backups'],
  'repair-failed': ['warn', 'Could not repair the repository', 'The next reading of the store tries again.'],
  'origin-unseen': ['debug', 'Could not find the state from which the cluster was restored'],
  'writers-unseen': ['debug', 'Could not check whether another writer uses the repository'],
  'full-stored': ['info', 'A full snapshot was stored'],
  'full-repeated': ['info', 'The full snapshot of this task is already stored'],
  'full-filled': ['info', 'Stored revisions that were not captured, using the full snapshot'],
  'full-stale': [
    'warn',
    'STALE: this full snapshot comes from a member without quorum; writes acknowledged later may be missing',
    'Requested with `allowStale`.',
  ],
  'full-forked': [
    'warn',
    'The cluster forked, and no watcher captures it: this full snapshot begins a new timeline',
    'Detected by the uploader because deltas are turned off.',
  ],
  'configuration-not-kept': [
    'warn',
    'Could not store the configuration of the cluster beside its backups',
    'Until the next full, `fleet rebuild` finds an older one.',
  ],
  'settings-weakened': [
    'warn',
    'These settings protect the backups less than the recorded ones',
    '`what` is `encryption` (dropped), `recipients` (one was removed) or `retention` (shorter).',
  ],
  'position-behind': [
    'warn',
    'The repository is ahead of its recorded position',
    'NATS lost state; the repository is authoritative.',
  ],
  'timeline-followed': ['info', 'The repository switched to a new history'],
  'events-skipped': [
    'error',
    'Ignored messages of the event stream',
    'Caused by another writer or damage; the line names the sequences.',
    'capture-falls-behind',
  ],
  'events-unanchored': [
    'error',
    'Ignored events that do not follow any recorded position',
    'The repository does not know the beginning of the stream; the watcher repairs this.',
    'capture-falls-behind',
  ],
  'delta-displaced': [
    'error',
    "An unreadable object occupies this delta's key; storing the delta beside it",
    'The object is damaged, or encrypted for another recipient.',
    'what-proof-means',
  ],
  'edge-proved': ['info', 'The edge proof of this full snapshot passed'],
  'edge-encrypted': ['debug', 'Encrypted deltas get no edge proof'],
  'edge-open': [
    'warn',
    'Could not run the edge proof of this full snapshot',
    '`reason` says why; the next full snapshot is compared again.',
  ],
  'edge-broken-off': [
    'warn',
    'The edge proof of this full snapshot is undecided',
    '`problem` says why; the next full snapshot is compared again.',
  ],
  'edge-failed': [
    'error',
    'EDGE PROOF FAILED: this full snapshot and the deltas before it hold different rows; see "A proof failed" in the operations guide',
    'A third witness, another full, is requested.',
    'what-proof-means',
  ],
  'leases-differ': [
    'warn',
    'Lease TTLs differ between this full snapshot and the deltas',
    'Not a failure, because etcd may grant an id again with another TTL.',
  ],
  'stream-kept': [
    'warn',
    'The event stream of a removed cluster stays',
    'Its last changes could not be stored, or the rights in NATS are those of 0.4. `apply` frees its reservation.',
  ],
} as const satisfies LogEvents;
