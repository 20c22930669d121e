import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { EtcdOpsError, type LocalizedText, type MemberSettings, type Surface } from '@etcd-ops/core';
import type { MemberPlan } from '../restore/member-directories.ts';
import type { PlannedRestore } from '../restore/plan-restore.ts';
import { fileName } from './member-file-name.ts';
import type { MemberStart } from './member-start.ts';
import { settingsNotes } from './settings-notes.ts';
import { planStart, type StartOptions } from './start-plan.ts';

interface RestoredStartOptions extends StartOptions {
  /** The data directory on the hosts; `{name}` stands for each member. */
  startDataDir?: string | undefined;
  /** The etcd version that will run the restored data. It defaults to the version of the backup. */
  target?: string | undefined;
  quotaBackendBytes?: number | undefined;
}

/** Determines the start settings of the restored members, from the settings that are recorded in the backups. */
export async function planRestoredStarts(
  { plan, readSettings }: PlannedRestore,
  { members, initialCluster, token }: MemberPlan,
  options: RestoredStartOptions,
  say?: Surface,
): Promise<{ starts: MemberStart[]; notes: LocalizedText[] }> {
  const starts = planStart(
    {
      initialCluster,
      token,
      members: members.map(({ spec, dataDir, walDir }) => ({
        spec,
        dataDir: options.startDataDir?.replaceAll('{name}', fileName(spec.name)) ?? dataDir,
        walDir,
      })),
      etcdVersion: options.target ?? plan.full.manifest.etcdVersion,
      learned: withQuota(await readSettings?.(), options.quotaBackendBytes),
    },
    options,
  );
  // Most notes are the same for all members, so duplicates are removed.
  const notes = starts.flatMap((start) => settingsNotes(start, say));
  return { starts, notes: [...new Map(notes.map((one) => [one.en, one])).values()] };
}

/** Replaces the cluster's quota with the quota that the user specified, because the database was restored to fit that quota. */
function withQuota(learned: MemberSettings = {}, quotaBytes: number | undefined): MemberSettings {
  if (quotaBytes === undefined) return learned;
  const { isQuotaOff: _, ...others } = learned;
  return { ...others, quotaBytes };
}

/** @throws EtcdOpsError TARGET_OCCUPIED if the folder for a member's start files (its unit, configuration and manifest) already exists. */
export function refuseTakenStartFiles(directory: string, { members }: MemberPlan): void {
  const taken = members.map(({ member }) => resolve(directory, fileName(member))).find((path) => existsSync(path));
  if (taken === undefined) return;
  throw new EtcdOpsError('TARGET_OCCUPIED', {
    message: (say) => ({
      en: `${say.option('start-files')}: ${taken} already exists`,
      zh: `--start-files：${taken} 已存在`,
    }),
    remedy: (say) => ({
      en: `Existing files are never replaced. Choose another directory with ${say.option('start-files')}.`,
      zh: '请用 --start-files 指定其他目录；不会覆盖任何内容。',
    }),
  });
}
