import { poolsWithoutRestorer, type HostRestore, type PlanAnswer } from '@etcd-ops/bus';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { connectRequests } from '../first-backup/connect-requests.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { say } from '../output/say.ts';
import { formatCount, renderTable } from '@etcd-ops/messages';
import type { QuorumRecovery, RecoverQuorumOptions } from './quorum-options.ts';
import { madeFor, type QuorumRecord } from '@etcd-ops/actions';
import { awaitRestores, planNewest, requestRestores } from './restore-on-hosts.ts';
import { wantedHistoryOf } from '../options/history-options.ts';

/**
 * Restores the newest state through the restorers on the members' hosts.
 * @returns its record; undefined when a host has no restorer, after saying which.
 * @throws EtcdOpsError BUS_*, USAGE, the failure of a restore, CANCELLED.
 */
export async function restoreThroughServices(
  options: RecoverQuorumOptions,
  { members, startDataDir, begin, save }: QuorumRecovery,
  signal: AbortSignal,
): Promise<QuorumRecord | undefined> {
  await using bus = await connectRequests(options);
  const pools = readPools(options.pools ?? []);
  const { clusterName: cluster } = options;
  const poolOf = (name: string): string => pools.get(name) ?? name;
  const missing = await poolsWithoutRestorer(
    bus,
    members.map(({ name }) => poolOf(name)),
  );
  if (missing.length > 0) {
    const unserved = members.flatMap(({ name }) => (missing.includes(poolOf(name)) ? [name] : []));
    const names = unserved.map((name) => (name === poolOf(name) ? name : `${name} (${poolOf(name)})`)).join(', ');
    say({
      en: `no restorer serves ${names} (ETCD_OPS_RESTORE_POOL), so all members are restored here`,
      zh: `${names} 没有 restorer（ETCD_OPS_RESTORE_POOL），因此在本机恢复全部成员`,
    });
    return undefined;
  }
  const changes = wantedHistoryOf(options);
  const plan = await planNewest(bus, cluster, changes);
  const { timeline, revision } = plan;
  const dataDirFor = (token: string): string => options.dataDir ?? `${startDataDir}/${token}`;
  let record = await begin({ timeline, revision, isOnHosts: true, dataDirFor });
  const { bump = plan.bumped } = record.requested ?? {};
  const chosen = bump === undefined ? plan : { ...plan, bumped: bump };
  const hostsOf = (one: QuorumRecord): HostRestore[] =>
    members.map(({ name }) => ({ member: name, pool: poolOf(name), dataDir: madeFor(one, name) }));
  if (!options.plan && record.startRevision === undefined) {
    const { ids, attempt = 0 } = record.requested ?? {};
    // Whether the requests of an interrupted call were accepted is unknown, so their directories may exist.
    if (ids === undefined && attempt > 0 && options.dataDir === undefined) {
      const { dataDir: unused } = record;
      say({
        en: `the interrupted call may have left a copy on the hosts, which is not used: ${unused}`,
        zh: `上次中断的执行可能在各主机上留下了不会使用的副本：${unused}`,
      });
      record = { ...record, dataDir: `${dataDirFor(record.token)}-${attempt + 1}` };
    }
    const requested = { ...(bump === undefined ? {} : { bump }), attempt: ids === undefined ? attempt + 1 : attempt };
    const progress = new ProgressLine(process.stderr, options.progress);
    try {
      if (ids === undefined) await save({ ...record, requested });
      const accepted = ids ?? (await requestRestores(bus, hostsOf(record), chosen, { ...record, changes }));
      await save({ ...record, requested: { ...requested, ids: accepted } });
      await awaitRestores(bus, accepted, { progress, signal });
    } catch (error) {
      // The next call asks again, unless only the waiting has ended.
      if (!isEtcdOpsError(error, 'CANCELLED')) await save({ ...record, requested });
      throw error;
    } finally {
      progress.clear();
    }
    record = { ...record, requested, startRevision: bump?.revision ?? revision };
    await save(record);
  }
  emit(hostsOf(record), chosen, options);
  return record;
}

function emit(hosts: readonly HostRestore[], plan: PlanAnswer, { output, plan: isPlan }: RecoverQuorumOptions): void {
  const { cluster, timeline, revision, latestObserved, bumped } = plan;
  if (output === 'json') {
    const chosen = {
      ...(latestObserved === undefined ? {} : { latestObserved }),
      ...(bumped === undefined ? {} : { bumped }),
    };
    return emitJson({
      isPlan,
      cluster,
      timeline,
      revision,
      ...chosen,
      members: hosts.map(({ member: name, ...host }) => ({ name, ...host })),
    });
  }
  const of = latestObserved === undefined ? '' : ` (${latestObserved})`;
  const rows = [
    ['revision', `${formatCount(revision)}${of}`],
    ...(bumped === undefined ? [] : [['raised to', formatCount(bumped.revision)]]),
    ...hosts.map(({ member, dataDir }) => [member, dataDir]),
  ];
  emitText(renderTable(['what', cluster], rows));
}

/** @throws EtcdOpsError USAGE */
function readPools(words: readonly string[]): Map<string, string> {
  return new Map(
    words.map((word): [string, string] => {
      const at = word.lastIndexOf('=');
      if (at > 0 && at < word.length - 1) return [word.slice(0, at), word.slice(at + 1)];
      throw new EtcdOpsError('USAGE', {
        message: `--pools: ${word} names no pool`,
        remedy: 'Write --pools m1=host-a,m2=host-b: the member, and ETCD_OPS_RESTORE_POOL of the restorer on its host.',
      });
    }),
  );
}
