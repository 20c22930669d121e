const RANGE = (path: string, what: string): Record<string, string> => ({
  [`${path}[]`]: what,
  [`${path}[].timeline`]: '',
  [`${path}[].from`]: '',
  [`${path}[].to`]: '',
  [`${path}[].fromTime`]: '',
  [`${path}[].toTime`]: '',
});

const DECISION = (path: string): Record<string, string> => ({
  [`${path}[].kind`]: 'full, delta, orphan (half of a full) or damaged',
  [`${path}[].keys[]`]: '',
  [`${path}[].timeline`]: '',
  [`${path}[].revision`]: '',
  [`${path}[].createdAt`]: '',
  [`${path}[].first`]: '',
  [`${path}[].last`]: '',
  [`${path}[].bytes`]: '',
  [`${path}[].code`]: '',
  [`${path}[].reason`]: '',
});

const TOTAL = (path: string, what: string): Record<string, string> => ({
  [path]: what,
  [`${path}.things`]: '',
  [`${path}.objects`]: '',
  [`${path}.bytes`]: '',
});

export const GC_PLAN = {
  cluster: '',
  'policy.name': '',
  'policy.maxBackups': '',
  'policy.keepLast': '',
  'policy.keepHourly': '',
  'policy.keepDaily': '',
  'policy.keepWeekly': '',
  'policy.keepMonthly': '',
  'policy.keepYearly': '',
  'policy.keepWithinMs': '',
  'policy.deltaRetention': '',
  'policy.pointInTimeWindowMs': '',
  'policy.timeZone': '',
  'policy.graceMs': '',
  'keep[]': '',
  ...DECISION('keep'),
  'remove[]': 'in order of removal',
  ...DECISION('remove'),
  'remove[].stage':
    'mark: next apply marks it; waiting: marked, not due; remove: due; held: in use by a reader; refused: the store would not delete it',
  'remove[].due': 'of waiting and refused: earliest removal',
  'remove[].heldBy': 'of held: the reader',
  ...TOTAL('kept', ''),
  ...TOTAL('removed', ''),
  ...RANGE('unrestorable', 'lost once all of it is removed'),
  ...RANGE('restorable', ''),
};

export const GC_APPLIED = {
  cluster: '',
  ...TOTAL('marked', 'now, to be removed by a later run'),
  'marked.keys[]': '',
  ...TOTAL('removed', ''),
  'removed.keys[]': '',
  ...TOTAL('waiting', 'marked, not due'),
  ...TOTAL('held', 'due, but in use by a reader'),
  'refused[]': '',
  'refused[].key': '',
  'refused[].problem': '',
  untried: 'skipped because the store refused one after another',
  pinnedMeanwhile: 'true: a pin was made during the run; the next run does the rest',
  swept: 'leftovers of crashed writers',
  graceMs: '',
  ...RANGE('unrestorable', 'lost once all of it is removed'),
  ...RANGE('restorable', ''),
};

const PIN_FIELDS = (path: string): Record<string, string> => ({
  [`${path}id`]: '',
  [`${path}timeline`]: '',
  [`${path}revision`]: '',
  [`${path}full`]: '',
  [`${path}time`]: 'if pinned by time',
  [`${path}reason`]: '',
  [`${path}createdAt`]: '',
  [`${path}until`]: '',
});

export const PINNED = {
  ...PIN_FIELDS(''),
  cluster: '',
  deltas: '',
  bytes: '',
  'warnings[]': '',
};

export const UNPINNED = {
  id: '',
  timeline: '',
  revision: '',
};

/** Printed by `list`. */
export const LISTED_PINS = {
  ...PIN_FIELDS('pins[].'),
  'markedForRemoval[]': '',
};
