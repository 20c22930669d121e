import { newClusterToken } from '@etcd-ops/core';
import {
  planMemberDirectories,
  recordedMemberOptions,
  type MemberOptions,
  type MemberPlan,
} from './member-directories.ts';
import type { PlannedRestore } from './plan-restore.ts';

export interface WantedMembers extends MemberOptions {
  /** These two are absent where `initialCluster` and `initialClusterToken` have their defaults. */
  givenCluster?: string | undefined;
  givenToken?: string | undefined;
  /** The name of the mirror whose target is restored. */
  forMirror?: string | undefined;
}

export interface ChosenMembers {
  members: MemberPlan;
  /** The client URLs that the backups record, if the members were taken from there. */
  recordedClientUrls?: string | undefined;
}

/**
 * Chooses the members and the token of a restore. A restore of all members that names none gets those of the backups and a new token, as a
 * request over NATS does.
 * @throws EtcdOpsError USAGE
 */
export function chooseMembers(
  { recordedMembers = [] }: Pick<PlannedRestore, 'recordedMembers'>,
  wanted: WantedMembers,
): ChosenMembers {
  // The target of a mirror runs beside the recorded members, so it must never get their addresses.
  const usesRecorded = wanted.allMembers === true && (wanted.givenCluster ?? wanted.forMirror) === undefined;
  if (!usesRecorded || recordedMembers.length === 0) return { members: planMemberDirectories(wanted) };
  const { initialCluster, clientUrls } = recordedMemberOptions(recordedMembers);
  const initialClusterToken = wanted.givenToken ?? newClusterToken();
  return {
    members: planMemberDirectories({ ...wanted, initialCluster, initialClusterToken }),
    recordedClientUrls: clientUrls,
  };
}
