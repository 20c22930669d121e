import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { computeMembership, makeDirectories, parseInitialCluster, tryReadJson, writeFileAtomic } from '@etcd-ops/core';
import { z } from 'zod';
import { expandMemberPath } from '../restore/member-directories.ts';
import { pathForMember } from './host-commands.ts';

const recordSchema = z.object({
  version: z.literal(1),
  /** The initial cluster token, which all members of the new cluster must share. */
  token: z.string(),
  initialCluster: z.string(),
  /** The cluster ID in hex, if restorer services have derived it. Otherwise it follows from the token. */
  clusterId: z.string().optional(),
  /** The revision that is restored, and its timeline. */
  timeline: z.number(),
  revision: z.number(),
  /** True if a restorer service on each member's host writes the data directory. False if this process writes all of them. */
  isOnHosts: z.boolean(),
  /** True if the state comes from an old data directory that was newer than the backups. */
  isFromDataDir: z.boolean().optional(),
  /** The data directories are created at this path, in which `{name}` stands for the member. */
  dataDir: z.string(),
  /** The revision at which the members start. Set once all data directories are complete. */
  startRevision: z.number().optional(),
  /** The restore requests that were sent to the restorer services. */
  requested: z
    .object({
      /** It is stored so that a repeated request uses the same bump, because all members must start with identical data. */
      bump: z.object({ by: z.number(), revision: z.number() }).optional(),
      attempt: z.number(),
      /** The ids of the restore jobs, in the order of the members. Absent until all requests are accepted. */
      ids: z.array(z.string()).optional(),
    })
    .optional(),
});

/** The information that a later run needs to resume an interrupted quorum recovery. */
export type QuorumRecord = z.infer<typeof recordSchema>;

const FILE_NAME = 'recover-quorum.json';

/**
 * Reads the progress record of an unfinished recovery. Returns undefined if there is none, or if it cannot be read. The next recovery then
 * starts over, with a new cluster token.
 */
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

/** Returns the directory of the host scripts, which is deleted together with the record. */
export function scriptsDirectory(stateDir: string): string {
  return resolve(stateDir, 'recover-quorum');
}

/** Returns the path of a member's restored data, which is either on this machine or on the member's host. */
export function madeFor({ isOnHosts, dataDir }: Pick<QuorumRecord, 'isOnHosts' | 'dataDir'>, member: string): string {
  return isOnHosts ? pathForMember(dataDir, member) : expandMemberPath(dataDir, member, true);
}

/** Returns the members whose data was completely restored on this machine, but has since been deleted. */
export function membersWithoutData(record: QuorumRecord): string[] {
  if (record.isOnHosts || record.startRevision === undefined) return [];
  const names = parseInitialCluster(record.initialCluster).map(({ name }) => name);
  return names.filter((name) => !existsSync(madeFor(record, name)));
}

export function clusterIdOf({
  initialCluster,
  token,
  clusterId,
}: Pick<QuorumRecord, 'initialCluster' | 'token' | 'clusterId'>): bigint {
  return clusterId === undefined
    ? computeMembership(parseInitialCluster(initialCluster), token).clusterId
    : BigInt(`0x${clusterId}`);
}
