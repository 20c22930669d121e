/** Optional fields and values of the previous release that reported a condition that no longer occurs. */
export const RETIRED_FIELDS = [
  'staleWatches',
  'clusters[].startedAt',
  'clusters[].owner.startedAt',
  ...['backups-well', 'behind', 'lacks-newest', 'quota-unknown', 'unchecked'].map((value) => `verdict=${value}`),
];

/** Optional records that only the services exchanged, and log events of conditions that no longer occur. */
export const RETIRED_RECORDS = [
  'message Owner lost startedAt',
  'message Capture start is gone',
  'log events lost start-not-recorded',
  'log events lost notify-url-ambiguous',
  'log events lost notify-url-joined',
];
