/**
 * The three repairs. Each has a plan that only reads and checks, and a run that observes its outcome.
 *
 * - `space` takes a full, compacts what the backups have, defragments each member, disarms the alarm and tests a write.
 * - `member` takes a full, removes the lost members, and lets each join as a learner (`recovery-order.ts`). The member list shows how far an
 *   interrupted call has come, and the backups know the name and addresses of a member that it removed.
 * - `quorum` takes several calls. While old members may run, it stores their last state (`last-state.ts`) and asks to stop them
 *   (`old-members.ts`). Then it restores the newest state of the backups or a data directory for all members, writes the scripts for their
 *   hosts, and compares them (`new-cluster.ts`). A record in the state directory lets a later call continue (`quorum-record.ts`).
 *
 * What always holds:
 * - No cluster is built while a listed, recorded or former member answers. A silent member counts as off only on the operator's word.
 * - The operator is asked to stop a survivor only after the key and the directories were checked (`check-rebuild.ts`).
 * - A new cluster gets a new token, so that old members cannot join it. Old data is moved aside, and never deleted.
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
