export const SPACE_RECOVERED = {
  isPlan: '',
  why: '',
  'steps[]': 'remaining ones: backup, compact, defragment, disarm, prove',
  backup: '',
  'backup.key': '',
  'backup.revision': '',
  compactedTo: '',
  'members[]': '',
  'members[].name': '',
  'members[].bytesBefore': '',
  'members[].bytesAfter': '',
  reclaimedBytes: '',
};

export const MEMBER_RECOVERED = {
  isPlan: '',
  member: '',
  why: '',
  'steps[]': 'remaining ones: backup, remove, add, start, promote',
};

export const ON_HOSTS = {
  isPlan: '',
  cluster: '',
  timeline: '',
  revision: '',
  latestObserved: '',
  'bumped.by': '',
  'bumped.revision': '',
  'members[].name': '',
  'members[].pool': '',
  'members[].dataDir': '',
};

export const COMPARED = {
  token: '',
  hashes: 'equal, or unknown: not compared',
  revision: '',
  'members[].name': '',
  'members[].hash': 'HashKV',
};
