import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { MemberPlan, PlannedRestore } from '@etcd-ops/actions/restore';
import {
  settingsNotes,
  fileName,
  type MemberStart,
  planStart,
  type StartFiles,
  writeStartFiles,
} from '@etcd-ops/actions/start-files';
import { EtcdOpsError, type MemberSettings } from '@etcd-ops/core';
import { say } from '../output/say.ts';
import type { RestoreOptions } from './restore-options.ts';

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
      message: { en: `--start-files: ${taken} already exists`, zh: `--start-files：${taken} 已存在` },
      remedy: {
        en: 'Name another directory with --start-files; nothing is replaced.',
        zh: '请用 --start-files 指定其他目录；不会覆盖任何内容。',
      },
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
