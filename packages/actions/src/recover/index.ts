/**
 * Implements `etcd-ops recover space`, `recover member` and `recover quorum`. Each repair has a plan, which only reads and checks, and an
 * apply step, which makes the changes and verifies the result.
 *
 * - `space` takes a full snapshot, compacts the history that is already backed up, defragments each member, disarms the NOSPACE alarm and
 *   tests a write.
 * - `member` takes a full snapshot, removes the lost members, and adds each one back as a learner (`recovery-order.ts`). After an
 *   interruption, the member list shows which steps are done, and the backups have the name and addresses of a removed member.
 * - `quorum` needs several runs of the command. While old members may still be running, it backs up their last state (`last-state.ts`) and
 *   asks the user to stop them (`old-members.ts`). It then restores the newest state, from the backups or a data directory, for all
 *   members. It writes a script for each host, and compares the new members once they run (`new-cluster.ts`). A record in the state
 *   directory lets a later run resume (`quorum-record.ts`).
 *
 * Guarantees:
 * - No new cluster is built while any current, recorded or former member responds. A member that does not respond counts as stopped only if
 *   the user confirms it.
 * - The user is asked to stop a surviving member only after the decryption key and the directories were checked (`check-rebuild.ts`).
 * - A new cluster gets a new initial cluster token, so that old members cannot join it. Old data is moved aside, and never deleted.
 */
export { planQuorumRecovery, type QuorumContext, type QuorumPlan } from './plan-quorum.ts';
export {
  applyMemberRecovery,
  planMemberRecovery,
  type MemberRecoveryContext,
  type MemberRecoveryPlan,
} from './recover-member.ts';
export { applyQuorumRecovery, previewQuorumRecovery } from './recover-quorum.ts';
export {
  memberRecoveryResultSchema,
  newClusterResultSchema,
  onHostsResultSchema,
  spaceResultSchema,
  type OnHostsResult,
  type SpaceResult,
} from './recover-result.ts';
export { applySpaceRecovery, planSpaceRecovery } from './recover-space.ts';
export { describeSalvage } from './directory-texts.ts';
export { fetchV2Names } from './v2-keys.ts';
