import {
  type BuiltReport,
  distinctWarnings,
  type LeaseMode,
  type RestoreAroundReport,
  type RestorePlan,
  type SafeBump,
  writtenLeases,
} from '@etcd-ops/core';
import { emitJson, emitText } from '../output/emit.ts';
import { ownWarnings } from '../output/own-warnings.ts';
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatNumberOf,
  formatReached,
  renderTable,
} from '@etcd-ops/messages';
import { type BackupOrigin, describeOrigin, FILE_CLUSTER, type MemberPlan, type StartFiles } from '@etcd-ops/actions';
import { describeBeforeDelete, type BeforeDelete } from './before-delete.ts';

type Output = 'table' | 'json';

interface Context {
  plan: RestorePlan;
  origin: BackupOrigin | undefined;
  beforeDelete: BeforeDelete | undefined;
  leases: LeaseMode;
  output: Output;
}

interface PlanContext extends Context {
  members: MemberPlan;
  safeBump: SafeBump | undefined;
  bumpRevision: number | undefined;
}

export function emitPlan(context: PlanContext): void {
  const {
    plan,
    members: { members },
    beforeDelete,
    safeBump,
    output,
  } = context;
  const by = context.bumpRevision;
  const bumped = by === undefined ? undefined : { by, revision: plan.revision + by };
  const directories = members.map(({ member, dataDir, walDir }) => ({
    name: member,
    dataDir,
    ...(walDir === undefined ? {} : { walDir }),
  }));
  if (output === 'json') {
    emitJson({
      cluster: plan.cluster,
      origin: context.origin,
      timeline: plan.timeline,
      revision: plan.revision,
      latestObserved: isoTime(plan.latestObservedMs),
      full: plan.full.key,
      cutFull: plan.cutFull,
      deltas: plan.deltas.map(({ key }) => key),
      bytesToFetch: plan.bytesToFetch,
      expectedDbBytes: plan.expectedDbBytes,
      beforeDelete,
      bumped,
      safeBump: describeSafeBump(safeBump),
      members: directories,
      warnings: plan.warnings,
    });
    return;
  }
  emitText(
    renderTable(
      ['what', 'plan'],
      [
        ...originRows(context.origin),
        ['revision', `${formatCount(plan.revision)} of timeline ${plan.timeline}`],
        ['observed', describeObserved(plan.latestObservedMs)],
        ...changeRows({ beforeDelete, bumped, safeBump }),
        ['full', `${plan.full.key}${plan.cutFull ? ' (without its rows above the revision)' : ''}`],
        ['deltas', formatCount(plan.deltas.length)],
        ['to fetch', formatBytes(plan.bytesToFetch)],
        ['database', `about ${formatBytes(plan.expectedDbBytes)}`],
        ...directories.map(({ name, dataDir }) => [name, dataDir]),
        ...ownWarnings(plan.warnings).map((warning) => ['note', warning]),
      ],
    ),
  );
}

export function emitReport(
  report: RestoreAroundReport,
  context: Context & { startFiles: readonly StartFiles[] },
): void {
  const warnings = distinctWarnings(context.plan.warnings, report.warnings);
  if (context.output === 'json') {
    emitJson({
      ...describeReport(
        { ...report, warnings, leases: writtenLeases(report.leases, context.leases) },
        context.startFiles,
      ),
      origin: context.origin,
      beforeDelete: context.beforeDelete,
    });
    return;
  }
  const tookMs = Object.values(report.phaseMs).reduce((sum, ms) => sum + ms, 0);
  const { bumped, safeBump } = report;
  const { kept, fromDeltas, unknown, dropped } = writtenLeases(report.leases, context.leases);
  emitText(
    renderTable(
      ['what', 'restored'],
      [
        ...originRows(context.origin),
        ['revision', `${formatCount(report.revision)} of timeline ${report.timeline}`],
        ['observed', describeObserved(report.latestObservedMs)],
        ...changeRows({ beforeDelete: context.beforeDelete, bumped, safeBump }),
        ['from', sourceOf(report)],
        ['rows appended', formatCount(report.rowsAppended)],
        [
          'leases',
          dropped === undefined
            ? `${kept} kept, ${fromDeltas} from deltas, ${unknown.length} of unknown TTL`
            : `${dropped} dropped`,
        ],
        ['database', formatBytes(report.databaseBytes)],
        ['for etcd', report.target],
        ['cluster id', report.clusterId.toString(16)],
        ...report.members.map((member) => [member.name, member.dataDir]),
        ...context.startFiles.map(({ name, directory }) => [`start ${name}`, directory]),
        ['time', formatDuration(tookMs)],
        ...ownWarnings(warnings).map((warning) => ['note', warning]),
      ],
    ),
  );
}

/** Reports the restore of an interrupted call from its receipt, which `describeReport` made. */
export function emitFinished(
  finished: Readonly<Record<string, unknown>>,
  startFiles: readonly StartFiles[],
  output: Output,
): void {
  if (output === 'json') return emitJson({ ...finished, ...(startFiles.length === 0 ? {} : { startFiles }) });
  const { revision, members } = finished as Pick<RestoreAroundReport, 'revision' | 'members'>;
  emitText(
    renderTable(
      ['what', 'restored before'],
      [
        ['revision', formatCount(revision)],
        ...members.map(({ name, dataDir }) => [name, dataDir]),
        ...startFiles.map(({ name, directory }) => [`start ${name}`, directory]),
      ],
    ),
  );
}

/** A file has no deltas: anything beyond its own data comes from the log next to it. */
function sourceOf({ cluster, full, deltas }: RestoreAroundReport): string {
  if (cluster === FILE_CLUSTER) return deltas === 0 ? full.key : `${full.key} and the log beside it`;
  return `${full.key} and ${formatNumberOf(deltas, 'delta')}`;
}

/** Rows that describe the origin of the restored data. */
export function originRows(origin: BackupOrigin | undefined): string[][] {
  return origin === undefined ? [] : [['data of', describeOrigin(origin)]];
}

/** Rows that describe changes made during the restore, and their reasons. */
export function changeRows(changes: {
  beforeDelete?: BeforeDelete | undefined;
  bumped?: RestoreAroundReport['bumped'];
  safeBump?: SafeBump | undefined;
}): string[][] {
  const { beforeDelete, bumped, safeBump } = changes;
  return [
    ...(beforeDelete === undefined ? [] : [['before delete', describeBeforeDelete(beforeDelete)]]),
    ...(bumped === undefined
      ? []
      : [
          [
            'raised',
            `by ${formatCount(bumped.by)} to ${formatCount(bumped.revision)}, compacted there when etcd starts`,
          ],
        ]),
    ...(safeBump === undefined ? [] : [['why so far', safeBump.explanation]]),
  ];
}

/** Formats the time at which the revision had certainly been reached. */
export function describeObserved(timeMs: number | undefined): string {
  return timeMs === undefined ? 'at an unknown time' : formatReached(timeMs);
}

function isoTime(timeMs: number | undefined): string | undefined {
  return timeMs === undefined ? undefined : new Date(timeMs).toISOString();
}

function describeSafeBump(bump: SafeBump | undefined): Record<string, unknown> | undefined {
  if (bump === undefined) return undefined;
  const { highestCapturedMs, ...rest } = bump;
  const seen =
    highestCapturedMs === undefined ? {} : { highestCapturedTime: new Date(highestCapturedMs).toISOString() };
  return { ...rest, ...seen };
}

/** Returns the report for JSON, with ids in hex. */
export function describeReport(
  report: BuiltReport & Partial<RestoreAroundReport>,
  startFiles: readonly StartFiles[] = [],
): object {
  const { plan: _, safeBump, latestObservedMs, ...rest } = report;
  return {
    ...rest,
    latestObserved: isoTime(latestObservedMs),
    ...(safeBump === undefined ? {} : { safeBump: describeSafeBump(safeBump) }),
    clusterId: report.clusterId.toString(16),
    members: report.members.map((member) => ({ ...member, id: member.id.toString(16) })),
    leases: { ...report.leases, unknown: report.leases.unknown.map((id) => BigInt.asUintN(64, id).toString(16)) },
    ...(startFiles.length === 0 ? {} : { startFiles }),
  };
}
