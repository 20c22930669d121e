import type { MemberPlan, PlannedRestore } from '@etcd-ops/actions/restore';
import {
  type MemberStart,
  planRestoredStarts,
  refuseTakenStartFiles,
  type StartFiles,
  writeStartFiles,
} from '@etcd-ops/actions/start-files';
import { say } from '../output/say.ts';
import type { RestoreOptions } from './restore-flags.ts';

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

/** Plans the files that start etcd on each restored member. It runs before the restore, so that a wrong flag leaves no files behind. */
export async function planMemberStarts(
  members: MemberPlan,
  planned: PlannedRestore,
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
  if (!isContinued) refuseTakenStartFiles(options.startFiles, members);
  const { starts, notes } = await planRestoredStarts(planned, members, options);
  for (const note of notes) say(note);
  return starts;
}

export async function writeFiles(
  starts: readonly MemberStart[],
  options: Pick<StartFileOptions, 'startFiles' | 'etcdImage'>,
): Promise<StartFiles[]> {
  if (options.startFiles === undefined) return [];
  return await writeStartFiles(starts, { directory: options.startFiles, image: options.etcdImage });
}
