import {
  EtcdOpsError,
  followInventory,
  isEtcdOpsError,
  makeScratch,
  orError,
  pollUntil,
  type ErrorCode,
} from '@etcd-ops/core';
import { EtcdMember, proveWrite } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureTexts } from '@etcd-ops/texts/failures';
import { newClusterId, previousClusterId, STEPS, type HostRecord, type StepName } from '@etcd-ops/health/recovery';
import { compareNewMembers } from '../recover/new-cluster.ts';
import { buildData, copyOf } from './build-data.ts';
import { writeFiles } from './control-plane/write-files.ts';
import { fetchData, keptFolders, sendData, type BuiltData, type Copying } from './copy-data.ts';
import { inspectKubernetes } from './find-api-servers.ts';
import {
  awaitEtcd,
  awaitService,
  startKubernetes,
  startService,
  stopEtcd,
  stopKubernetes,
  type Wait,
} from './host-services.ts';
import { onEach, runSteps, type StepWork } from './run-steps.ts';
import type { HostsContext, HostsResult } from './hosts-request.ts';
import { clusterIdsOf, mayBeLater } from './known-backups.ts';
import { readDisk } from './inspect/read-disk.ts';
import { fetchMemberList, probeLeader, writeRecord, type MemberHost } from './member-host.ts';
import { describeRebuild, type RebuildPlan } from './plan-rebuild.ts';
import { removePlaceholderLearner, addPlaceholderLearner } from './placeholder-learner.ts';

/** Timeout for the first backup after a recovery. If the daemon's host is lost, failover to a standby takes about three minutes. */
const BACKUPS_MS_MAX = 600_000;
/** Timeout for the comparison of the new members' data. */
const COMPARE_MS_MAX = 60_000;
/** Moves a host's old data aside and the new data into place. The recovery's `token` names the folder in which the new data is staged. */
const SWAP = 'swap "$data/$token" "$token"';

/**
 * Runs `recover cluster`, `recover quorum` or `recover undo` on the members' hosts over SSH. Before each step, the progress is saved in a
 * `record` on every host, so that the same request can resume after any failure.
 * @throws EtcdOpsError HOST_*, ETCD_*, PROOF_FAILED, BACKUP_STALE, the errors of a restore, CANCELLED.
 */
export async function applyRebuild(plan: RebuildPlan, context: HostsContext): Promise<HostsResult> {
  await using scratch = await makeScratch(context.tempDir);
  const { hosts, steps, request } = plan;
  const record = { beganAt: new Date().toISOString(), ...plan.record, ssh: [...request.ssh] };
  // The serial number grows with each step, so that a later run can tell which host has the newest record.
  const recordAt = (step: StepName | 'done'): HostRecord => ({
    ...record,
    step,
    serial: record.serial + 1 + [...steps, 'done'].indexOf(step),
    updatedAt: new Date().toISOString(),
    // An undo starts from the record of a finished recovery, and has its own beginning.
    ...(step === 'done' && { beganAt: undefined }),
  });
  const run = {
    plan,
    record,
    context,
    scratch: scratch.path,
    wait: { timeoutMs: request.timeoutMs, signal: context.signal },
  };
  await cleanUpPrevious(plan);
  await runSteps(steps, {
    hosts,
    work: record.action === 'undo' ? undoSteps(run) : recoverySteps(run),
    record: (host, step) => writeRecord(host, recordAt(step)),
    async onStep(step) {
      await context.onRecord?.(recordAt(step));
      const count = `[${steps.indexOf(step) + 1}/${steps.length}]`;
      await report(run, { en: `${count} ${STEPS[step].en}`, zh: `${count} ${STEPS[step].zh}` });
    },
  });
  await context.onRecord?.(recordAt('done'));
  // Look for Kubernetes again in the restored data. The plan could not detect it if no host's old data belonged to the backed-up cluster.
  const needsKubernetesCheck =
    steps.includes('swap') &&
    !plan.isKubernetes &&
    !hosts.some(({ disk }) => plan.known.clusterIds.includes(disk.identity?.clusterId ?? 0n));
  const { otherApiServers } = needsKubernetesCheck
    ? await inspectKubernetes(hosts, record.absent, context.signal)
    : plan;
  const isDone = true;
  const result = describeRebuild({ ...plan, record, otherApiServers }, isDone);
  return request.action === 'undo' ? result : { ...result, backups: record.hadDaemon ? 'continue' : 'unknown' };
}

interface Run {
  plan: RebuildPlan;
  record: HostRecord;
  context: HostsContext;
  scratch: string;
  wait: Wait;
}

/**
 * Cleans up after an earlier, unfinished recovery that the new recovery supersedes. If the earlier recovery had begun to replace the
 * members' data directories, that replacement is completed first, because the new directories may have the newest data.
 */
async function cleanUpPrevious({ site: { record: earlier }, record, hosts }: RebuildPlan): Promise<void> {
  if (earlier === undefined || earlier.token === record.token) return;
  const { token, step } = earlier;
  await onEach(hosts, async (host) => {
    if (step === 'swap' && host.disk.entries.includes(token)) await host.change(SWAP, { token });
    else if (host.disk.record !== undefined) await removeStaged(host, host.disk.record);
  });
}

/** Deletes the new data that a recovery has copied to the host, but has not swapped in. */
async function removeStaged(host: MemberHost, { token }: HostRecord): Promise<void> {
  if (host.disk.entries.includes(token)) await host.change('rm -rf "$data/$token"', { token });
}

/** Returns the work of each step: `each` runs on every host, and `once` runs once on this machine. The plan selects the steps. */
function recoverySteps(run: Run): Record<Exclude<StepName, 'put-back'>, StepWork<MemberHost>> {
  const { plan, record, context, scratch, wait } = run;
  const { signal } = context;
  const copied = { fetch: 0, copy: 0 };
  // A `total` of 0 means that the size is not known in advance.
  const progress = (phase: keyof typeof copied, total: number) => ({
    signal,
    onBytes: (bytes: number) => context.onRestoreProgress?.(phase, (copied[phase] += bytes), total),
  });
  // The step `build` sets this, and the step `prepare` sends it to the hosts.
  let built: BuiltData;
  return {
    // Copy the old data directories to this machine, because they may be newer than the backups.
    'read-disks': record.undoes
      ? { once: () => fetchKeptData(run, progress('fetch', 0)) }
      : {
          async each(host) {
            const { identity, entries } = await readDisk(host.shell, host.etcd, signal);
            const clusterId = identity?.clusterId;
            // The comparison is skipped if either cluster id is unknown.
            if (clusterId !== undefined && clusterId !== (previousClusterId(record) ?? clusterId)) {
              return await report(run, {
                en: `the data directory of ${host.name} is not used: it belongs to the cluster ${clusterId.toString(16)}`,
                zh: `不使用 ${host.name} 的数据目录：它属于集群 ${clusterId.toString(16)}`,
              });
            }
            if (entries.includes('member') && mayBeLater(identity, plan.restore?.plan.timeline, plan.known)) {
              return await report(run, {
                en: `the data directory of ${host.name} is not used: it may belong to a later timeline (backup history) than the one that is being restored`,
                zh: `不使用 ${host.name} 的数据目录：它可能属于更晚的时间线`,
              });
            }
            const failures = await fetchData(host, copyOf(host, plan, scratch), progress('fetch', 0));
            for (const failure of failures) await report(run, failureTexts(failure).message);
          },
        },
    build: {
      async once() {
        const { state, raisedTo, ...data } = await buildData(plan, scratch, context);
        Object.assign(record, { state, raisedTo });
        built = data;
      },
    },
    prepare: { each: (host) => sendData(host, built, record, progress('copy', built.bytes * plan.hosts.length)) },
    'restore-files': {
      each: async (host) => host.restoredFiles && (await writeFiles(host, host.restoredFiles.files, record.keptAs)),
    },
    'stop-kubernetes': { each: stopKubernetes },
    'stop-etcd': { each: stopEtcd },
    swap: { each: (host) => host.change(SWAP, { token: record.token }) },
    'start-etcd': { each: (host) => startService(host, host.etcd.service) },
    'await-members': { once: () => awaitMembers(run) },
    'start-kubernetes': { each: (host) => startKubernetes(host, wait) },
    compare: { once: () => verifyNewCluster(run).catch((error: unknown) => allowUndoWithoutLogin(error, run)) },
    'await-backups': {
      async once() {
        await report(run, {
          en: 'etcd is running again and accepts writes; waiting for its first backup',
          zh: 'etcd 已恢复并可以写入；正在等待它的第一个备份',
        });
        await awaitBackups(run);
      },
    },
  };
}

/**
 * For `recover undo`, which reverts an earlier recovery, copies each host's previous data directory to this machine. These are the
 * directories that the earlier recovery moved aside. If some are known to belong to the previous cluster, only those are copied.
 */
async function fetchKeptData(run: Run, copying: Copying): Promise<void> {
  const { plan, record, scratch } = run;
  const { keptAs, previousId } = record.undoes!;
  const kept = await onEach(plan.hosts, async (host) => {
    const folders = keptFolders(host, keptAs);
    const { identity } = await readDisk(host.shell, { ...host.etcd, walDir: folders.wal }, copying.signal);
    return { host, folders, clusterId: identity?.clusterId.toString(16) };
  });
  const matching = kept.filter(({ clusterId }) => clusterId !== undefined && clusterId === previousId);
  await onEach(matching.length > 0 ? matching : kept, async ({ host, folders }) => {
    const failures = await fetchData(host, copyOf(host, plan, scratch), copying, folders);
    for (const failure of failures) await report(run, failureTexts(failure).message);
  });
}

/** Returns the steps that put the old data back. A host that had no data stays stopped, because its etcd would start an empty cluster. */
function undoSteps(run: Run): Partial<Record<StepName, StepWork<MemberHost>>> {
  const { plan, record, wait } = run;
  const started = new Set<MemberHost>();
  const hasMajority = (): boolean => 2 * started.size > record.members.length + record.absent.length;
  return {
    'stop-kubernetes': { each: stopKubernetes },
    'stop-etcd': { each: stopEtcd },
    'put-back': {
      each: (host) => host.change('put_back "$kept" "$token"', { kept: record.keptAs, token: record.token }),
    },
    'start-etcd': {
      async each(host) {
        await removeStaged(host, record);
        // The script prints nothing if the host has no data.
        if ((await host.change('[ ! -e "$data/member" ] || echo found')) === '') {
          return await report(run, {
            en: `${host.name} is not started, because it had no data before the recovery that is being undone`,
            zh: `${host.name} 在恢复之前没有数据，因此不启动`,
          });
        }
        await startService(host, host.etcd.service);
        started.add(host);
      },
    },
    'await-members': {
      async once() {
        await onEach([...started], async (host) => {
          const access = plan.site.accessTo([host]);
          using member = new EtcdMember(access.endpoints[0]!, access);
          await awaitService(host, host.etcd.service, wait, async () => {
            // Without a quorum there is no leader to wait for, so it is enough that the member responds.
            if (!hasMajority()) return (await fetchMemberList(host)) !== undefined;
            const status = await orError(() => member.status({ signal: wait.signal }));
            // If the status needs a login, read the leader from the metrics, which need none.
            if (isEtcdOpsError(status, 'ETCD_AUTH')) return await probeLeader(host);
            return !isEtcdOpsError(status) && status.leaderId !== 0n;
          });
        });
        if (hasMajority()) return;
        await report(run, {
          en: 'too few members were started to form a quorum of the old cluster',
          zh: '仅凭这些主机，旧集群达不到法定人数',
        });
      },
    },
    'start-kubernetes': {
      once: () => onEach([...started], (host) => startKubernetes(host, hasMajority() ? wait : undefined)),
    },
  };
}

/** Waits until all hosts have joined the new cluster. The first failure cancels all waits, because the rest may never reach a quorum. */
async function awaitMembers({ plan, record, wait }: Run): Promise<void> {
  const ended = new AbortController();
  const shared = { ...wait, signal: AbortSignal.any([wait.signal, ended.signal]) };
  const waits = plan.hosts.map((host) =>
    awaitEtcd(host, shared, ({ clusterId, members }) => {
      const hasJoined = members.some(({ name, clientUrls }) => name === host.name && clientUrls.length > 0);
      return hasJoined && clusterId === newClusterId(record);
    }),
  );
  await Promise.all(waits).finally(() => ended.abort());
}

/** Checks that the new members have the same data, and that the cluster accepts writes. */
async function verifyNewCluster(run: Run): Promise<void> {
  const {
    plan: { site, hosts, request },
    record,
    context,
    wait,
  } = run;
  const access = site.accessTo(hosts);
  // An interrupted earlier run may have added the learner already. It never starts, so it could not be compared.
  await removePlaceholderLearner(site, hosts, record.absent, context);
  const cluster = { clusterId: newClusterId(record), members: record.members, startRevision: record.raisedTo! };
  // All members were running in the previous step, so a member that is missing here has lost its connection.
  const { equal } = await compareNewMembers(cluster, access, {
    ...wait,
    timeoutMs: Math.min(wait.timeoutMs, COMPARE_MS_MAX),
  }).catch((error: unknown) => {
    const isInconclusive = isEtcdOpsError(error, 'ETCD_UNREACHABLE') || isEtcdOpsError(error, 'ETCD_AUTH');
    throw isInconclusive ? uncompared(failureTexts(error).message, error.code) : error;
  });
  if (equal.value !== 'yes' && hosts.length > 1) throw uncompared(equal.reason);
  using member = new EtcdMember(access.endpoints[0]!, access);
  // This grants and revokes a lease, which tests writes without creating a revision.
  await proveWrite(member, { signal: wait.signal });
  await addPlaceholderLearner(site, hosts, record.absent, request, context);
}

/**
 * Lets an undo finish although etcd refuses the login, because the old data may have other passwords than the cluster that it replaces. The
 * members run by then, and each has a verified copy of one database. Members that were left out cannot be registered without a login.
 */
async function allowUndoWithoutLogin(error: unknown, run: Run): Promise<void> {
  const { undoes, absent } = run.record;
  if (undoes === undefined || absent.length > 0 || !isEtcdOpsError(error, 'ETCD_AUTH')) throw error;
  await report(run, {
    en: 'the members are running, but were not compared, because etcd requires a login',
    zh: '各成员已在运行，但 etcd 要求登录，因此未作比较',
  });
}

function uncompared({ en, zh }: LocalizedText, code: ErrorCode = 'ETCD_UNREACHABLE'): EtcdOpsError {
  return new EtcdOpsError(code, {
    message: {
      en: `The new members have started, but their data could not be compared: ${en}`,
      zh: `新成员已启动，但无法比较：${zh}`,
    },
    remedy: {
      en: 'Run the same command again with --resume, and add --user if etcd has authentication enabled. The data is not restored a second time.',
      zh: '请加上 --resume 重新执行同一命令；若 etcd 启用了认证，请加上 --user。它不会再次恢复数据。',
    },
  });
}

async function awaitBackups({ plan: { known }, record, wait: { timeoutMs, signal } }: Run): Promise<void> {
  const { backups } = known;
  if (isEtcdOpsError(backups)) throw backups;
  // `list(true)` reads the inventory afresh. `list` is false for other kinds of backups, which get no new uploads.
  const list = backups.kind === 'repository' && followInventory(backups.store, backups.inventory.cluster, signal);
  const everyMs = (waitedMs: number): number => Math.min(250 + waitedMs / 20, 5_000);
  const polling = { everyMs, timeoutMs: Math.min(timeoutMs, BACKUPS_MS_MAX), signal, isResumable: true };
  const id = newClusterId(record);
  if (list && (await pollUntil(async () => clusterIdsOf(await list(true)).includes(id), polling))) return;
  throw new EtcdOpsError('BACKUP_STALE', {
    message: {
      en: 'The cluster is running again, but no new backup has been uploaded yet',
      zh: '集群已恢复，但尚未上传新的备份',
    },
    remedy: (say) => ({
      en: `Check ${say.command('status')}, and start a daemon if none is running. Then run the same command with --resume, which only checks for the backup again.`,
      zh: `请查看 ${say.command('status')}；若没有守护进程在运行，请启动一个。然后加上 --resume 重新执行同一命令，它只会重复这项检查。`,
    }),
  });
}

async function report({ context }: Run, text: LocalizedText): Promise<void> {
  await context.onProgress({ kind: 'note', text });
}
