import { newClusterToken } from '@etcd-ops/core';
import {
  planMemberDirectories,
  recordedMemberOptions,
  type MemberOptions,
  type MemberPlan,
} from './member-directories.ts';
import type { PlannedRestore } from './plan-restore.ts';

export interface WantedMembers extends MemberOptions {
  /** The values of `initialCluster` and `initialClusterToken` if the user gave them. They are absent if the defaults apply. */
  givenCluster?: string | undefined;
  givenToken?: string | undefined;
  /** The name of the mirror whose target is restored. */
  forMirror?: string | undefined;
}

export interface ChosenMembers {
  members: MemberPlan;
  /** The client URLs that are recorded in the backups. It is set only if the members were also taken from the backups. */
  recordedClientUrls?: string | undefined;
}

/**
 * Chooses the members and the cluster token of a restore. If all members are restored but none are specified, the members recorded in the
 * backups are used with a new token, just as for a request over NATS.
 * @throws EtcdOpsError USAGE
 */
export function chooseMembers(
  { recordedMembers = [] }: Pick<PlannedRestore, 'recordedMembers'>,
  wanted: WantedMembers,
): ChosenMembers {
  // The target of a mirror runs at the same time as the recorded members, so it must never get their addresses.
  const usesRecorded = wanted.allMembers === true && (wanted.givenCluster ?? wanted.forMirror) === undefined;
  if (!usesRecorded || recordedMembers.length === 0) return { members: planMemberDirectories(wanted) };
  const { initialCluster, clientUrls } = recordedMemberOptions(recordedMembers);
  const initialClusterToken = wanted.givenToken ?? newClusterToken();
  return {
    members: planMemberDirectories({ ...wanted, initialCluster, initialClusterToken }),
    recordedClientUrls: clientUrls,
  };
}
