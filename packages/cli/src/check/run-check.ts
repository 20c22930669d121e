import { existsSync } from 'node:fs';
import {
  CHECK_LEVELS,
  checkCluster,
  isOnlyHint,
  type CheckFinding,
  type CheckResult,
  type OffsiteStore,
} from '@etcd-ops/actions/check';
import type { DescribedProblem } from '@etcd-ops/health';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, renderOn } from '@etcd-ops/core';
import { readFastClockMs, findStateDir } from '@etcd-ops/daemon';
import { renderTable, terminalLanguage, type Language } from '@etcd-ops/texts';
import { etcdSpecOf, hasEtcdCredentials } from '../options/etcd-spec.ts';
import { identitiesOf } from '../options/packing-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { emitJson, emitText } from '../output/emit.ts';
import { outcomeRows } from '../output/outcome-rows.ts';
import { TERMINAL } from '../output/reach-flags.ts';
import { criticalFailure, describeProblems, renderProblems } from '../output/render-problems.ts';
import { findHostProblems, readDaemonDisk } from '../status/host-problems.ts';
import { openGivenStore } from '../store/open-given-store.ts';
import { storeSpec } from '../store/store-spec.ts';
import { askReport } from './ask-report.ts';
import type { CheckOptions } from './check-flags.ts';

const TEXTS = {
  en: {
    columns: ['', 'check', 'result'],
    summary: 'summary',
    withHint: (found: string, hint: string) => `${found}. ${hint}`,
  },
  zh: {
    columns: ['', '项目', '结果'],
    summary: '总体状况',
    withHint: (found: string, hint: string) => `${found}。${hint}`,
  },
};

/**
 * Runs `etcd-ops check`: prints one line for each finding, and then the problems.
 * @throws EtcdOpsError with the code of the first failed check (with --strict, a warning counts as a failure); CRITICAL_PROBLEM, USAGE,
 * CONFIG_INVALID, CANCELLED.
 */
export async function runCheck(options: CheckOptions): Promise<void> {
  using cancel = cancelOnSignal();
  const { clusterName: cluster, output } = options;
  const result = await runChecks(options, cancel.signal);
  const failure =
    findingsFailure(result.findings, options) ??
    criticalFailure(cluster, describeAll(cluster, result, terminalLanguage()));
  if (output === 'json') emitJson(checkDocument(cluster, result));
  else emitText(renderCheck(cluster, withoutFinalError(result), terminalLanguage()));
  if (failure !== undefined) throw failure;
}

async function runChecks(options: CheckOptions, signal: AbortSignal): Promise<CheckResult> {
  if (options.fullProbe && (!options.probe || options.storeAsOf !== undefined)) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: '--full-probe writes to the store, so it cannot be combined with --no-probe or --store-as-of',
        zh: '--full-probe 需要写入存储，而 --no-probe 和 --store-as-of 禁止写入',
      },
      remedy: { en: 'Remove one of these flags.', zh: '请去掉其中一个。' },
    });
  }
  const spec = storeSpec(options);
  const checksRecovery = options.recovery;
  const recoveryFindings = checksRecovery
    ? await (await import('./check-recovery.ts')).checkRecovery(options, signal)
    : [];
  // A workstation may have no endpoints of etcd, because it reaches etcd only over SSH to the hosts.
  const etcd = options.etcd && (!checksRecovery || options.endpoints !== undefined) ? etcdSpec(options) : undefined;
  const identities = await identitiesOf(options);
  await using store = await openGivenStore(spec, options);
  // With --store-as-of, the bucket is read-only, and changes to the bucket after that time are expected.
  const readsCurrentState = options.storeAsOf === undefined;
  // `stateDir` is where a daemon of this cluster is looked for. `ownStateDir` prefers the directory in the configuration file.
  const stateDir = options.stateDir ?? findStateDir(options);
  const ownStateDir = options.stateDir ?? options.daemonStateDir ?? stateDir;
  return await checkCluster({
    cluster: options.clusterName,
    etcd,
    lacksEndpoints: options.etcd && etcd === undefined,
    etcdAccess: { isBorrowed: options.areEndpointsBorrowed === true, hasCredentials: hasEtcdCredentials(options) },
    isWorkstation: options.isOfWorkstation === true,
    clockAheadMs: await readFastClockMs(ownStateDir),
    store,
    storeSpec: spec,
    offsite: offsiteStore(options),
    identities,
    moreFindings: recoveryFindings,
    probe: options.probe && readsCurrentState,
    fullProbe: options.fullProbe,
    changes: options.versions && readsCurrentState ? { sinceMs: options.changesSince } : undefined,
    deletions: options.deletions,
    limits: { maxAgeMs: options.maxAge, maxDeltaAgeMs: options.maxDeltaAge, maxProofAgeMs: options.maxProofAge },
    askReport: () => askReport({ ...options, stateDir, ownStateDir }),
    async findHostProblems(facts) {
      const disk = options.nats === undefined ? await readDaemonDisk(stateDir, facts.report !== undefined) : undefined;
      return await findHostProblems(facts, { cluster: options.clusterName, stateDir, ownStateDir, disk });
    },
    signal,
  });
}

/** Removes the error of an unreadable store from the result, if the command ends with that error and therefore prints it anyway. */
function withoutFinalError(result: CheckResult): CheckResult {
  const first = result.findings.find(({ level }) => level === 'fail');
  if (first?.id !== 'store.list') return result;
  const why = { en: 'its objects cannot be listed', zh: '无法列出对象' };
  return {
    ...result,
    findings: result.findings.map((one) => (one === first ? { ...one, why } : one)),
    problems: result.problems.filter(({ id }) => id !== 'store-unreadable'),
  };
}

function offsiteStore({ offsite, isOfWorkstation = false }: CheckOptions): OffsiteStore | undefined {
  if (offsite === undefined) return undefined;
  const { store } = offsite;
  // A workstation copies the path of the off-site directory from the etcd hosts' settings. The directory need not exist on the workstation.
  if (isOfWorkstation && store.provider === 'Local' && !existsSync(store.bucket)) return undefined;
  return { ...offsite, open: () => openGivenStore(store), mayLackAccess: isOfWorkstation };
}

function etcdSpec(options: CheckOptions): ClusterSpec {
  const base = { version: 1, name: options.clusterName, store: storeSpec(options) };
  const timeouts = { connectMs: options.etcdConnectionTimeout };
  return clusterSpecSchema.parse({ ...base, timeouts, ...etcdSpecOf(options) });
}

function checkDocument(cluster: string, result: CheckResult): object {
  const { findings } = result;
  const counts = CHECK_LEVELS.map((level) => [level, findings.filter((finding) => finding.level === level).length]);
  return {
    cluster,
    verdict: result.verdict,
    outcomes: result.outcomes,
    counts: Object.fromEntries(counts),
    findings: findings.map(({ level, id, what, why, remedy, code, answer }) => {
      return { level, id, what: what.en, why: why.en, remedy: remedy && renderOn(remedy, TERMINAL).en, code, answer };
    }),
    problems: describeAll(cluster, result, 'en'),
    invariants: result.invariants,
  };
}

/** Renders the result of `check`. The problems and their fixes come last, so that they stay on the screen after the long table. */
export function renderCheck(cluster: string, result: CheckResult, language: Language): string {
  const { findings, problems } = result;
  const { columns, summary, withHint } = TEXTS[language];
  const rows = findings.map((finding) => {
    const { level, what, why, remedy } = finding;
    const found = isOnlyHint(finding) ? withHint(why[language], renderOn(remedy!, TERMINAL)[language]) : why[language];
    return [level.toUpperCase(), what[language], found];
  });
  const summaryRows = outcomeRows(result, language);
  const table = `${renderTable(columns, rows)}\n\n${renderTable(['', summary], summaryRows)}`;
  if (problems.length === 0) return table;
  const described = describeAll(cluster, result, language, { omitsCheck: true });
  return `${table}\n\n${renderProblems(cluster, described, { nowMs: Date.now(), language })}`;
}

function describeAll(
  cluster: string,
  { problems, lacksKey }: CheckResult,
  language: Language,
  { omitsCheck = false } = {},
): DescribedProblem[] {
  // A suggested fix may contain a command that starts a service. Those commands accept no cluster name, so the name is not added to them.
  return problems.flatMap((problem) =>
    describeProblems(
      [problem],
      problem.id === 'service-missing' && !problem.facts.isOfDaemon ? undefined : cluster,
      language,
      { lacksKey, omitsCheck },
    ),
  );
}

function findingsFailure(
  findings: readonly CheckFinding[],
  { strict, clusterName }: CheckOptions,
): EtcdOpsError | undefined {
  const failed = findings.filter(({ level }) => level === 'fail' || (strict && level === 'warn'));
  const first = failed.find(({ level }) => level === 'fail') ?? failed[0];
  if (first === undefined) return undefined;
  const { id, what, why, remedy, code } = first;
  const otherCount = failed.length - 1;
  return new EtcdOpsError(code!, {
    message: {
      en: `The check of ${clusterName} failed: ${what.en}: ${why.en}${otherCount === 0 ? '' : ` (and ${otherCount} more)`}`,
      zh: `${clusterName} 的检查未通过：${what.zh}：${why.zh}${otherCount === 0 ? '' : `（另有 ${otherCount} 项）`}`,
    },
    remedy: remedy!,
    // These facts select the hints that are added to the error.
    facts: id === 'backup.changes' ? { versions: 'changed' } : id === 'offsite.copy' ? { failedStore: 'offsite' } : {},
  });
}
