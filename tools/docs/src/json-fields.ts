import { APPLY, APPLY_CHECKED, CLUSTER_CHANGED, CLUSTER_LIST, CLUSTER_SHOWN, REBUILT } from './fleet-fields.ts';
import { CHECKED } from './check-fields.ts';
import { EXPORT_PLAN, EXPORTED, IMPORT_PLAN, IMPORTED } from './layout-fields.ts';
import { COPIED } from './copy-fields.ts';
import { INSPECT } from './inspect-fields.ts';
import { GC_APPLIED, GC_PLAN, PINNED, UNPINNED } from './retention-fields.ts';
import { MEMBERS, MEMBERS_CHANGED } from './members-fields.ts';
import { COMPARED, MEMBER_RECOVERED, ON_HOSTS, SPACE_RECOVERED } from './recover-fields.ts';
import { V2_EXPORTED, V2_MIGRATED } from './v2-fields.ts';
import { MERGED, VERIFIED } from './verify-fields.ts';
import { BEFORE_DELETE, FILES_PLAN, FILES_RESTORED, PLAN, RESTORED, SAFE_BUMP } from './restore-fields.ts';
import { DIFF, GET, HISTORY, USAGE } from './moment-fields.ts';
import type { JsonDocument } from './json-document.ts';
import { LIST } from './list-fields.ts';
import { MIRROR_COMPARED, MIRROR_STATUS, MIRRORED } from './mirror-fields.ts';
import { UNDELETED } from './undelete-fields.ts';
import { STATUS } from './status-fields.ts';
import { DEMO } from './demo-fields.ts';

/** JSON fields by command. A test compares this table with what the commands print. */
export const JSON_FIELDS: Readonly<Record<string, readonly JsonDocument[]>> = {
  demo: [{ title: '`-o json`', fields: DEMO }],
  restore: [
    {
      title: '`-o json`',
      fields: {
        ...RESTORED,
        'leases.dropped': 'with --leases drop',
        ...BEFORE_DELETE,
        ...SAFE_BUMP,
        'startFiles[]': '',
        'startFiles[].name': '',
        'startFiles[].directory': '',
        'startFiles[].files[]': '',
      },
    },
    { title: '`--plan -o json`', fields: PLAN },
    { title: '`--files-to -o json`', fields: FILES_RESTORED },
    { title: '`--files-to --plan -o json`', fields: FILES_PLAN },
  ],
  apply: [
    { title: '`-o json`', fields: APPLY },
    { title: '`--check -o json`', fields: APPLY_CHECKED },
  ],
  cluster: [
    { title: '`cluster add|edit|remove -o json`', fields: CLUSTER_CHANGED },
    { title: '`cluster list -o json`', fields: CLUSTER_LIST },
    { title: '`cluster show -o json`', fields: CLUSTER_SHOWN },
  ],
  fleet: [{ title: '`fleet rebuild -o json`', fields: REBUILT }],
  list: [{ title: '`-o json`', fields: LIST }],
  undelete: [{ title: '`-o json`', fields: UNDELETED }],
  mirror: [
    { title: '`mirror --from-repository -o json`', fields: MIRRORED },
    { title: '`mirror status|pause|resume|skip|promote -o json`', fields: MIRROR_STATUS },
    { title: '`mirror compare -o json`', fields: MIRROR_COMPARED },
  ],
  get: [{ title: '`-w json`', fields: GET }],
  history: [{ title: '`-o json`', fields: HISTORY }],
  diff: [{ title: '`-o json`', fields: DIFF }],
  usage: [{ title: '`-o json`', fields: USAGE }],
  snapshot: [
    {
      title: '`--once -o json`',
      fields: {
        cluster: '',
        'full.*':
          'the stored full: key, timeline, revision, compactRevision, bytes, plainBytes, ...; with --with-files also hostFiles',
      },
    },
  ],
  info: [
    {
      title: '`-o json` of a repository',
      fields: {
        kind: 'repository',
        layout: '',
        cluster: '',
        store: '',
        clusterId: '',
        etcdVersion: '',
        timelines: '',
        fulls: '',
        fullBytes: '',
        deltas: '',
        deltaBytes: '',
        headRevision: '',
        newestTime: '',
        newestFull: '',
        incomplete: '',
        damaged: '',
        foreign: '',
      },
    },
    {
      title: '`-o json` of an object',
      fields: {
        kind: 'full or delta',
        key: '',
        '*': 'the manifest, or the footer of a delta (encrypted, without a key: its unencrypted part); see FORMAT.md',
      },
    },
  ],
  inspect: INSPECT,
  hash: [
    {
      title: '`-o json`',
      fields: {
        path: '',
        hash: '',
        revision: '',
        compactRevision: '',
      },
    },
  ],
  recover: [
    { title: '`recover space -o json`', fields: SPACE_RECOVERED },
    { title: '`recover member -o json`', fields: MEMBER_RECOVERED },
    { title: '`recover quorum -o json`', fields: RESTORED },
    { title: '`recover quorum --plan -o json`', fields: PLAN },
    { title: '`recover quorum -o json` through restorers', fields: ON_HOSTS },
    { title: '`recover quorum -o json` once the members run', fields: COMPARED },
  ],
  v2: [
    { title: '`v2 export -o json`', fields: V2_EXPORTED },
    { title: '`v2 migrate -o json`', fields: V2_MIGRATED },
  ],
  status: [{ title: '`-o json`', fields: STATUS }],
  members: [
    { title: '`members -o json`', fields: MEMBERS },
    { title: '`members add|promote|remove|update|move-leader -o json`', fields: MEMBERS_CHANGED },
  ],
  gc: [
    { title: '`gc plan -o json`', fields: GC_PLAN },
    { title: '`gc apply -o json`', fields: GC_APPLIED },
  ],
  verify: [{ title: '`-o json`', fields: VERIFIED }],
  check: [{ title: '`-o json`', fields: CHECKED }],
  merge: [{ title: '`-o json`', fields: MERGED }],
  copy: [{ title: '`-o json`', fields: COPIED }],
  import: [
    { title: '`-o json`', fields: IMPORTED },
    { title: '`--dry-run -o json`', fields: IMPORT_PLAN },
  ],
  export: [
    { title: '`-o json`', fields: EXPORTED },
    { title: '`--dry-run -o json`', fields: EXPORT_PLAN },
  ],
  pin: [{ title: '`-o json`', fields: PINNED }],
  unpin: [{ title: '`-o json`', fields: UNPINNED }],
  compact: [
    {
      title: '`-o json`',
      fields: {
        key: '',
        timeline: '',
        revision: '',
        compactRevision: '',
        storedBytes: '',
        plainBytes: '',
        base: 'the original full, and how many deltas were added',
        deltas: 'the original full, and how many deltas were added',
        rowsKept: '',
        rowsDropped: '',
        bytesBefore: '',
        'warnings[]': '',
        durationMs: '',
      },
    },
  ],
  ensure: [
    {
      title: '`-o json`',
      fields: {
        action:
          'left: sound; restored; new: no data and no backup; joins: empty, for a new member of a running cluster',
        dataDir: '',
        'found.*': 'state before; found.kind is healthy, broken, missing, ...',
        reason: '',
        'movedTo[]': '',
        ...Object.fromEntries(Object.entries(RESTORED).map(([path, meaning]) => [`restored.${path}`, meaning])),
        'warnings[]': '',
      },
    },
  ],
  setup: [
    {
      title: '`-o json`',
      fields: {
        'programs[].name': '',
        'programs[].version': '',
        'programs[].path': '',
      },
    },
  ],
  version: [
    {
      title: '`-o json`',
      fields: { version: '', node: '', platform: '' },
    },
  ],
};
