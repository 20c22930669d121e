/** As etcdctl prints them: names with underscores, and 64-bit numbers where other commands have hex strings. */
export const GET = {
  'header.revision': '',
  'header.cluster': '',
  'header.timeline': '',
  'header.reached': '',
  'kvs[].key': 'in base64',
  'kvs[].create_revision': '',
  'kvs[].mod_revision': '',
  'kvs[].version': '',
  'kvs[].value': 'in base64',
  'kvs[].lease': 'decimal',
  more: 'true: --limit left keys out',
  count: 'of all keys in the range',
};

const KEY = '';

export const HISTORY = {
  cluster: '',
  timeline: '',
  'history[]': '',
  'history[].revision': '',
  'history[].time': '',
  'history[].before': 'instead of time, if only a full holds the revision: it is older than this',
  'history[].key': KEY,
  'history[].change': '',
  'history[].bytes': '',
  'history[].version': '',
  'history[].createRevision': '',
  'history[].lease': '',
  'history[].value': 'in base64',
};

export const DIFF = {
  ...sideFields('from'),
  ...sideFields('to'),
  'changes[].key': KEY,
  'changes[].change': '',
  'changes[].revision': 'last one that touched the key; absent where a deletion left no trace',
  'changes[].bytes': '',
  'changes[].before': 'in base64',
  'changes[].after': 'in base64',
  created: '',
  changed: '',
  deleted: '',
};

export const USAGE = {
  revision: '',
  timeline: '',
  databaseBytes: '',
  since: 'the revision compared with',
  ...countFields('total'),
  'prefixes[]': '',
  'prefixes[].prefix': '',
  ...countFields('prefixes[]'),
  'busiest[]': 'keys with the most revisions',
  'busiest[].key': '',
  'busiest[].revisions': '',
  'busiest[].bytes': '',
};

function sideFields(side: string): Record<string, string> {
  return {
    [`${side}.revision`]: '',
    [`${side}.timeline`]: '',
    [`${side}.reached`]: '',
  };
}

function countFields(of: string): Record<string, string> {
  return {
    [`${of}.keys`]: 'live keys, and their bytes',
    [`${of}.liveBytes`]: 'live keys, and their bytes',
    [`${of}.revisions`]: 'all revisions in the database, including deletions, and their bytes',
    [`${of}.bytes`]: 'all revisions in the database, including deletions, and their bytes',
    [`${of}.keysBefore`]: 'the same at --since',
    [`${of}.liveBytesBefore`]: 'the same at --since',
  };
}
