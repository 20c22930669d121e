const AMOUNT = (path: string, what: string): Record<string, string> => ({
  [path]: what,
  [`${path}.objects`]: '',
  [`${path}.bytes`]: '',
});

export const COPIED = {
  from: '',
  to: '',
  durationMs: '',
  dryRun: '',
  cluster: '',
  ...AMOUNT('planned', ''),
  ...AMOUNT('copied', ''),
  ...AMOUNT('present', ''),
  'damaged[]': '',
  'damaged[].key': '',
  'damaged[].reason': '',
  'incomplete[]': '',
  'incomplete[].key': '',
  'incomplete[].missing': '',
  'incomplete[].bytes': '',
  'incomplete[].modifiedAtMs': '',
  'gone[]': 'removed during the copy',
  foreign: '',
  'warnings[]': '',
  holdProblem: 'why the source is not held',
};
