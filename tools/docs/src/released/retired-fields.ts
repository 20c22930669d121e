/** The optional fields and the values that reported a condition that no longer occurs. A program that reads one of them finds it absent, as it had to expect. */
export const RETIRED_FIELDS = [
  'staleWatches',
  ...['backups-well', 'behind', 'lacks-newest', 'quota-unknown', 'unchecked'].map((value) => `verdict=${value}`),
];
