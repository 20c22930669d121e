import { hostname } from 'node:os';
import { databaseBytes, describeEtcd } from '@etcd-ops/health/members';
import {
  judgeDisk,
  readFingerprints,
  readHostDisk,
  type HealthFacts,
  type HealthProblem,
  type HostDisk,
  type Lease,
} from '@etcd-ops/health';
import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { FenceFiles } from '@etcd-ops/writer';
import { readDaemonRecord, readFenceProblems, readHostFilesProblems, readStateProblems } from '@etcd-ops/daemon';
import { readConfigDigests } from '../daemon/config-digests.ts';
import { specsOfStateDir } from '../store/daemon-specs.ts';
import type { RepositoryReading } from './repository-status.ts';

/** What a command knows about the host on which it runs. */
export interface ThisHost {
  stateDir: string;
  /** The state directory in this host's settings. */
  ownStateDir: string;
  /** The disk that this host's daemon uses. */
  disk: HostDisk | undefined;
}

/** Measures the disk of the daemon that runs in a state directory, or has run there. */
export async function readDaemonDisk(stateDir: string, isRunning: boolean): Promise<HostDisk | undefined> {
  if (!isRunning && specsOfStateDir(stateDir).length === 0) return undefined;
  return await readHostDisk(stateDir, readDaemonRecord(stateDir)?.reserveBytes);
}

/** Returns a cluster's problems that this host shows. `lease` is unset for a past state. */
export async function findHostProblems(
  facts: Pick<HealthFacts, 'report' | 'members' | 'backups'> & { lease?: Lease | undefined },
  { cluster, stateDir, ownStateDir, disk }: ThisHost & { cluster: string },
): Promise<HealthProblem[]> {
  const { report, members, backups, lease } = facts;
  const spec = specsOfStateDir(stateDir).find(({ name }) => name === cluster);
  const ofDisk = judgeDisk(
    (report ?? spec) && disk,
    databaseBytes(members ? describeEtcd(members) : report?.capture?.etcd),
  );
  // With a report, the daemon is active and reports most problems itself.
  if (report !== undefined) {
    return [...ofDisk, ...(await readStateProblems(stateDir)), ...(await findEditedFile(ownStateDir, cluster))];
  }
  // A directory that only one-off backups use has no record of a daemon.
  const isOwn = spec !== undefined || readDaemonRecord(stateDir) === undefined;
  const problems = [
    ...ofDisk,
    ...(isOwn ? await readStateProblems(stateDir) : []),
    ...(spec === undefined ? [] : await findInactiveDaemonProblems(spec, backups, stateDir)),
  ];
  // If the lease is held, another daemon is active, so this host's daemon should be running as a standby.
  if (lease?.state !== 'held') return problems;
  return [
    ...problems,
    ...findStandbyProblems(cluster, backups, ownStateDir),
    ...(await findEditedFile(ownStateDir, cluster)),
  ];
}

/**
 * Returns the problems that `status` can find on a host whose daemon is a standby or is down. `localSpec` is that daemon's configuration.
 * There are three kinds of problem:
 * - The daemon is fenced. The problems below are then not reported.
 * - The daemon would not encrypt to all recipients that the backups use.
 * - The backup of this host's files, such as certificates, has a problem.
 */
async function findInactiveDaemonProblems(
  localSpec: ClusterSpec,
  backups: HealthFacts['backups'],
  stateDir: string,
): Promise<HealthProblem[]> {
  const fenced = await readFenceProblems(new FenceFiles(stateDir, localSpec));
  if (fenced.length > 0 || backups === undefined || backups instanceof EtcdOpsError) return fenced;
  const configuredFingerprints = await readFingerprints(localSpec);
  const fingerprintsInUse = backups.recipients ?? backups.chain?.recipients.at(-1) ?? [];
  const lacksRecipient =
    configuredFingerprints !== undefined &&
    fingerprintsInUse.some((recipient) => !configuredFingerprints.includes(recipient));
  const hostFilesProblems = await readHostFilesProblems(stateDir);
  return lacksRecipient
    ? [{ id: 'recipients-differ', facts: { host: hostname() } }, ...hostFilesProblems]
    : hostFilesProblems;
}

/**
 * Returns a problem if this host's daemon was started to back up the cluster, but no longer lists the cluster. The writer record in the
 * repository stays valid for a few minutes after the cluster is removed, so that record does not prove that the backups continue. Only a
 * record written by another host proves that.
 */
export async function findRemovedCluster(
  { cluster, status }: Pick<RepositoryReading, 'cluster' | 'status'>,
  stateDir: string,
): Promise<HealthProblem[]> {
  const spec = specsOfStateDir(stateDir).find(({ name }) => name === cluster);
  if (spec === undefined || (status.repository?.writer?.host ?? hostname()) !== hostname()) return [];
  const fenced = await readFenceProblems(new FenceFiles(stateDir, spec));
  return fenced.length > 0 ? [] : [{ id: 'no-daemon', facts: { state: 'removed' } }];
}

/** Returns a problem if this host's standby has exited, while another host backs up the cluster. */
function findStandbyProblems(cluster: string, backups: HealthFacts['backups'], stateDir: string): HealthProblem[] {
  // A few minutes after the standby exits, the check of the repository reports this problem too. Do not list it twice.
  if (!(backups instanceof EtcdOpsError) && backups?.deadStandbys?.includes(hostname()) === true) return [];
  const isDown =
    readDaemonRecord(stateDir)?.isDeadStandby === true &&
    specsOfStateDir(stateDir).some(({ name }) => name === cluster);
  return isDown ? [{ id: 'standby-down', facts: { host: hostname() } }] : [];
}

/** Returns a problem if the configuration file of this host's daemon has changed since its start. Only `status` on this host shows it. */
export async function findEditedFile(stateDir: string, cluster: string): Promise<HealthProblem[]> {
  const { config, hasEnded, isDeadStandby } = readDaemonRecord(stateDir) ?? {};
  if (config === undefined || hasEnded === true || isDeadStandby === true) return [];
  if (!specsOfStateDir(stateDir).some(({ name }) => name === cluster)) return [];
  // `config` has a digest of each setting from the daemon's start. If the file cannot be read now, nothing counts as changed.
  const { file, digests } = (await readConfigDigests(config.file)) ?? config;
  const changedSettings = Object.keys({ ...config.digests, ...digests }).filter(
    (key) => digests[key] !== config.digests[key],
  );
  return changedSettings.length === 0 ? [] : [{ id: 'restart-needed', facts: { file, settings: changedSettings } }];
}
