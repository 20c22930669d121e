interface ExpectedFailure {
  drill: string;
  /** Matches the description of a round, with the evidence that its drill adds. */
  round: RegExp;
  /** A round with any other finding has failed. */
  finding: RegExp;
  /** Why the limitation is not fixed. */
  reason: string;
}

/** The known limitations of etcd-ops. The drills still run the affected rounds, and count them separately. */
export const EXPECTED_FAILURES: Readonly<Record<string, ExpectedFailure>> = {
  'uninstall-behind-hook': {
    drill: 'kubernetes',
    round: /"accident":"hook".*"exitCode":8,"isReleaseUnknown":true/,
    finding: /^\S+\/(?:news|clusterroles\/shop-\d+|sh\.helm\.release\.\S+) is (?:not named|left out)/,
    reason:
      'A hook splits an uninstall into two deletions, and only the record of Helm joins them. If that is encrypted, ' +
      'undelete ends with 8 and asks for a key or a time. A guess could bring back what was deleted on purpose.',
  },
  'dependent-of-hidden-owner': {
    drill: 'kubernetes',
    round: /"accident":"definition".*"keys":"none".*"exitCode":8.*"isOwnerUnknown":true/,
    finding: /\/widgets\/owned-\d+ is missing, like an owner that the report names as owner-unknown$/,
    reason:
      'Without keys, undelete leaves out what only may have been a dependent of a resource. Another resource that ' +
      'belongs to such an object vanishes again, sometimes only after undelete has read it back. The command ' +
      'warns of that and ends with 8. A guess could undo a deletion that was wanted.',
  },
  'encrypted-object-in-foreground-deletion': {
    drill: 'kubernetes',
    round: /"accident":"foreground".*"exitCode":8.*"isKeyMissing":true/,
    finding: /\/(?:web|password|main|owned-\d+) is (?:left out without need: vanished|not named, and it is missing)$/,
    reason:
      'Encryption hides that the last version of the object has a deletionTimestamp, so Kubernetes deletes it again. ' +
      'undelete ends with 8, and a key or an earlier time gets it back. A guess could restore outdated content.',
  },
  'second-alarm-for-hidden-claim': {
    drill: 'kubernetes',
    round: /"hasPlainVolumes":false/,
    finding: /^one accident raised 2 alarms: \[\{[^}]*"unreadClaims":1/,
    reason:
      'An encrypted claim shows its deletion only when its last pod has stopped, so it gets an alarm of its own. ' +
      'The first alarm could not name the claim, so without the second nobody would learn that a disk may be lost.',
  },
  'second-alarm-of-higher-severity': {
    drill: 'kubernetes',
    round: /"application":/,
    finding: /^one accident raised 2 alarms: \[\{.*"weight":2,.*\},\{"id":.*"weight":0,/,
    reason:
      'A delta can end in the middle of an accident. If the first part has raised an alarm of the lowest severity, the ' +
      'rest gets an alarm of its own. Otherwise no notification would report the deletion of a disk.',
  },
  'alarm-beyond-hourly-limit': {
    drill: 'kubernetes',
    round: /"application":"late-kustomization"/,
    finding: /^Error: no alarm was raised \(\w+ claims, [1-9]/,
    reason:
      'Beyond the hourly limit, a deletion of this kind gets neither an alarm nor a pin. The limit keeps a busy ' +
      'cluster from flooding the receivers, and the objects stay restorable for as long as retention keeps them.',
  },
  'hidden-claim-beyond-hourly-limit': {
    drill: 'kubernetes',
    round: /"application":"all"/,
    finding: /^Error: no alarm was raised \(encrypted claims, [1-9]/,
    reason:
      'Encryption hides that a claim goes with its workload, so in a young namespace with a generated name the hourly ' +
      'limit applies. Without it, each run of a pipeline would page. The removal of the claim itself has no limit.',
  },
  'task-lost-by-hanging-node': {
    drill: 'healing',
    round: /NATS frozen/,
    finding: /: over its budget, by one redelivery after a node froze$/,
    reason:
      'NATS delivers a task that went to a hanging node again only after the 30 seconds of its acknowledgement ' +
      'timeout. A shorter timeout would take tasks away from workers that are only busy.',
  },
  'clone-outwaits-original': {
    drill: 'admin',
    round: /clone-first,reboot-slowly/,
    finding:
      /^a clone has displaced production$|^the heartbeat .* was false: (?:etcd never had .* \/clone-|the restore fails: [^]*\(LOSS_OPEN)/,
    reason:
      'A clone waits two minutes for the original host. If that host loses power before its daemon has written, and ' +
      'stays down for longer, the clone cannot be told from a renamed host. The original raises the alarm when it is ' +
      'back, but the clone sends heartbeats until its next listing shows the conflict.',
  },
};
