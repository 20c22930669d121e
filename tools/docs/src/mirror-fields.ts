const POSITION = {
  cluster: '',
  clusterId: '',
  timeline: '',
  prefix: '',
  toPrefix: '',
  revision: 'the target is complete up to here',
  observedAt: '',
  part: 'rows of the next one that it has, too',
};

export const MIRRORED = { changed: 'false: the target was there already', ...POSITION };

export const MIRROR_STATUS = {
  name: '',
  state: 'new, copying, following, paused, stopped (by a write of another client) or promoted',
  ...POSITION,
  leases: '',
  'skips[]': '',
  'skips[].revision': '',
  'skips[].timeline': '',
  'skips[].deletionsBelow': '',
  'skips[].before': '',
  headRevision: 'of the source',
  behindRevisions: '',
  lagSeconds: '0 when the source has nothing newer',
  changedKey: '',
  'compared.at': '',
  'compared.revision': '',
  'compared.keys': '',
  'compared.differences': '',
  'compared.named[]': 'the first 100',
  'compared.named[].key': 'at the target',
  'compared.named[].difference': 'missing, extra, value or lease',
  clients: 'what clients have to change; only of `promote`',
  'clients.endpoints[]': '',
  'clients.prefix': '',
  'clients.toPrefix': '',
  'clients.sourceRevision': 'the mirror ended there',
  'clients.watchFrom': 'a watch of the target from here on misses nothing',
  'clients.leases': 'that nothing renews any more',
  'clients.leaseSecondsMin': '',
  'clients.isKubernetes': 'true: restore with --safe-bump instead',
  promoteAt: 'of a promotion that has not arrived: a revision, or latest',
  promotedAt: '',
};

export const MIRROR_COMPARED = {
  revision: '',
  compared: '',
  'differences[]': '',
  'differences[].key': 'at the target',
  'differences[].difference': 'missing, extra, value or lease',
};
