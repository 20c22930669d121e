import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { computeMembership, makeDirectories, parseInitialCluster, tryReadJson, writeFileAtomic } from '@etcd-ops/core';
import { z } from 'zod';
import { placeFor } from '../restore/member-directories.ts';
import { pathForMember } from './host-commands.ts';

const recordSchema = z.object({
  version: z.literal(1),
  /** All members of the new cluster need this same initial cluster token. */
  token: z.string(),
  initialCluster: z.string(),
  /** The state that is restored. */
  timeline: z.number(),
  revision: z.number(),
  /** True if a restorer service on each member's host writes the data directory. False if this process writes all of them. */
  isOnHosts: z.boolean(),
  /** The state is that of an old data directory, which was newer than the backups. */
  isFromDataDir: z.boolean().optional(),
  /** The data directories are created at this path, in which `{name}` stands for the member. */
  dataDir: z.string(),
  /** Revision with which the members begin. Set once all directories are complete. */
  startRevision: z.number().optional(),
  /** Requests to the restorers. */
  requested: z
    .object({
      /** The revision bump. It is stored so that a repeated request uses the same one, because all members must begin with equal data. */
      bump: z.object({ by: z.number(), revision: z.number() }).optional(),
      attempt: z.number(),
      /** The ids of the restore jobs, in the order of the members. Absent until all requests are accepted. */
      ids: z.array(z.string()).optional(),
    })
    .optional(),
});

/** What a later call needs to continue an interrupted recovery of the quorum. */
export type QuorumRecord = z.infer<typeof recordSchema>;

const FILE_NAME = 'recover-quorum.json';

/** Returns undefined when no recovery was begun, or its record cannot be read: a new one then takes a new token. */
export async function readRecord(stateDir: string): Promise<QuorumRecord | undefined> {
  return recordSchema.safeParse(await tryReadJson(join(stateDir, FILE_NAME))).data;
}

export async function writeRecord(stateDir: string, record: QuorumRecord): Promise<void> {
  await makeDirectories(stateDir, 0o700);
  await writeFileAtomic(join(stateDir, FILE_NAME), Buffer.from(`${JSON.stringify(record)}\n`));
}

export async function removeRecord(stateDir: string): Promise<void> {
  await rm(join(stateDir, FILE_NAME), { force: true });
  await rm(scriptsDirectory(stateDir), { recursive: true, force: true });
}

/** The scripts for the hosts belong to the record, and are removed with it. */
export function scriptsDirectory(stateDir: string): string {
  return resolve(stateDir, 'recover-quorum');
}

/** Returns the path of a member's restored data, which is either on this machine or on the member's host. */
export function madeFor({ isOnHosts, dataDir }: Pick<QuorumRecord, 'isOnHosts' | 'dataDir'>, member: string): string {
  return isOnHosts ? pathForMember(dataDir, member) : placeFor(dataDir, member, true);
}

/** Members whose complete data was made on this host and has been deleted since. */
export function membersWithoutData(record: QuorumRecord): string[] {
  if (record.isOnHosts || record.startRevision === undefined) return [];
  const names = parseInitialCluster(record.initialCluster).map(({ name }) => name);
  return names.filter((name) => !existsSync(madeFor(record, name)));
}

export function clusterIdOf({ initialCluster, token }: Pick<QuorumRecord, 'initialCluster' | 'token'>): bigint {
  return computeMembership(parseInitialCluster(initialCluster), token).clusterId;
}
