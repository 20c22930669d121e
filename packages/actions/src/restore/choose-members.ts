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
  /** Set if this restore creates the target cluster of a mirror. It is the name of that mirror. */
  forMirror?: string | undefined;
}

export interface ChosenMembers {
  members: MemberPlan;
  /** The client URLs that are recorded in the backups. It is set only if the members were also taken from the backups. */
  recordedClientUrls?: string | undefined;
}

/**
 * Chooses the members and the cluster token of a restore. If the user asks to restore all members but does not list them, the members are
 * taken from the backups, and get a new cluster token. Requests over NATS behave in the same way.
 * @throws EtcdOpsError USAGE
 */
export function chooseMembers(
  { recordedMembers = [] }: Pick<PlannedRestore, 'recordedMembers'>,
  wanted: WantedMembers,
): ChosenMembers {
  // A mirror's target cluster runs alongside the backed-up cluster, so it must never get the addresses that are recorded in the backups.
  const usesRecorded = wanted.allMembers === true && (wanted.givenCluster ?? wanted.forMirror) === undefined;
  if (!usesRecorded || recordedMembers.length === 0) return { members: planMemberDirectories(wanted) };
  const { initialCluster, clientUrls } = recordedMemberOptions(recordedMembers);
  const initialClusterToken = wanted.givenToken ?? newClusterToken();
  return {
    members: planMemberDirectories({ ...wanted, initialCluster, initialClusterToken }),
    recordedClientUrls: clientUrls,
  };
}
