import {
  copyRepository,
  EtcdOpsError,
  otherObject,
  paced,
  replicate,
  retentionPolicyOf,
  storeLocationKey,
  type CopyReport,
  type CopyScope,
  type ObjectStore,
  type RetentionPolicy,
  type StoreSpec,
} from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import type { UploadOptions } from '../options/repository-options.ts';
import { identitiesOf } from '../options/packing-options.ts';
import { repositoryOf } from '../options/target-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { ownWarnings } from '../output/own-warnings.ts';
import { ProgressLine } from '../output/progress-line.ts';
import { formatBytes, formatCount, formatDuration, formatNumberOf, numberOf, ownText } from '@etcd-ops/texts';
import { chosenStoreSpec } from '../store/chosen-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { retentionZone } from '../retention/retention-zone.ts';
import { chooseRetention } from '../retention/choose-retention.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { OFFSITE } from '../options/offsite-options.ts';
import type { CopyOptions } from './copy-flags.ts';
import { reachTarget } from './reach-target.ts';
import { restoreCommand } from './restore-command.ts';

/** Maximum number of objects that the report lists for each kind of problem. */
const SHOWN_MAX = 20;
const RESTORE = { en: 'To restore from the copy:', zh: '从该副本恢复：' };
const RESTORE_WITHOUT_KEY = {
  en: 'To restore from the copy (encrypted backups also need their key):',
  zh: '从该副本恢复（加密的备份还需给出其密钥）：',
};

/**
 * Runs `etcd-ops copy`: copies a repository, or a part of it, into another store.
 * @throws EtcdOpsError USAGE, CONFIG_INVALID; those of `copyRepository`; OBJECT_DAMAGED when damaged objects of the source were not copied.
 */
export async function runCopy(options: CopyOptions): Promise<void> {
  const { parallel, bandwidth, dryRun, pins, clusterName } = options;
  if (parallel < 1 || parallel > 64) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--parallel must be between 1 and 64', zh: '--parallel 应为 1 到 64' },
    });
  }
  // Without --to-bucket, the command updates the off-site copy, provided that it reads the current state of the primary store.
  const offsite =
    (options.toBucket ?? options.destination ?? options.storeAsOf) === undefined ? options.offsite : undefined;
  const specs =
    offsite === undefined ? await resolveStoreSpecs(options) : { source: storeSpec(options), target: offsite.store };
  using cancel = cancelOnSignal();
  await using source = await openGivenStore(specs.source, options);
  await using target = await openGivenStore(specs.target);
  using progressLine = new ProgressLine(process.stderr, options.progress);
  progressLine.begin('copy');
  const startedMs = performance.now();
  const report = await paced(async () =>
    // `replicate` updates the off-site copy. Only it uses `destination`.
    (offsite === undefined ? copyRepository : replicate)({
      destination: OFFSITE,
      source,
      target,
      cluster: clusterName,
      scope: scopeOf(options),
      identities: () => identitiesOf(options),
      parallel,
      dryRun,
      pins,
      policy:
        offsite === undefined ? await readPolicy(source, specs.target, options) : retentionPolicyOf(offsite.retention),
      signal: cancel.signal,
      bytesPerSecondMax: bandwidth,
      onProgress: ({ bytes, bytesTotal, objects, objectsTotal }) =>
        progressLine.update('copy', bytes, bytesTotal, `${objects}/${objectsTotal}`),
    }),
  );
  progressLine.clear();
  const locations = { from: source.description, to: target.description };
  const hasBackups = !dryRun && report.copied.objects + report.present.objects > 0;
  const restoreHint = hasBackups && { restoreCommand: restoreCommand(specs.target, options, processEnvironment()) };
  emitReport(report, { ...locations, ...restoreHint, durationMs: Math.round(performance.now() - startedMs) }, options);
}

async function resolveStoreSpecs(options: CopyOptions): Promise<{ source: StoreSpec; target: StoreSpec }> {
  const { clusterName, toBucket } = options;
  if (toBucket === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'No target store is specified', zh: '没有给出目标' },
      remedy: {
        en: 'Pass --to-bucket. If the target is not a local directory, also pass --to-storage-provider.',
        zh: '请给出 --to-bucket；目标不是目录时还需 --to-storage-provider。',
      },
    });
  }
  // The upload flags apply only to the target. --store-sse also applies to the target, unless --to-store-sse is given.
  const { minChunkSize, maxParallelChunkUploads, ...withSse } = options;
  const { storeSse, storeSseKmsKeyId, ...withoutSse } = withSse;
  const hasOwnSse = options.toStoreSse !== undefined;
  const sourceOptions = hasOwnSse ? withSse : withoutSse;
  const uploads = { minChunkSize, maxParallelChunkUploads, ...(!hasOwnSse && { storeSse, storeSseKmsKeyId }) };
  const to = { ...(uploads as Partial<UploadOptions>), ...repositoryOf(options, { clusterName, bucket: toBucket }) };
  const source = await chosenStoreSpec(sourceOptions);
  const specs = { source, target: await reachTarget(to, options, source) };
  // With --store-as-of, a versioned bucket may be copied onto itself, which brings back the objects that were deleted since then.
  if (options.storeAsOf === undefined && storeLocationKey(specs.source) === storeLocationKey(specs.target)) {
    throw new EtcdOpsError('USAGE', {
      message: { en: 'The source and the target are the same location', zh: '源与目标是同一位置' },
      remedy: { en: 'Pass a different --to-bucket.', zh: '请给出另一个 --to-bucket。' },
    });
  }
  return specs;
}

/** Returns the retention policy for --kept-only, which copies only the backups that `gc` would keep. If the policy is unknown, all backups are copied. */
async function readPolicy(
  store: ObjectStore,
  target: StoreSpec,
  options: CopyOptions,
): Promise<RetentionPolicy | undefined> {
  if (!options.keptOnly) return undefined;
  const chosen = await chooseRetention({ store, location: target, isTarget: true }, options);
  return chosen && retentionPolicyOf({ ...chosen.retention, timeZone: await retentionZone(store, options) });
}

function scopeOf({ snapshot, newest, since, allowOlder }: CopyOptions): CopyScope {
  if (snapshot !== undefined) return { kind: 'snapshot', key: snapshot };
  if (since !== undefined) return { kind: 'since', timeMs: since };
  return newest ? { kind: 'newest', allowOlder } : { kind: 'all' };
}

/** Prints the report, and then throws if an object differs in the target or is damaged in the source. */
function emitReport(
  report: CopyReport,
  facts: { from: string; to: string; durationMs: number; restoreCommand?: string },
  { output, dryRun, identityFile }: CopyOptions,
): void {
  if (output === 'json') emitJson({ ...facts, dryRun, ...report });
  else {
    const heading = ownText(identityFile === undefined ? RESTORE_WITHOUT_KEY : RESTORE);
    const advice = facts.restoreCommand === undefined ? '' : `\n\n${heading}\n    ${facts.restoreCommand}`;
    emitText(renderReport(report, facts, dryRun) + advice);
  }
  const { damaged, differing, cluster } = report;
  if (differing[0] !== undefined) throw otherObject(differing[0], facts.to);
  if (damaged.length === 0) return;
  throw new EtcdOpsError('OBJECT_DAMAGED', {
    message: {
      en: `The copy skipped ${formatNumberOf(damaged.length, 'object')} of ${cluster} in ${facts.from} because of damage or a failed verification: ${damaged
        .slice(0, 3)
        .map(({ key }) => key)
        .join(', ')}`,
      zh: `${facts.from} 中 ${cluster} 有 ${damaged.length} 个对象已损坏或未通过验证，未被复制`,
    },
    remedy: (say) => ({
      en: `All other objects were copied. ${say.command('verify')} shows the details.`,
      zh: `其余内容均已复制。${say.command('verify')} 可显示详情。`,
    }),
  });
}

function renderReport(
  { planned, copied, present, damaged, differing, incomplete, gone, foreign, warnings, holdProblem }: CopyReport,
  { from, to, durationMs }: { from: string; to: string; durationMs: number },
  dryRun: boolean,
): string {
  const amount = ({ objects, bytes }: { objects: number; bytes: number }): string =>
    `${ownText(numberOf(objects, 'object'))}${ownText({ en: ', ', zh: '，' })}${formatBytes(bytes)}`;
  const lines = [
    `${from} -> ${to}`,
    dryRun
      ? ownText({ en: `would be copied: ${amount(planned)}`, zh: `将复制：${amount(planned)}` })
      : ownText({
          en: `copied: ${amount(copied)}, in ${formatDuration(durationMs)}`,
          zh: `已复制：${amount(copied)}，用时 ${formatDuration(durationMs)}`,
        }),
    ownText({ en: `already there: ${amount(present)}`, zh: `已存在：${amount(present)}` }),
    ...damaged
      .slice(0, SHOWN_MAX)
      .map(({ key, reason }) =>
        ownText({ en: `damaged, not copied: ${key}: ${reason}`, zh: `已损坏，未复制：${key}：${reason}` }),
      ),
    ...differing
      .slice(0, SHOWN_MAX)
      .map((key) =>
        ownText({ en: `differs in the target, not copied: ${key}`, zh: `目标中的内容不同，未复制：${key}` }),
      ),
    ...incomplete.slice(0, SHOWN_MAX).map(({ key, missing }) =>
      ownText({
        en: `incomplete full snapshot (its ${missing} is missing), not copied: ${key}`,
        zh: `缺少${missing === 'data' ? '数据' : '清单'}，未复制：${key}`,
      }),
    ),
    ...gone
      .slice(0, SHOWN_MAX)
      .map((key) =>
        ownText({ en: `removed by retention during the copy: ${key}`, zh: `复制期间被保留策略删除：${key}` }),
      ),
  ];
  lines.push(...ownWarnings(warnings).map((warning) => ownText({ en: `note: ${warning}`, zh: `注意：${warning}` })));
  if (foreign > 0) {
    lines.push(
      ownText({
        en: `not written by etcd-ops, not copied: ${formatNumberOf(foreign, 'file')}`,
        zh: `并非 etcd-ops 写入，未复制：${formatCount(foreign)} 个文件`,
      }),
    );
  }
  if (holdProblem !== undefined) {
    lines.push(
      ownText({
        en: `the source backups could not be marked as in use (${holdProblem}). Garbage collection may therefore delete expired backups while they are being copied`,
        zh: `无法把源端的备份标记为使用中（${holdProblem}），因此垃圾回收可能在复制期间删除已过期的备份`,
      }),
    );
  }
  return lines.join('\n');
}
