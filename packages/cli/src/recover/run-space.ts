import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { disarm, EtcdCluster, proveWrite, type EtcdAccess } from '@etcd-ops/etcd-client';
import { defragCluster, type DefragReport } from '@etcd-ops/actions';
import { createLogger, etcdAccess, processEnvironment, systemClock, type Logger } from '@etcd-ops/service-kit';
import type { BackupFirstOptions } from '../first-backup/backup-first.ts';
import { clusterToChange } from '../first-backup/cluster-to-change.ts';
import { describeBackup } from '../first-backup/describe-backup.ts';
import { stateDirectory } from '@etcd-ops/daemon';
import { formatBytes, formatCount, languageOf, renderTable } from '@etcd-ops/messages';
import { readMembers } from '../members/read-members.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { confirm } from '../output/confirm.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { say } from '../output/say.ts';
import { planSpace, safeRevision, type SpacePlan } from './plan-space.ts';

export interface RecoverOptions extends EtcdOptions, RepositoryOptions, Omit<BackupFirstOptions, 'stateDir'> {
  stateDir?: string;
  plan: boolean;
  yes: boolean;
  output: 'table' | 'json';
}

interface Context {
  options: RecoverOptions;
  access: EtcdAccess;
  signal: AbortSignal;
  logger: Logger;
}

interface SpaceReport {
  isPlan: boolean;
  why: string;
  steps: readonly string[];
  backup?: { key: string; revision: number };
  compactedTo?: number;
  members?: { name: string; bytesBefore: number; bytesAfter: number }[];
  reclaimedBytes?: number;
}

/** A member is defragmented if that frees at least this much. */
const RECLAIM_BYTES_MIN = 1024 * 1024;

/**
 * Frees space in a cluster near its quota: takes a full, compacts, defragments member by member, disarms the alarm, and tests a write.
 * @throws EtcdOpsError NOTHING_TO_DO, DEFRAG_REFUSED, ETCD_*, STORE_*, CANCELLED.
 */
export async function runRecoverSpace(given: RecoverOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  await using target = await clusterToChange(given);
  const { cluster, options } = target;
  const access = etcdAccess(cluster);
  const facts = await readMembers(access, { signal, hash: 'never' });
  const language = languageOf(processEnvironment());
  const plan = planSpace(facts);
  const report: SpaceReport = { isPlan: options.plan, why: plan.why.en, steps: plan.steps };
  if (plan.steps.length === 0) {
    throw new EtcdOpsError('NOTHING_TO_DO', { message: `There is room: ${plan.why.en}` });
  }
  if (options.plan) return emit(report, plan, options.output, language);
  const logger = createLogger({ level: 'warn', name: 'etcd-ops' });
  const context: Context = { options, access, signal, logger };
  say(plan.why);
  if (plan.steps.includes('backup')) {
    await confirm({
      what: 'A backup is taken; then the history before it is removed from etcd, and each member pauses to be defragmented.',
      yes: options.yes,
    });
    const { backupFirst } = await import('../first-backup/backup-first.ts');
    const stateDir = options.stateDir ?? stateDirectory(options);
    const backup = await backupFirst(cluster, { ...options, stateDir }, signal);
    report.backup = { key: backup.key, revision: backup.revision };
    say(describeBackup(backup));
    // The member list may have more endpoints than those given.
    const endpoints = facts.members.flatMap(({ endpoint }) => endpoint ?? []);
    await using etcd = await EtcdCluster.connect({ ...access, endpoints }, { signal });
    report.compactedTo = await compactTo(etcd, safeRevision(backup.revision, backup.captured), signal);
    say({ en: `compacted to revision ${report.compactedTo}`, zh: `已压缩到 revision ${report.compactedTo}` });
    if (report.compactedTo < backup.revision) {
      say({
        en: 'the changes after it are not captured yet, so etcd keeps their history; if space is still missing, run this again later',
        zh: '此后的变更尚未捕获，其历史保留在 etcd 中；若空间仍然不足，请稍后再次执行',
      });
    }
    const done = await defragment(etcd, cluster.timeouts.defragMs, context);
    report.members = done.members.map(({ name, bytesBefore, bytesAfter }) => ({ name, bytesBefore, bytesAfter }));
    report.reclaimedBytes = done.reclaimedBytes;
  }
  await finish(context);
  emit(report, plan, options.output, language);
}

/**
 * Compacts up to `revision`, unless etcd has compacted more already. etcd answers once the member that was asked has removed the old
 * revisions, so each member is asked, one revision further each time. Members free the pages with their next commit, so each is asked twice.
 */
async function compactTo(etcd: EtcdCluster, revision: number, signal: AbortSignal): Promise<number> {
  const asked = [...etcd.members(), ...etcd.members()];
  for (const [index, member] of asked.entries()) {
    const next = revision - (asked.length - 1 - index);
    try {
      if (next > 0) await member.compact(next, { physical: true, signal });
    } catch (error) {
      if (!isEtcdOpsError(error, 'ETCD_COMPACTED') && !isEtcdOpsError(error, 'ETCD_LEARNER')) throw error;
    }
  }
  return revision;
}

async function defragment(etcd: EtcdCluster, defragTimeoutMs: number, context: Context): Promise<DefragReport> {
  const { signal, logger } = context;
  try {
    return await defragCluster(etcd, {
      limits: { reclaimBytesMin: RECLAIM_BYTES_MIN, reclaimRatioMin: 0, lagEntriesMax: 1_000 },
      defragTimeoutMs,
      recoveryTimeoutMs: 60_000,
      requestTimeoutMs: 10_000,
      clock: systemClock,
      logger,
      signal,
      onProgress: (phase) => say({ en: phase, zh: phase }),
    });
  } catch (error) {
    if (!isEtcdOpsError(error, 'DEFRAG_REFUSED') || error.facts['isFull'] === undefined) throw error;
    throw stillFull(error);
  }
}

/** Disarms the alarm if there is space again, and tests that the cluster takes writes. */
async function finish({ access, signal }: Context): Promise<void> {
  const facts = await readMembers(access, { signal, hash: 'never' });
  const full = facts.members.find(({ status, quotaBytes = 0 }) => quotaBytes > 0 && status!.dbBytes >= quotaBytes);
  if (full !== undefined) throw stillFull(undefined);
  await using etcd = await EtcdCluster.connect(access, { signal });
  const member = await etcd.pickForWatch({ signal });
  await disarm(member, 'NOSPACE', facts.alarms, { signal });
  if (facts.alarms.some(({ kind }) => kind === 'NOSPACE')) say({ en: 'the alarm is disarmed', zh: '已解除告警' });
  await proveWrite(member, { signal });
  say({ en: 'etcd takes writes', zh: 'etcd 可以写入' });
}

function stillFull(cause: unknown): EtcdOpsError {
  return new EtcdOpsError('DEFRAG_REFUSED', {
    message: 'Live keys fill the database, so neither compaction nor defragmentation frees space',
    cause,
    remedy:
      'Find what fills it with `etcd-ops usage`; delete it, or raise --quota-backend-bytes on all members; then run this again.',
  });
}

function emit(report: SpaceReport, plan: SpacePlan, output: 'table' | 'json', language: 'en' | 'zh'): void {
  if (output === 'json') return emitJson(report);
  const { members = [], isPlan } = report;
  if (isPlan) return emitText([plan.why[language], ...plan.steps.map((step) => `  ${step}`)].join('\n'));
  const headings = language === 'zh' ? ['成员', '之前', '之后'] : ['member', 'before', 'after'];
  const rows = members.map(({ name, bytesBefore, bytesAfter }) => [
    name,
    formatBytes(bytesBefore),
    formatBytes(bytesAfter),
  ]);
  if (rows.length > 0) emitText(renderTable(headings, rows));
  const revision = formatCount(report.backup?.revision ?? 0);
  if (report.backup !== undefined) {
    emitText(
      language === 'zh'
        ? `\n此前的历史保存在备份中（revision ${revision}）。查看空间被什么占用：etcd-ops usage`
        : `\nThe history is in the backups, up to revision ${revision}. What filled the database: etcd-ops usage`,
    );
  }
}
