/** What `import` prints. */
export const IMPORTED = {
  dryRun: '',
  fulls: '',
  deltas: '',
  there: 'imported earlier',
  rows: '',
  'damaged[]': '',
  'damaged[].key': '',
  'damaged[].problem': '',
};

export const IMPORT_PLAN = {
  dryRun: '',
  'steps[].key': '',
  'steps[].kind': '',
  'steps[].timeline': '',
  'steps[].action': 'import, or there: imported earlier',
  'steps[].revision': '',
};

/** What `export` prints. */
export const EXPORTED = {
  dryRun: '',
  layout: '',
  revision: 'last one that the other tool can now restore',
  'keys[]': '',
  fulls: '',
  deltas: '',
  bytes: '',
};

export const EXPORT_PLAN = {
  dryRun: '',
  'links[].full': '',
  'links[].revision': '',
  'links[].writesFull': 'false: the other tool already has it',
  'links[].deltasFrom': '',
  'links[].deltasTo': '',
};
