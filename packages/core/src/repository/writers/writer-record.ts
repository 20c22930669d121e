import { createHash } from 'node:crypto';
import { z } from 'zod';
import { decodeDocument, encodeDocument, recordKind } from '../../base/checked-json.ts';
import { decodeClusterName, encodeClusterName } from '../keys/cluster-name.ts';
import { countField, idField, textField, timeField, timelineField } from '../../base/document-fields.ts';
import { lazily } from '../../base/lazily.ts';
import { positionField } from '../rewritten-record.ts';

/**
 * The format of a writer ID, which identifies a daemon or fleet: 16 hex digits. All services that share a NATS installation have the same
 * ID.
 */
const WRITER_ID = /^[0-9a-f]{16}$/;
/**
 * The prefix of the IDs in the records of standby daemons. These records are named like those of active daemons, so that earlier
 * versions of etcd-ops and bucket lifecycle rules treat both kinds alike.
 */
const STANDBY_ID_PREFIX = '57a4db10';
const WRITER_TTL_MS_MAX = 86_400_000;
const LIST_MAX = 100;

export function processField() {
  return z.object({ place: textField(), pid: z.int().min(1), start: textField() }).exactOptional();
}

function membersField() {
  const urls = z.array(z.string().max(2_048)).max(LIST_MAX);
  const member = z.object({
    name: z.string().max(1_000),
    id: idField(),
    peerUrls: urls,
    /** etcd-ops up to 0.4 recorded neither this field nor the next one. */
    clientUrls: urls.exactOptional(),
    isLearner: z.boolean().exactOptional(),
  });
  return z.array(member).max(LIST_MAX);
}

/**
 * The writer record shows which daemon or fleet writes to the repository, and which running cluster it backs up. Each daemon or fleet has
 * one record, and renews it while it runs. This detects a second cluster with the same name before the two histories are mixed.
 */
export const writerRecordSchema = lazily(() =>
  z.object({
    version: z.literal(1),
    kind: z.literal('writer'),
    cluster: z.string().min(1).max(200),
    /** In the store, this field has the record's name instead (see `recordName`). */
    writer: z.string().regex(WRITER_ID),
    position: positionField(),
    /**
     * The daemon's state. `claims`: it is about to write, and is still checking for other active daemons. `writes`: it is active. `ended`:
     * it has stopped cleanly.
     */
    state: z.enum(['claims', 'writes', 'ended']),
    /** The host and process that last wrote this record. It is shown to users. */
    host: textField(),
    /** Id of the machine, if it has one (see `machineId`). Host names are not unique. */
    machine: textField().exactOptional(),
    /**
     * Identifies the daemon's process, so that other processes on the same machine can detect immediately that it has exited. It is set
     * only if the daemon runs as a single process.
     */
    process: processField(),
    /** etcd's client URLs, as configured. */
    endpoints: z.array(z.string().min(1).max(2_048)).max(LIST_MAX),
    clusterId: idField(),
    /** The members as etcd lists them. The field is absent if the etcd user has no permission to list them. */
    members: membersField().exactOptional(),
    /**
     * Recently removed members, oldest first. A replacement member has no name until it starts, so it is given the name of the removed
     * member with the same address.
     */
    formerMembers: membersField().exactOptional(),
    /**
     * The newest state of etcd's users and roles that the daemon has seen, and when the daemon first saw it. It may be newer than every
     * full snapshot.
     */
    auth: z
      .object({ authRevision: countField().optional(), authEnabled: z.boolean().optional(), since: timeField() })
      .exactOptional(),
    /** The number of the timeline to which the daemon uploads. */
    timeline: timelineField(),
    /** The first timeline that this daemon wrote. Two daemons that began with different timelines back up different clusters. */
    firstTimeline: timelineField().exactOptional(),
    /** The time at which the daemon started writing to this repository. */
    since: timeField(),
    /** Time of etcd's last response. */
    seenAt: timeField(),
    /** The revision in etcd's most recent response. */
    headRevision: countField().exactOptional(),
    /** The age of etcd's most recent response when this record was written, by the monotonic clock. */
    silentMs: countField().exactOptional(),
    /**
     * When the capture was stopped, if etcd still responded then and may thus have accepted more writes. A one-off backup does not set it.
     */
    stoppedAt: timeField().exactOptional(),
    /** An etcd revision that should have been uploaded by now, and when it was seen. Later revisions may still be in the backlog. */
    due: z.object({ revision: countField(), at: timeField() }).exactOptional(),
    /**
     * `headRevision` and `seenAt` of the previous renewals, oldest first. After a long time without writes, only they show until when the
     * backups were current.
     */
    earlier: z
      .array(z.object({ revision: countField(), at: timeField() }))
      .max(LIST_MAX)
      .exactOptional(),
    /** Set by `snapshot --once`, which nobody expects to keep running. */
    isOneOff: z.boolean().exactOptional(),
    /**
     * Set if etcd came back with a lower revision, for example after losing its data. It holds the previous timeline, and the revision that
     * etcd had reached in it.
     */
    former: z.object({ timeline: timelineField(), revision: countField(), at: timeField() }).exactOptional(),
    /** The interval between deltas, which is how long a change usually waits for its upload. It is 0 if deltas are disabled. */
    deltaPeriodMs: countField().exactOptional(),
    /**
     * Set by a daemon that runs its own NATS server. `count` grows each time the record is renewed, and `nonce` is random. By comparing
     * `count` with its state directory, a daemon detects that the directory is an outdated copy. By comparing `nonce`, it detects that its
     * host was cloned.
     */
    renewal: z.object({ count: countField(), nonce: textField() }).exactOptional(),
    /**
     * The most recent period in which this host's clock differed from the store's. `to` is the time of the latest measurement in that
     * period.
     */
    skew: z.object({ aheadSeconds: z.int(), from: timeField(), to: timeField(), isOver: z.boolean() }).exactOptional(),
    /**
     * True if the cluster was deliberately removed from this daemon's configuration. The next daemon to use the repository may then back up
     * a different cluster.
     */
    isRemoved: z.boolean().exactOptional(),
    /**
     * Set together with `isRemoved` if the cluster's EtcdBackup resource still exists, so that the backups are only suspended. A fenced
     * daemon may then not take over the repository.
     */
    isSuspended: z.boolean().exactOptional(),
    /** The record expires this long after the store last wrote it. */
    ttlMs: z.int().min(1_000).max(WRITER_TTL_MS_MAX),
    /**
     * For the state `ended`: how long daemons of other clusters must wait before they use the repository. The wait is needed because this
     * daemon may just be restarting.
     */
    graceMs: z.int().min(0).max(WRITER_TTL_MS_MAX).exactOptional(),
  }),
);
export type WriterRecord = z.infer<ReturnType<typeof writerRecordSchema>>;

const KIND = recordKind('writer record', writerRecordSchema);

export function encodeWriter(record: WriterRecord): Buffer {
  return encodeDocument(KIND, { ...record, writer: recordName(record.writer, record.position?.generation) });
}

/** @throws EtcdOpsError MANIFEST_DAMAGED, which names the failed check. */
export function decodeWriter(bytes: Uint8Array): WriterRecord {
  const record = decodeDocument(KIND, bytes);
  return { ...record, writer: recordName(record.writer, -(record.position?.generation ?? 0)) };
}

/** The digits of a record's name that change when it moves. The other twelve identify the writer. */
const COUNTER = { from: 8, to: 12, mask: 0xffff };

/**
 * Returns the name of a writer's record, which is the writer's ID with the generation added to its middle digits. Version 0.11 takes
 * the name for an ID, and so sees a moved record as that of another live writer.
 */
function recordName(writer: string, generation = 0): string {
  const counter = ((counterOf(writer) + generation) & COUNTER.mask).toString(16).padStart(4, '0');
  return writer.slice(0, COUNTER.from) + counter + writer.slice(COUNTER.to);
}

function counterOf(name: string): number {
  return Number.parseInt(name.slice(COUNTER.from, COUNTER.to), 16);
}

function nameOf(key: string): string {
  return KEY.exec(key)?.[2] ?? '';
}

function fixedDigits(name: string): string {
  return name.slice(0, COUNTER.from) + name.slice(COUNTER.to);
}

/** Returns a value that all keys of one writer have in common. */
export function writerOfKey(key: string): string {
  return fixedDigits(nameOf(key));
}

/** Returns whether a key is that of a writer's record, in any generation. */
export function isKeyOfWriter(key: string, writer: string): boolean {
  return writer !== '' && writerOfKey(key) === fixedDigits(writer);
}

/** Orders two keys of one writer by their generation. The shift extends the sign of the difference, because the counter wraps. */
export function compareWriterKeys(left: string, right: string): number {
  return ((counterOf(nameOf(left)) - counterOf(nameOf(right))) << 16) >> 16;
}

/** Returns whether a key in the folder `writer` belongs to a standby, a candidate or a fence, and not to a writer. */
export function isStandbyKey(key: string): boolean {
  return nameOf(key).startsWith(STANDBY_ID_PREFIX);
}

/** Returns the key for a record that is no writer's, derived from a text that identifies the record. */
export function standbyKeyOf(cluster: string, identity: string): string {
  const digest = createHash('sha256').update(identity).digest('hex');
  return writerKey({ cluster, writer: STANDBY_ID_PREFIX + digest.slice(0, 8) });
}

export interface WriterKeyFacts {
  kind: 'writer';
  cluster: string;
  /** The record's name, which is the writer's ID only until the record first moves. */
  writer: string;
}

/** Returns `<cluster>/writer/<16 hex>.json`, the key of a writer record. */
export function writerKey({
  cluster,
  writer,
  position,
}: Pick<WriterRecord, 'cluster' | 'writer' | 'position'>): string {
  return `${writerPrefix(cluster)}${recordName(writer, position?.generation)}.json`;
}

export function writerPrefix(cluster: string): string {
  return `${encodeClusterName(cluster)}/writer/`;
}

const KEY = /^([^/]+)\/writer\/([0-9a-f]{16})\.json$/;

export function parseWriterKey(key: string): WriterKeyFacts | undefined {
  const [, name, writer] = KEY.exec(key) ?? [];
  const cluster = decodeClusterName(name ?? '');
  return cluster === undefined || writer === undefined ? undefined : { kind: 'writer', cluster, writer };
}

/** Describes the daemon of a record for users, such as `the cluster cdf818194e3a8c32 at http://10.0.0.5:2379, from the host db-1`. */
export function describeWriter({
  host,
  clusterId,
  endpoints,
}: Pick<WriterRecord, 'host' | 'clusterId' | 'endpoints'>): string {
  return `the cluster ${clusterId} at ${endpoints.join(', ')}, from the host ${host}`;
}
