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
    'The field `before` is the number of keys in the previous full snapshot, and `keys` is the number in the new one.',
    'most-keys-are-gone',
  ],
  'deletion-alarm': [
    'warn',
    'DELETED: this may be an accident',
    'One of the following was deleted: a namespace, a CRD, a Helm release, a large share of the keys under one prefix, or a large share of the objects of one kind. To undo the deletion, pass the ID in the field `deletion` to `undelete --deletion`. To also undo the deletions that happened just before and after this deletion, pass the ID in the field `accident` instead.',
    'an-alarm-reports-a-deletion',
  ],
  'deletion-unpinned': [
    'warn',
    'Could not pin the state before a deletion',
    'The deletion alarm is raised anyway. The state before the deletion has no special protection (pin), so it is kept only as long as the retention policy allows.',
  ],
  'deletions-unseen': [
    'warn',
    'Could not look for deletions in a delta',
    'The delta was uploaded, and `etcd-ops deleted` lists its deletions, but those deletions may not have raised an alarm.',
  ],
  'alarms-unchecked': [
    'warn',
    'Could not look for the keys of alarms in a restored cluster',
    'Some alarms may concern keys that were deleted before the restore. Those alarms stay active until the next full snapshot, even if the restore brought the keys back.',
  ],
  'deletions-unasked': ['debug', 'Could not ask the cluster about deleted keys'],
  'summary-unstored': [
    'warn',
    'Could not store a summary of deletions',
    'Without the summary, `etcd-ops deleted` still finds the deletions by reading the deltas.',
  ],
  'objects-lost': [
    'warn',
    'Objects of the repository were deleted or damaged',
    'The field `what` names the damaged part: `fulls` (full snapshots), `chain` (the backup chain) or `records`. The daemon takes a full snapshot, or writes the record again.',
  ],
  'histories-differ': [
    'warn',
    'Two writers uploaded different histories',
    'An upload of the previous host may have arrived after etcd was restored. A restore of the affected revisions asks which history to use. A new full snapshot makes the newest state unambiguous.',
  ],
  'repair-requested': ['info', 'Requested a full snapshot to repair the backups'],
  'repair-failed': [
    'warn',
    'Could not repair the repository',
    'The repair is retried the next time the store is read.',
  ],
  'origin-unseen': ['debug', 'Could not find the state from which the cluster was restored'],
  'writers-unseen': ['debug', 'Could not check whether another writer uses the repository'],
  'full-stored': ['info', 'A full snapshot was stored'],
  'full-repeated': ['info', 'The full snapshot of this task is already stored'],
  'full-filled': ['info', 'Stored revisions that were not captured, using the full snapshot'],
  'full-stale': [
    'warn',
    'STALE: this full snapshot comes from a member without quorum; writes acknowledged later may be missing',
    'This snapshot was explicitly requested with `allowStale`.',
  ],
  'full-forked': [
    'warn',
    'The cluster forked, and no watcher captures it: this full snapshot begins a new timeline',
    "The cluster's history has diverged from the backups. Deltas are turned off, so no watch is running, and the uploader detected the divergence from the full snapshot.",
  ],
  'configuration-not-kept': [
    'warn',
    'Could not store the configuration of the cluster beside its backups',
    'The store keeps an outdated copy of the cluster configuration until the next full snapshot. If you run `fleet rebuild` before then, it uses that outdated configuration.',
  ],
  'recipients-inherited': [
    'warn',
    'No public key is given, so the backups are encrypted with the keys that the repository records',
    'Check that the keys in `recipients` are yours, because anyone who can write to the store can change them. To avoid relying on the store, set `--encryption-recipients`.',
  ],
  'settings-weakened': [
    'warn',
    'These settings protect the backups less than the recorded ones',
    'The field `what` names the change: `encryption` (turned off), `recipients` (a recipient was removed) or `retention` (shortened).',
  ],
  'position-behind': [
    'warn',
    'The repository is ahead of its recorded position',
    'NATS has lost some of its state. Backups continue from the newest revision in the repository.',
  ],
  'timeline-followed': ['info', 'The repository switched to a new history'],
  'events-skipped': [
    'error',
    'Ignored messages of the event stream',
    'Another process wrote these messages, or they are damaged. The log line gives their sequence numbers.',
    'capture-falls-behind',
  ],
  'events-unanchored': [
    'error',
    'Ignored events that do not follow any recorded position',
    'The oldest changes in the NATS event stream do not directly follow the newest revision in the repository. The watcher service repairs this automatically.',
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
    'The new full snapshot was not compared with the deltas before it, and the field `reason` says why. The check runs again for the next full snapshot.',
  ],
  'edge-broken-off': [
    'warn',
    'The edge proof of this full snapshot is undecided',
    'The comparison of the new full snapshot with the deltas before it was inconclusive, and the field `problem` says why. The check runs again for the next full snapshot.',
  ],
  'edge-failed': [
    'error',
    'EDGE PROOF FAILED: this full snapshot and the deltas before it hold different rows; see "A proof failed" in the operations guide',
    'The consistency check failed. Another full snapshot is requested, to find out whether the snapshot or the deltas are wrong.',
    'what-proof-means',
  ],
  'leases-differ': [
    'warn',
    'Lease TTLs differ between this full snapshot and the deltas',
    'The difference is not a failure, because etcd may grant the same lease ID again with a different TTL.',
  ],
  'stream-kept': [
    'warn',
    'The event stream of a removed cluster stays',
    'The final changes of the removed cluster could not be uploaded, or NATS is still configured with the permissions for etcd-ops 0.4. `etcd-ops apply` releases the NATS storage that is still reserved for the removed cluster.',
  ],
} as const satisfies LogEvents;
