/**
 * The default values that are shared by the fields of a cluster's spec and the corresponding command-line flags. They are separate from the
 * schema, so that the help does not have to load the schema. Durations are written as the help shows them.
 */
export const SPEC_DEFAULTS = {
  'snapshots.schedule': '*/20 * * * *',
  'snapshots.deltaPeriodMs': '10s',
  'snapshots.deltaBytesMax': 10 * 1024 * 1024,
  'defrag.schedule': '0 0 */3 * *',
  'proof.schedule': '17 3 * * *',
  'proof.witnesses': 'follower',
  'retention.maxBackups': 240,
  'retention.gcPeriodMs': '1m',
  'retention.graceMs': '15m',
  'deletionAlarm.keysMin': 20,
  'deletionAlarm.percentMin': 50,
  'deletionAlarm.pinMs': '3d',
  'timeouts.connectMs': '10s',
  'timeouts.snapshotMs': '1h',
  'timeouts.defragMs': '8m',
} as const;

/** How long the off-site copy keeps backups, unless the user or the repository says otherwise. */
export const OFFSITE_KEEP_DEFAULT = '30d';
