import { resolve } from 'node:path';
import { finishKilledRestore } from '@etcd-ops/core';
import { planSource } from '../restore/restore-source.ts';
import { runRestore, type RestoreOptions } from '../restore/run-restore.ts';
import type { QuorumRecovery, RecoverQuorumOptions } from './quorum-options.ts';
import { madeFor, type QuorumRecord } from '@etcd-ops/actions';
import { initialClusterOf } from './refuse-running.ts';

/**
 * Restores the newest state for all members into directories on this host.
 * @returns its record.
 * @throws EtcdOpsError as `runRestore`.
 */
export async function restoreHere(
  options: RecoverQuorumOptions,
  { members, startDataDir, begin, save }: QuorumRecovery,
  signal: AbortSignal,
): Promise<QuorumRecord> {
  // The options have the certificates of this client, not those of the nodes.
  const { cacert: _, cert: __, key: ___, clientUrls, ...others } = options;
  const restore: Omit<RestoreOptions, 'initialClusterToken'> = {
    ...others,
    ...(clientUrls === undefined ? {} : { clientUrls: clientUrls.join(',') }),
    initialCluster: initialClusterOf(members),
    startDataDir,
    name: 'default',
    allMembers: true,
    safeBump: true,
    clearAlarms: true,
    layout: 'auto',
    leases: 'renew',
    verify: 'crc',
    markCompacted: false,
    allowOlder: false,
    skipHashCheck: false,
    maxFetchers: 6,
  };
  await using source = await planSource({ ...restore, plan: options.plan }, signal);
  const { timeline, revision: newest } = source.plan;
  const record = await begin({
    timeline,
    revision: newest,
    isOnHosts: false,
    // A directory of its own for each recovery.
    dataDirFor: (token) => resolve(options.dataDir ?? `${token}/{name}`),
  });
  const { token, dataDir } = record;
  await runRestore({ ...restore, dataDir, initialClusterToken: token, receiptId: token }, source);
  if (options.plan) return record;
  const places = members.map(({ name }) => ({ member: name, dataDir: madeFor(record, name) }));
  const { revision, bumped } = (await finishKilledRestore(places, token)) as {
    revision: number;
    bumped?: { revision: number };
  };
  const made = { ...record, startRevision: bumped?.revision ?? revision };
  await save(made);
  return made;
}
