import { randomBytes } from 'node:crypto';
import { parseInitialCluster } from '@etcd-ops/core';
import { stateDirectory } from '@etcd-ops/daemon';
import { askPeers } from '../ensure/live-peers.ts';
import { clusterToChange, type ClusterToChange } from '../first-backup/cluster-to-change.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson } from '../output/emit.ts';
import { say, tell } from '../output/say.ts';
import {
  clusterIdOf,
  madeFor,
  membersWithoutData,
  nextSteps,
  placeCommands,
  placeOf,
  type QuorumRecord,
  readRecord,
  removeRecord,
  stepsWithoutData,
  writeRecord,
} from '@etcd-ops/actions';
import { saveLastState } from './last-state.ts';
import { compareNewMembers, findNewCluster, type NewCluster } from './new-cluster.ts';
import { restoreThroughServices } from './quorum-on-hosts.ts';
import type { QuorumRecovery, RecoverQuorumOptions, WantedRecovery } from './quorum-options.ts';
import { initialClusterOf, refuseRunning } from './refuse-running.ts';
import { restoreHere } from './restore-here.ts';

const DATA_DIR = '/var/lib/etcd';

interface Context {
  target: ClusterToChange<RecoverQuorumOptions>;
  stateDir: string;
  signal: AbortSignal;
}

/**
 * Rebuilds a cluster that lost its quorum. The first call backs up the last state of a live member, and fails until every old member is
 * stopped. The next call restores the newest state for all members: through the restorers on their hosts (--nats), or here. Then it waits
 * until they run, and compares them. A call after an interruption continues with the same token.
 * @throws EtcdOpsError NOTHING_TO_DO, DATA_DIR_IN_USE while an old member runs, NO_BACKUP, USAGE, ETCD_UNREACHABLE when members are not
 * started in time, PROOF_FAILED when they differ, CANCELLED.
 */
export async function runRecoverQuorum(given: RecoverQuorumOptions): Promise<void> {
  await using target = await clusterToChange(given);
  const { options } = target;
  const stateDir = options.stateDir ?? stateDirectory(options);
  using cancel = cancelOnSignal();
  const context: Context = { target, stateDir, signal: cancel.signal };
  const earlier = options.plan ? undefined : await readRecord(stateDir);
  if (earlier?.startRevision !== undefined) {
    const found = await findNewCluster(newClusterOf(earlier), target.cluster, cancel.signal);
    if (found === 'running' || found === 'starting') return await finish(earlier, context);
    // It took writes that the directories do not have: a new recovery begins.
    if (found === 'over') await removeRecord(stateDir);
  }
  const { members, answering, unsaved } = await saveLastState(target, context);
  if (!options.plan) {
    const { stopped = [] } = options;
    refuseRunning({ members, answering, unsaved, stopped, peers: await askPeers(members) });
    const names = members.map(({ name }) => name).join(', ');
    await confirm({
      what: `A new cluster is made of ${names}. Every old member must stay stopped: returning ones could form a second cluster.`,
      yes: options.yes,
    });
  }
  const save = async (record: QuorumRecord): Promise<void> => {
    if (!options.plan) await writeRecord(stateDir, record);
  };
  const recovery: QuorumRecovery = {
    members,
    startDataDir: options.startDataDir ?? DATA_DIR,
    save,
    begin: async (wanted) => {
      const before = options.plan ? undefined : await readRecord(stateDir);
      const record = continued(before, { ...wanted, initialCluster: initialClusterOf(members) }, options);
      await save(record);
      return record;
    },
  };
  const record =
    (options.nats === undefined ? undefined : await restoreThroughServices(options, recovery, cancel.signal)) ??
    (await restoreHere(options, recovery, cancel.signal));
  // A program reads where the data is, and starts the members itself.
  if (!options.plan && options.output !== 'json') await finish(record, context);
}

/** A new cluster gets a new token, so that old members cannot join it. */
function continued(
  earlier: QuorumRecord | undefined,
  { dataDirFor, ...wanted }: WantedRecovery & Pick<QuorumRecord, 'initialCluster'>,
  options: RecoverQuorumOptions,
): QuorumRecord {
  if (earlier !== undefined && isSame(earlier, wanted)) {
    const isMoved = options.dataDir !== undefined && dataDirFor(earlier.token) !== earlier.dataDir;
    // Data made a second time would begin at another revision than what may be on some hosts already.
    if (!isMoved && membersWithoutData(earlier).length === 0) {
      say({ en: `continuing the interrupted recovery ${earlier.token}`, zh: `继续上次中断的恢复 ${earlier.token}` });
      return earlier;
    }
  }
  const token = `recovered-${randomBytes(4).toString('hex')}`;
  return { version: 1, token, ...wanted, dataDir: dataDirFor(token) };
}

function isSame(earlier: QuorumRecord, wanted: Partial<QuorumRecord>): boolean {
  return (['initialCluster', 'timeline', 'revision', 'isOnHosts'] as const).every(
    (field) => earlier[field] === wanted[field],
  );
}

function newClusterOf(record: QuorumRecord): NewCluster {
  const { initialCluster, revision, startRevision = revision } = record;
  return { clusterId: clusterIdOf(record), members: parseInitialCluster(initialCluster), startRevision };
}

/** Prints what is to be done on the hosts, waits for it, and compares the members. */
async function finish(record: QuorumRecord, context: Context): Promise<void> {
  const { target, stateDir, signal } = context;
  const { options, cluster } = target;
  const { token, isOnHosts } = record;
  const members = parseInitialCluster(record.initialCluster).map((member) => ({
    member,
    made: madeFor(record, member.name),
    place: placeOf(options.startDataDir ?? DATA_DIR, member.name),
  }));
  tell(nextSteps(placeCommands(members, { isOnHosts, token })));
  const withoutData = membersWithoutData(record);
  if (withoutData.length > 0) say(stepsWithoutData(withoutData));
  say({
    en: 'waiting until all members run, to compare them; after an interruption, run the same command again',
    zh: '正在等待全部成员运行，以便比较数据；中断后请重复执行同一命令',
  });
  const compared = await compareNewMembers(newClusterOf(record), cluster, { signal, timeoutMs: options.timeout });
  await removeRecord(stateDir);
  const { hashes, isRefused, revision } = compared;
  if (options.output === 'json') emitJson({ token, hashes, revision, members: compared.members });
  if (hashes === 'equal') {
    return say({
      en: `all members run, with equal data (HashKV at revision ${revision})`,
      zh: `全部成员已运行，数据一致（revision ${revision} 的 HashKV 相同）`,
    });
  }
  say(
    isRefused
      ? {
          en: 'all members run; HashKV was not compared, because it needs an etcd user with the role root',
          zh: '全部成员已运行；未比较 HashKV：需要具有 root 角色的 etcd 用户',
        }
      : {
          en: 'all members run; the HashKV of all could not be compared yet: etcd-ops members --hash',
          zh: '全部成员已运行；暂时无法比较全部成员的 HashKV，请稍后执行：etcd-ops members --hash',
        },
  );
}
