import { computeMembership, EtcdOpsError } from '@etcd-ops/core';
import { z } from 'zod';
import { hasSwapped, STEP_NAMES, type HostAction } from './host-steps.ts';

/**
 * The directory in which `etcd-ops recover --ssh` keeps its progress record. Every host has a copy of the record, so that the recovery can
 * be resumed from any workstation. Only root may write to the directory, and the daemon may read it.
 */
export const RECORD_FOLDER = '/var/lib/etcd-ops-recover';
export const RECORD_FILE = `${RECORD_FOLDER}/record.json`;
/** The snapshot that `recover member` keeps until it has finished. */
export const SNAPSHOT_FILE = `${RECORD_FOLDER}/before-member.db`;

const token = z.string().regex(/^recovered-[\da-f]+$/);
const clusterId = z.string().regex(/^[\da-f]+$/);
const members = z.array(z.object({ name: z.string(), peerUrls: z.array(z.string()) }));

const recordSchema = z.object({
  version: z.literal(1),
  /** A counter that increases with each step, across recoveries. The record with the highest value on any host is the current one. */
  serial: z.int(),
  action: z.enum(['cluster', 'quorum', 'undo']),
  /** The flags that chose the state to restore, as typed, such as `--time 10m`. */
  wish: z.array(z.string()),
  step: z.enum([...STEP_NAMES, 'done']),
  /** The initial cluster token of the new cluster. */
  token,
  /** The old data is kept as `member.lost-<keptAs>`. If a new recovery supersedes an unfinished recovery, it reuses this value. */
  keptAs: token,
  /** The id of the cluster that is replaced, in hex. */
  previousId: clusterId.optional(),
  members,
  /** The members that were left out. */
  absent: members,
  /** The revision and timeline being restored. They are saved because `--time 10m` would select a later revision on a resume. */
  state: z.object({ timeline: z.int(), revision: z.int() }).optional(),
  /** The bumped revision at which the new cluster starts. */
  raisedTo: z.int().optional(),
  /** A backup daemon was running, so the recovery waits for the new cluster's first backup. */
  hadDaemon: z.boolean(),
  // The following fields are optional, because a host keeps the record of its last recovery, whichever release wrote it.
  /** When the step began, by the clock of the machine that ran the command. */
  updatedAt: z.iso.datetime().optional(),
  /** When the first step began. A resumed run keeps this time. */
  beganAt: z.iso.datetime().optional(),
  /** The revision of the old cluster when the recovery was planned. */
  liveRevision: z.int().optional(),
  /** The name of the cluster in its backups. */
  cluster: z.string().optional(),
  ssh: z.array(z.string()).optional(),
  /** The paths of the files on this host that exist only while a recovery keeps a service stopped. */
  stopFiles: z.object({ etcd: z.string(), kubernetes: z.array(z.string()) }).optional(),
  /**
   * Set if this run reverts an earlier recovery and also bumps the revision. The run then has the action `cluster`, and restores the old
   * data that the earlier recovery kept.
   */
  undoes: z.object({ keptAs: token, previousId: clusterId.optional() }).optional(),
  /** The value of --store-as-of. */
  storeAsOf: z.iso.datetime().optional(),
});

/** The last recovery that a host took part in. */
export type HostRecord = z.infer<typeof recordSchema>;

/** Parses a host's recovery record. An unreadable one throws HOST_FAILED, so that a new recovery does not overwrite it. */
export function parseRecord(text: string, host: string): HostRecord {
  try {
    return recordSchema.parse(JSON.parse(text));
  } catch {
    throw new EtcdOpsError('HOST_FAILED', {
      message: {
        en: `${host}: ${RECORD_FILE} is damaged, or was written by a newer version of etcd-ops`,
        zh: `${host}：${RECORD_FILE} 已损坏，或由更新版本的 etcd-ops 写入`,
      },
      remedy: {
        en: 'Use the newer version of etcd-ops, or remove the file if it is damaged.',
        zh: '请使用更新的版本，或删除已损坏的文件。',
      },
    });
  }
}

export function newestRecord(records: readonly (HostRecord | undefined)[]): HostRecord | undefined {
  return records.filter((one) => one !== undefined).toSorted((left, right) => right.serial - left.serial)[0];
}

export function newClusterId(record: HostRecord): bigint {
  return computeMembership(record.members, record.token).clusterId;
}

export function previousClusterId({ previousId }: Pick<HostRecord, 'previousId'>): bigint | undefined {
  return previousId === undefined ? undefined : BigInt(`0x${previousId}`);
}

/** Returns the id of the cluster whose data is on the hosts after the recorded step of a recovery. */
export function currentClusterId(record: HostRecord): bigint | undefined {
  return record.action !== 'undo' && hasSwapped(record.step) ? newClusterId(record) : previousClusterId(record);
}

/** Returns the subcommand of `recover` that the user typed. */
export function typedAction({ action, undoes }: HostRecord): HostAction {
  return undoes === undefined ? action : 'undo';
}

/** Returns whether all members of the recovered cluster have been seen running. */
export function hasServed({ step }: HostRecord): boolean {
  return ['start-kubernetes', 'compare', 'await-backups', 'done'].includes(step);
}

/** Returns whether the record was updated within the last hour. An interrupted rollback has the same time limit for being resumed. */
export function isRecent({ updatedAt = '' }: HostRecord, nowMs: number): boolean {
  return Math.abs(nowMs - Date.parse(updatedAt)) < 3_600_000;
}

/**
 * Returns the flags with which a later run of `recover` selects the same state to restore. A run that reverts an earlier recovery reads no
 * backups, so its flags omit --store-as-of.
 */
export function stateFlags(record: HostRecord): string[] {
  const { wish, storeAsOf } = record;
  return storeAsOf === undefined || typedAction(record) === 'undo' ? wish : [...wish, '--store-as-of', storeAsOf];
}
