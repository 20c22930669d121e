import {
  CHECK_LEVELS,
  fail,
  ok,
  skip,
  type CheckFinding,
  type CheckLevel,
  judgeBackups,
  unknownBackups,
  judgeEtcd,
  judgeStore,
  judgeChanges,
  judgeProtection,
  readEtcdFacts,
  type FoundEtcd,
  readStoreFacts,
} from '@etcd-ops/actions/check';
import { clusterSpecSchema } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  isEtcdOpsError,
  lookBehind,
  readProtection,
  readRetentionRecords,
  type PinRecord,
} from '@etcd-ops/core';
import type { AsOfOptions } from '../options/as-of-option.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import { etcdSpecOf } from '../options/etcd-spec.ts';
import { identitiesOf, type IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { formatTime, renderTable, terminalLanguage, type Language } from '@etcd-ops/texts';
import { storeSpec } from '../store/store-spec.ts';
import { readBackupFacts, type FoundBackups } from '@etcd-ops/actions/health';
import { openGivenStore } from '../store/open-given-store.ts';

const ABOUT_DELETIONS = { id: 'backup.deletion', what: { en: 'deletions', zh: '删除告警' } };

export interface CheckOptions extends RepositoryOptions, EtcdOptions, IdentityOptions, AsOfOptions {
  etcd: boolean;
  probe: boolean;
  versions: boolean;
  changesSince?: number;
  maxAge?: number;
  maxDeltaAge?: number;
  maxProofAge?: number;
  deletions?: boolean;
  strict: boolean;
  output: 'table' | 'json';
}

/**
 * Prints one line for each finding.
 * @throws EtcdOpsError with the code of the first failure, or with --strict of the first warning; USAGE, CONFIG_INVALID, CANCELLED.
 */
export async function runCheck(options: CheckOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { signal } = cancel;
  const etcd = options.etcd ? await checkEtcd(options, signal) : undefined;
  const findings = [
    ...(etcd === undefined
      ? [skip({ id: 'etcd', what: 'etcd', why: { en: 'not asked (--no-etcd)', zh: '未检查（--no-etcd）' } })]
      : judgeEtcd(etcd.facts)),
    ...(await checkStore(options, etcd?.live, signal)),
  ];
  emit(findings, options);
}

async function checkEtcd(options: CheckOptions, signal: AbortSignal): Promise<FoundEtcd> {
  const base = { version: 1, name: options.clusterName, store: storeSpec(options) };
  const timeouts = { connectMs: options.etcdConnectionTimeout };
  const spec = clusterSpecSchema.parse({ ...base, timeouts, ...etcdSpecOf(options) });
  return await readEtcdFacts(spec, signal);
}

async function checkStore(
  options: CheckOptions,
  live: FoundEtcd['live'],
  signal: AbortSignal,
): Promise<CheckFinding[]> {
  const { clusterName: cluster, storeAsOf, changesSince: sinceMs } = options;
  const probe = options.probe && storeAsOf === undefined;
  const spec = storeSpec(options);
  const identities = await identitiesOf(options);
  const store = await openGivenStore(spec, options);
  try {
    const facts = await readStoreFacts(store, { cluster, spec, probe, signal });
    if (facts.list !== true) return [...judgeStore(facts), ...unknownBackups(facts.list)];
    const found = await readBackupFacts(store, { cluster, identities, nowMs: Date.now(), signal }).catch(asFinding);
    const newestFullBytes = isFound(found) ? found.newestFull?.bytes : undefined;
    const limits = {
      maxAgeMs: options.maxAge,
      maxDeltaAgeMs: options.maxDeltaAge,
      maxProofAgeMs: options.maxProofAge,
    };
    const records = options.deletions === true ? await readRetentionRecords(store, cluster, { signal }) : undefined;
    const pins = records?.pins.map(({ record }) => record);
    const bucket = facts.bucket instanceof Error ? undefined : facts.bucket;
    const look = { cluster, nowMs: Date.now(), sinceMs, bucket, signal };
    return [
      ...judgeStore({ ...facts, newestFullBytes }),
      ...(isFound(found) ? judgeBackups({ ...found.facts, live }, limits) : unknownBackups(found)),
      // The changes since then are the reason for looking at the past.
      ...(options.versions && storeAsOf === undefined ? judgeChanges(await lookBehind(store, look)) : []),
      ...(isFound(found) ? judgeProtection(await readProtection(store, found.inventory, look), look.nowMs) : []),
      ...(pins === undefined ? [] : judgeDeletions(pins, Date.now())),
    ];
  } finally {
    await store.close?.();
  }
}

function isFound(found: FoundBackups | EtcdOpsError): found is FoundBackups {
  return !(found instanceof EtcdOpsError);
}

function asFinding(error: unknown): EtcdOpsError {
  if (isEtcdOpsError(error) && error.code !== 'CANCELLED') return error;
  throw error;
}

function emit(findings: readonly CheckFinding[], { output, strict, clusterName }: CheckOptions): void {
  const counts = Object.fromEntries(
    CHECK_LEVELS.map((level) => [level, findings.filter((finding) => finding.level === level).length]),
  ) as Record<CheckLevel, number>;
  if (output === 'json') {
    emitJson({ cluster: clusterName, counts, findings: findings.map((finding) => ({ ...finding, zh: undefined })) });
  } else emitText(render(findings, terminalLanguage()));
  const bad = findings.filter(({ level }) => level === 'fail' || (strict && level === 'warn'));
  const first = bad.find(({ level }) => level === 'fail') ?? bad[0];
  if (first === undefined) return;
  const more = bad.length === 1 ? '' : ` (and ${bad.length - 1} more)`;
  throw new EtcdOpsError(first.code ?? 'ETCD_FAILED', {
    message: {
      en: `The check of ${clusterName} failed: ${first.what}: ${first.why}${more}`,
      zh: `${clusterName} 的检查未通过：${first.zh.what}：${first.zh.why}${more === '' ? '' : `（另有 ${bad.length - 1} 项）`}`,
    },
    remedy: { en: first.remedy ?? 'Each line above says what to do.', zh: first.zh.remedy ?? '处理方法见上面的各行。' },
    facts: first.id === 'backup.changes' ? { versions: 'changed' } : {},
  });
}

export function render(findings: readonly CheckFinding[], language: Language = 'en'): string {
  const isChinese = language === 'zh';
  const rows = findings.map((finding) => {
    const { what, why, remedy } = isChinese ? finding.zh : finding;
    return [
      finding.level.toUpperCase(),
      what,
      remedy === undefined ? why : `${why}${isChinese ? '。' : '. '}${remedy}`,
    ];
  });
  return renderTable(isChinese ? ['', '项目', '结果'] : ['', 'what', 'found'], rows);
}

/** An alarm stands as long as its pin does: that is all that the store knows of it. */
function judgeDeletions(pins: readonly PinRecord[], nowMs: number): CheckFinding[] {
  const standing = pins.filter(({ deletion, until = '' }) => deletion !== undefined && Date.parse(until) > nowMs);
  if (standing.length === 0) {
    return [ok({ ...ABOUT_DELETIONS, why: { en: 'no alarm has a pin', zh: '没有告警所建的固定点' } })];
  }
  return standing.map(({ id, deletion, createdAt }) =>
    fail({
      ...ABOUT_DELETIONS,
      why: {
        en: `the deletion ${deletion} of ${formatTime(createdAt)} raised an alarm`,
        zh: `${formatTime(createdAt)} 的删除 ${deletion} 触发了告警`,
      },
      remedy: {
        en: `\`etcd-ops deleted\` shows it, and \`etcd-ops undelete --deletion ${deletion}\` undoes it. \`etcd-ops unpin ${id}\` ends this finding.`,
        zh: `\`etcd-ops deleted\` 可查看，\`etcd-ops undelete --deletion ${deletion}\` 可撤销。\`etcd-ops unpin ${id}\` 可消除此项。`,
      },
      code: 'DELETION_ALARM',
    }),
  );
}
