/** The optional fields and the values that reported a condition that no longer occurs. A program that reads one of them finds it absent, as it had to expect. */
export const RETIRED_FIELDS = [
  'staleWatches',
  'clusters[].startedAt',
  'clusters[].owner.startedAt',
  ...['backups-well', 'behind', 'lacks-newest', 'quota-unknown', 'unchecked'].map((value) => `verdict=${value}`),
];

/** The records that only the services exchanged, and that every version treats as optional, and the log events of conditions that no longer occur. */
export const RETIRED_RECORDS = [
  'message Owner lost startedAt',
  'message Capture start is gone',
  'log events lost start-not-recorded',
  'log events lost notify-url-ambiguous',
  'log events lost notify-url-joined',
];
