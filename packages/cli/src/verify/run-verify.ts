import type { AdoptedRepository } from '@etcd-ops/actions/restore';
import {
  EtcdOpsError,
  holdObjects,
  makeScratch,
  paced,
  parseObjectKey,
  readRetentionRecords,
  restorableRanges,
  verifyRepository,
  writeProof,
  type AdoptScope,
  type ExpectedHash,
  type Finding,
  type Inventory,
  type ObjectStore,
  type ProofRecord,
  type RestoreTarget,
  type VerifyDepth,
  type VerifyReport,
  type VerifyScope,
} from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { formatNumberOf, ownText, terminalLanguage } from '@etcd-ops/texts';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import { adoptWithProgress } from '../layouts/adopted-repository.ts';
import { readLayout, type ReadLayout } from '../layouts/read-layout.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { identitiesOf } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { openRehearsal } from './open-rehearsal.ts';
import { recordHint } from './record-hint.ts';
import { renderReport, reportDocument } from './render-report.ts';
import type { VerifyOptions } from './verify-flags.ts';

/**
 * Verifies a repository and prints the report.
 * @throws EtcdOpsError of `verifyRepository`, of the store and of the cluster; OBJECT_DAMAGED, PROOF_FAILED or REVISION_NOT_RESTORABLE for
 * any verdict but `sound`.
 */
export async function runVerify(given: VerifyOptions): Promise<void> {
  const options = withBootDefaults(given);
  const depth = depthOf(options);
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const layout = await readLayout(options, signal);
  const progressLine = new ProgressLine(process.stderr, options.progress);
  using binaries = new DisposableStack();
  // With --boot, `rehearse` starts an etcd on the restored data.
  const rehearse = options.boot ? await openRehearsal(options, layout.store, progressLine, binaries) : undefined;
  const identities = await identitiesOf(options);
  await using adopted = await convertForeignBackups(layout, options, signal);
  const { store } = adopted ?? layout;
  // A hold cannot be written to a read-only store. In a read-only store, the backups are protected only by the grace period before
  // deletion. The backups of another tool (`foreign`) get no hold, because that tool would ignore it.
  const isHeld = depth !== 'quick' && layout.foreign === undefined;
  await using _hold = isHeld
    ? await holdObjects(store, { cluster: options.clusterName, purpose: 'verify' })
    : undefined;
  // Garbage collection may have marked objects for deletion before the hold was written. If one of those objects disappears, the
  // verification lists the store again.
  const { inventory } = isHeld
    ? {
        inventory: {
          ...layout.inventory,
          retention: await readRetentionRecords(store, options.clusterName, { signal }),
        },
      }
    : (adopted ?? layout);
  const clusterHashes = options.againstCluster ? [await readLiveHash(options, inventory, signal)] : [];
  await using scratch = await makeScratch(options.tempDir);
  try {
    const report = await paced(() =>
      verifyRepository({
        store,
        inventory,
        depth,
        scope: scopeOf(options, adopted?.target),
        clusterHashes,
        identities,
        rehearse,
        quotaBackendBytes: options.quotaBackendBytes,
        signal,
        scratchDir: scratch.path,
        witnessesMax: options.witnesses,
        onProgress: (phase, done, total) => progressLine.update(phase, done, total),
        onProof: options.record ? (record) => recordProof(store, record, signal) : undefined,
      }),
    );
    progressLine.clear();
    emitAndThrowOnFailure(withDamage(report, adopted?.damaged ?? []), options);
    const isRecordable = layout.foreign === undefined && options.storeAsOf === undefined;
    if (isRecordable && !options.record && options.output !== 'json') emitText(`\n${ownText(recordHint(options))}`);
  } finally {
    progressLine.clear();
  }
}

/** Sets the options that --boot and --then imply. By default only the newest chain is restored, because restoring all backups is slow. */
function withBootDefaults(options: VerifyOptions): VerifyOptions {
  if (!options.boot && options.then === undefined) return options;
  if (options.then?.trim() === '') {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--then needs a command', zh: '--then 需要一条命令' },
    });
  }
  const newest = options.newest || (!options.prove && options.timeline === undefined);
  return { ...options, boot: true, prove: true, newest };
}

/**
 * Returns how thoroughly to verify. `quick` checks the listing and the manifests, `read` checks every byte, and `prove` also restores the
 * backups and compares hashes.
 */
function depthOf({ quick, prove, againstCluster, record }: VerifyOptions): VerifyDepth {
  if (prove) return 'prove';
  if (againstCluster || record) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `--${againstCluster ? 'against-cluster' : 'record'} needs --prove: pass both`,
        zh: `--${againstCluster ? 'against-cluster' : 'record'} 需要与 --prove 一同给出`,
      },
    });
  }
  return quick ? 'quick' : 'read';
}

/** Converts the backups of another tool before they are verified; `--quick` needs only their names. */
async function convertForeignBackups(
  { store, foreign }: ReadLayout,
  options: VerifyOptions,
  signal: AbortSignal,
): Promise<AdoptedRepository | undefined> {
  if (foreign === undefined || options.quick) return undefined;
  if (options.record) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: "Test restores of another tool's backups cannot be recorded in that tool's repository",
        zh: '无法在其他工具的备份旁记录验证结果',
      },
      remedy: {
        en: 'Omit --record, or `import` the backups first.',
        zh: '请去掉 --record，或先用 `import` 导入这些备份。',
      },
    });
  }
  const { snapshot, revision, newest, timeline, tempDir, progress } = options;
  const scope: AdoptScope =
    snapshot !== undefined
      ? { kind: 'snapshot', key: snapshot }
      : revision !== undefined
        ? { kind: 'revision', revision, ...(timeline === undefined ? {} : { timeline }) }
        : { kind: newest ? 'latest' : 'timeline', ...(timeline === undefined ? {} : { timeline }) };
  return await adoptWithProgress(store, foreign, { scope, tempDir, progress, signal });
}

/** Adds to the report the damaged objects of another tool that could not be converted. */
function withDamage(report: VerifyReport, damaged: readonly { key: string; problem: string }[]): VerifyReport {
  if (damaged.length === 0) return report;
  const findings = damaged.map(({ key, problem }): Finding => {
    const remedy =
      'Restores avoid this object if other backups cover the same revisions. Take a full snapshot, so that newer backups do not depend on it.';
    return { id: 'damaged', kind: 'damaged', what: key, why: problem, remedy };
  });
  return { ...report, verdict: 'damaged', findings: [...findings, ...report.findings] };
}

/** Returns which backups to verify. `adopted` names the selected snapshot in the converted backups of another tool. */
function scopeOf(options: VerifyOptions, adopted: RestoreTarget | undefined): VerifyScope {
  const { snapshot, revision, newest, timeline } = options;
  if (snapshot !== undefined) return { kind: 'snapshot', key: adopted?.kind === 'snapshot' ? adopted.key : snapshot };
  if (revision !== undefined) return { kind: 'revision', revision, timeline };
  return newest ? { kind: 'newest' } : { kind: 'all', timeline };
}

async function recordProof(store: ObjectStore, record: ProofRecord, signal: AbortSignal): Promise<void> {
  const full = parseObjectKey(record.full);
  if (full?.kind === 'full') await writeProof(store, record, full, { signal });
}

/** The error code for each verdict, which also determines the exit code. */
const FAILURES = {
  partial: {
    code: 'REVISION_NOT_RESTORABLE',
    what: {
      en: 'is intact, but some revisions cannot be restored, or cannot be read on this machine',
      zh: '完好，但并非全部都能恢复或在此读取',
    },
  },
  failed: {
    code: 'PROOF_FAILED',
    what: { en: 'contains backups that do not match each other or etcd', zh: '中应当一致的内容不一致' },
  },
  damaged: { code: 'OBJECT_DAMAGED', what: { en: 'contains damaged objects', zh: '中有损坏的对象' } },
} as const;

function emitAndThrowOnFailure(report: VerifyReport, { output, boot }: VerifyOptions): void {
  const { verdict, findings, cluster, proofs } = report;
  const outcome = proofs.find((proof) => proof.outcome !== undefined)?.outcome;
  if (output === 'json') emitJson(reportDocument(report));
  else emitText(renderReport(report, terminalLanguage()));
  if (verdict === 'failed' && outcome?.failure !== undefined) {
    throw new EtcdOpsError('PROOF_FAILED', {
      message: `The test restore of ${cluster} failed. ${outcome.failure.problem}`,
      remedy: { en: 'Each finding above says what to do.', zh: '处理方法见上面的各条结果。' },
      facts: { step: outcome.failure.step },
    });
  }
  if (verdict === 'sound' && boot && outcome === undefined) {
    const message = {
      en: `No etcd was started for the test, because retention removed backups of ${cluster} while they were read`,
      zh: `读取期间保留策略删除了 ${cluster} 的备份，因此没有启动 etcd`,
    };
    throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
      message,
      remedy: { en: 'Run the command again.', zh: '请重新运行该命令。' },
    });
  }
  if (verdict === 'sound') return;
  const { code, what } = FAILURES[verdict];
  const findingCount = findings.filter(({ kind }) => kind !== 'note').length;
  if (verdict === 'partial' && findings.every(({ kind, id }) => kind === 'note' || id === 'unreadable')) {
    // Scripts rely on this error code. Its standard explanation is wrong when the cause is a missing key, so a specific cause is set here.
    throw new EtcdOpsError(code, {
      message: { en: `The backups of ${cluster} cannot be read here`, zh: `在此处无法读取 ${cluster} 的备份` },
      cause: new Error('They are encrypted, and none of the given keys can decrypt them.'),
      facts: { whyZh: '备份已加密，而给出的密钥都无法解密。' },
      remedy: { en: 'Pass the private key with --identity-file.', zh: '请用 --identity-file 指定私钥。' },
    });
  }
  throw new EtcdOpsError(code, {
    message: {
      en: `The repository of ${cluster} ${what.en}: ${formatNumberOf(findingCount, 'finding')}`,
      zh: `${cluster} 的仓库${what.zh}：共 ${findingCount} 项发现`,
    },
    remedy: { en: 'Each finding above says what to do.', zh: '处理方法见上面的各条结果。' },
  });
}

/**
 * Returns the hash of the live cluster at the end of its backups. Queries a healthy follower if there is one, because a member serves no
 * other requests while it hashes.
 * @throws EtcdOpsError ETCD_...; ETCD_COMPACTED when the cluster is compacted beyond the backups' end, ETCD_WRONG_CLUSTER.
 */
async function readLiveHash(
  given: EtcdOptions & RepositoryOptions,
  inventory: Inventory,
  signal: AbortSignal,
): Promise<ExpectedHash> {
  await using access = await accessFromFlags(given);
  const newestRange = restorableRanges(inventory).at(-1);
  if (newestRange === undefined) {
    throw new EtcdOpsError('NO_BACKUP', {
      message: { en: 'There is no restorable backup to compare with the cluster', zh: '没有可与集群比较的备份' },
    });
  }
  await using cluster = await EtcdCluster.connect(access.value, { signal });
  requireSameCluster(cluster, inventory, newestRange.timeline);
  const member = await cluster.pickForSnapshot({ signal });
  const { hash, revision, compactRevision } = await member.hashKV(newestRange.to, { signal });
  // A cluster that has never been compacted is recorded with the compact revision -1.
  return { with: 'cluster', revision, compactRevision: compactRevision > 0 ? compactRevision : -1, hash };
}

function requireSameCluster({ clusterId }: EtcdCluster, inventory: Inventory, timeline: number): void {
  const newestFull = inventory.timelines.find((one) => one.timeline === timeline)?.fulls.at(-1);
  if (newestFull === undefined || newestFull.manifest.clusterId === clusterId.toString(16)) return;
  throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: {
      en: `The cluster has the id ${clusterId.toString(16)}, but the newest backup belongs to the cluster ${newestFull.manifest.clusterId}`,
      zh: `集群的 ID 是 ${clusterId.toString(16)}，而最新的备份属于 ${newestFull.manifest.clusterId}`,
    },
    remedy: { en: 'Check --endpoints and --cluster-name.', zh: '请检查 --endpoints 与 --cluster-name。' },
  });
}
