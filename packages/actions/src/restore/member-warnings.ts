import { Warning } from '@etcd-ops/core';
import { restoreFlagWords, shellLine } from '@etcd-ops/texts';
import { memberList, type MemberPlan } from './member-directories.ts';
import type { PlannedRestore } from './plan-restore.ts';

/** Formats options in the caller's syntax: `--revision 5`, or `"revision":5`. */
export type FormatOptions = (options: Record<string, string | number | boolean | string[] | undefined>) => string;

export const asFlags: FormatOptions = (options) => shellLine(restoreFlagWords(options));

/**
 * Warns if the restored members differ from the members of the backed-up cluster. By default, a restore uses etcdctl's member settings, not
 * the members that are recorded in the backups. The reason is that a restored member with the real peer URLs would contact the real hosts
 * as soon as it starts.
 */
export function otherMembersWarnings(
  { recordedMembers: recorded = [] }: Pick<PlannedRestore, 'recordedMembers'>,
  { initialCluster }: Pick<MemberPlan, 'initialCluster'>,
  {
    name,
    allMembers,
    startFiles,
  }: { name?: string | undefined; allMembers?: boolean | undefined; startFiles?: string | undefined },
  format: FormatOptions,
): Warning[] {
  const [restored, recordedPeers] = [memberList(initialCluster), memberList(recorded)];
  if (recorded.length === 0 || restored === recordedPeers) return [];
  // Build the flags that would restore the recorded members: only this member if it can be identified, and otherwise all.
  const own = recorded.length === 1 ? recorded[0] : recorded.find((member) => member.name === name);
  const memberFlags = allMembers === true || own === undefined ? { allMembers: true } : { name: own.name };
  const clients = memberList(recorded.map((member) => ({ name: member.name, peerUrls: member.clientUrls })));
  const startFileFlags = startFiles === undefined || clients === '' ? {} : { clientUrls: clients };
  const flags = format({ ...memberFlags, initialCluster: recordedPeers, ...startFileFlags });
  return [new Warning('otherMembers', { restored, recorded: recorded.map((member) => member.name).join(', '), flags })];
}
