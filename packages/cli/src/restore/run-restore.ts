import {
  settingsNotes,
  applyClusterRestore,
  applyRestoreToFile,
  fileName,
  forecastRestore,
  giveMembersTo,
  type MemberPlan,
  type MemberStart,
  missingParents,
  parseOwner,
  planMemberDirectories,
  type PlannedRestore,
  planStart,
  type StartFiles,
  writeStartFiles,
} from '@etcd-ops/actions';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  EtcdOpsError,
  type EtcdTarget,
  type MemberSettings,
  type RestoreOptions as CoreRestoreOptions,
  type RestorePlan,
  sameRevisionHint,
  Warning,
} from '@etcd-ops/core';
import { shellWord } from '@etcd-ops/messages';
import type { ChangeOptions, MomentOptions } from '../options/moment-options.ts';
import type { AdoptingOptions } from '../options/layout-options.ts';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { cancelOnSignal } from '../output/cancel-on-signal.ts';
import { withProgress, type ProgressMode } from '../output/progress-line.ts';
import { say } from '../output/say.ts';
import { emitFile, emitPlan, emitReport } from './report.ts';
import { planSource } from './restore-source.ts';
import { wantedHistoryOf } from '../options/history-options.ts';

export interface RestoreOptions
  extends RepositoryOptions, AdoptingOptions, IdentityOptions, MomentOptions, ChangeOptions {
  dataDir?: string;
  walDir?: string;
  name: string;
  initialCluster: string;
  initialClusterToken: string;
  initialAdvertisePeerUrls?: string[];
  allMembers?: boolean;
  owner?: string;
  fromFile?: string;
  fromVersion?: string;
  toFile?: string;
  forMirror?: string;
  startFiles?: string;
  startDataDir?: string;
  clientUrls?: string;
  memberConfig?: string;
  etcdImage?: string;
  cacert?: string;
  cert?: string;
  key?: string;
  target?: EtcdTarget;
  skipHashCheck: boolean;
  verify: 'crc' | 'sha256';
  maxFetchers: number;
  plan?: boolean;
  output: 'table' | 'json';
  progress: ProgressMode;
}

/**
 * Plans a restore, prints the plan, restores and reports. A signal cancels it and removes everything written.
 */
export async function runRestore(options: RestoreOptions): Promise<void> {
  const owner = options.owner === undefined ? undefined : parseOwner(options.owner);
  const members = planMemberDirectories(options);
  using cancel = cancelOnSignal();
  await using source = await planSource(options, cancel.signal);
  const { signal } = cancel;
  const { toFile, output } = options;
  if (toFile !== undefined) {
    const written = await withProgress(options.progress, (onProgress) =>
      applyRestoreToFile(source, toFile, { signal, onProgress }),
    );
    return emitFile(written, source, output);
  }
  const plan = withWordForOthers(source.plan, members, options);
  const restoring = { ...source, plan };
  const starts = await startsOf(members, restoring, options);
  if (options.plan === true) {
    return emitPlan(
      await forecastRestore(restoring, { isExact: true, tempDir: options.tempDir, signal }),
      members,
      output,
    );
  }

  const parents = missingParents(members.members.flatMap(({ dataDir, walDir = dataDir }) => [dataDir, walDir]));
  const place = {
    dataDirs: members.members,
    initialCluster: members.initialCluster,
    token: members.token,
    sha256: options.verify === 'sha256',
    lastKeys: options.forMirror === undefined ? undefined : await lastKeysFor(options.forMirror, source, options),
  };
  const report = await withProgress(options.progress, (onProgress) =>
    applyClusterRestore(restoring, place, { signal, onProgress }),
  );
  await giveMembersTo(owner, report.members, parents);
  emitReport(report, restoring, { startFiles: await writeFiles(starts, options), output });
}

/** A mirror of this name continues from the restored state. */
async function lastKeysFor(
  name: string,
  { plan }: PlannedRestore,
  { clusterName: cluster }: RestoreOptions,
): Promise<CoreRestoreOptions['lastKeys']> {
  const { keysForMirror } = await import('@etcd-ops/mirror');
  return (restored) => keysForMirror({ name, cluster, plan }, restored);
}

function withWordForOthers(
  plan: RestorePlan,
  { members, initialCluster }: MemberPlan,
  options: RestoreOptions,
): RestorePlan {
  const { revision, timeline, warnings } = plan;
  if (options.fromFile !== undefined) {
    if (members.length === initialCluster.length) return plan;
    return {
      ...plan,
      warnings: [
        ...warnings,
        new Warning('sameFileForOthers', {
          hasLog: plan.deltas.length > 0,
          ask: `--from-file ${options.fromFile}${options.skipHashCheck ? ' --skip-hash-check' : ''}${options.fromVersion === undefined ? '' : ` --from-version ${options.fromVersion}`} --revision ${revision}`,
        }),
      ],
    };
  }
  // It adds keys, which all members must have.
  const forMirror = options.forMirror === undefined ? '' : ` --for-mirror ${options.forMirror}`;
  const { keepHistory } = wantedHistoryOf(options);
  const history = keepHistory === undefined ? '' : ` --keep-history ${shellWord(keepHistory)}`;
  const word = sameRevisionHint({
    restored: members.length,
    members: initialCluster.length,
    isNamed: options.revision !== undefined || options.snapshot !== undefined,
    ask: `--revision ${revision} --timeline ${timeline}${history}${forMirror}`,
  });
  return word.length === 0 ? plan : { ...plan, warnings: [...warnings, ...word] };
}

type StartFileOptions = Pick<
  RestoreOptions,
  | 'startFiles'
  | 'startDataDir'
  | 'clientUrls'
  | 'etcdImage'
  | 'memberConfig'
  | 'owner'
  | 'target'
  | 'quotaBackendBytes'
  | 'cacert'
  | 'cert'
  | 'key'
>;

/** Determined before anything is restored, so that a wrong flag leaves no files behind. */
export async function startsOf(
  members: MemberPlan,
  { plan, readSettings }: PlannedRestore,
  options: StartFileOptions,
  { isContinued = false } = {},
): Promise<MemberStart[]> {
  if (options.startFiles === undefined) {
    if (options.memberConfig !== undefined) {
      say({
        en: '--member-config has no effect without --start-files',
        zh: '没有 --start-files 时，--member-config 不起作用',
      });
    }
    return [];
  }
  const directory = resolve(options.startFiles);
  for (const { spec } of members.members) {
    const taken = join(directory, fileName(spec.name));
    if (isContinued || !existsSync(taken)) continue;
    throw new EtcdOpsError('TARGET_OCCUPIED', {
      message: `--start-files: ${taken} already exists`,
      remedy: 'Name another directory with --start-files; nothing is replaced.',
    });
  }
  const etcdVersion = options.target ?? plan.full.manifest.etcdVersion;
  const starts = planStart(
    {
      initialCluster: members.initialCluster,
      token: members.token,
      members: members.members.map(({ spec, dataDir, walDir }) => ({
        spec,
        dataDir: options.startDataDir?.replaceAll('{name}', fileName(spec.name)) ?? dataDir,
        walDir,
      })),
      etcdVersion,
      learned: withQuota(await readSettings?.(), options.quotaBackendBytes),
    },
    options,
  );
  // Members mostly share their notes.
  for (const note of new Map(starts.flatMap(settingsNotes).map((one) => [one.en, one])).values()) say(note);
  return starts;
}

/** A quota that was given replaces the cluster's, because the database was made to fit it. */
function withQuota(learned: MemberSettings = {}, quotaBytes: number | undefined): MemberSettings {
  if (quotaBytes === undefined) return learned;
  const { isQuotaOff: _, ...others } = learned;
  return { ...others, quotaBytes };
}

export async function writeFiles(
  starts: readonly MemberStart[],
  options: Pick<StartFileOptions, 'startFiles' | 'etcdImage'>,
): Promise<StartFiles[]> {
  if (options.startFiles === undefined) return [];
  return await writeStartFiles(starts, { directory: options.startFiles, image: options.etcdImage });
}
