import type { JsonDocument } from './json-document.ts';

const COMMON = {
  path: '',
  kind: 'full, delta, manifest, cluster record, timeline record, wal, raft snapshot or data directory',
  sound: 'if false, the exit code is not 0',
  bytes: '',
  'warnings[]': '',
  'damages[].code': '',
  'damages[].message': '',
};

const DATABASE = {
  revision: '',
  compactRevision: '',
  firstRevision: '',
  unfinishedCompaction: '',
  rows: '',
  tombstones: '',
  rowBytes: '',
  leases: '',
  'hashKv.hash': '',
  'hashKv.revision': '',
  'hashKv.compactRevision': '',
  lastRevisionDigest: '',
  storageVersion: '',
  clusterVersion: '',
  consistentIndex: '',
  term: '',
  'members[].id': '',
  'members[].name': '',
  'members[].peerUrls[]': '',
  authEnabled: '',
  authRevision: '',
  'alarms[].memberId': '',
  'alarms[].alarm': '',
  databaseBytes: '',
  pageSize: '',
  pages: '',
  freePages: '',
};

const WAL = {
  memberId: '',
  clusterId: '',
  segments: '',
  logBytes: '',
  entries: 'also overwritten ones',
  firstIndex: 'range of entries without a gap',
  lastIndex: 'range of entries without a gap',
  term: '',
  commit: '',
  configChanges: '',
  'snapshots[]': '',
  'snapshots[].index': '',
  'snapshots[].term': '',
  v2Writes: '',
};

const RAFT_SNAPSHOT = {
  index: '',
  term: '',
  'members[].id': '',
  'members[].peerUrls[]': '',
  'voters[]': '',
  v2Keys: 'which no v3 backup includes',
  'v2Examples[]': '',
};

/** Fields of an encrypted file; readable without a key. */
const ENCRYPTION = {
  encryption: '',
  'encryption.format': '',
  'encryption.recipients[]': 'first letters of each public key',
};

/** The JSON of `inspect` depends on what it finds. */
export const INSPECT: readonly JsonDocument[] = [
  { title: '`-o json` of anything', fields: COMMON },
  { title: 'Also of a full, a delta or a lease object', fields: { ...ENCRYPTION, codec: '' } },
  { title: 'Also of a full or a data directory', fields: DATABASE },
  {
    title: 'Also of a full',
    fields: {
      trailingHash: 'right: the SHA-256 appended by snapshot save matches; absent: a copied db',
      manifest: 'fits, or absent when none is beside the file; all but trailingHash is from it',
      cluster: '',
      timeline: '',
      clusterId: '',
      memberId: '',
      etcdVersion: '',
      createdAt: '',
    },
  },
  {
    title: 'Also of a delta',
    fields: {
      timeline: '',
      firstRevision: '',
      lastRevision: '',
      rows: '',
      rowBytes: '',
      rowBlocks: '',
      leases: '',
      firstObserved: '',
      lastObserved: '',
      clusterId: '',
      epoch: '',
      lastRevisionDigest: '',
      sha256: '',
    },
  },
  {
    title: 'Also of a lease object',
    fields: {
      timeline: '',
      revision: 'last captured revision when its records were learned',
      observed: '',
      clusterId: '',
      leases: '',
      gone: '',
    },
  },
  {
    title: 'Also of a document of the repository',
    fields: {
      full: 'of a manifest: its full is present, absent or of another size',
      '*': 'its own fields, see FORMAT.md',
    },
  },
  { title: 'Also of a log', fields: WAL },
  { title: 'Also of a raft snapshot', fields: RAFT_SNAPSHOT },
  {
    title: 'Also of a data directory',
    fields: {
      memberId: '',
      clusterId: '',
      entriesAhead: 'of the log, not yet in the database',
      startRevision: 'after etcd has applied them; absent where that cannot be computed',
      ...prefixed('wal', WAL),
      ...prefixed('raftSnapshot', RAFT_SNAPSHOT),
    },
  },
];

function prefixed(name: string, fields: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(fields).map(([path, meaning]) => [`${name}.${path}`, meaning]));
}
