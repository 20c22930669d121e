/**
 * Recovers a cluster on its own hosts, from a machine that has only ssh and the backups.
 *
 * 1. `host-site.ts` connects to each host, locks it, and inspects how etcd runs there (`inspect/`). `reach/` then routes the etcd clients of this
 *    process through the hosts, with the hosts' certificates.
 * 2. `plan-rebuild.ts` checks everything that can be checked, and chooses the steps from the table in `host-steps.ts`.
 *    `plan-resume.ts` judges an unfinished recovery, and `plan-undo.ts` plans the way back.
 * 3. `apply-rebuild.ts` gives each step its work. What a host does is in `host-functions.ts`, which the printed scripts share.
 *
 * After the loss of all hosts, `control-plane/` gives blank ones their files back, and `stand-ins.ts` accepts hosts at new addresses.
 *
 * `replace-member.ts` runs the plan of `recover member` instead, and starts the member with `join-host.ts`.
 *
 * This always holds:
 * - A step begins only when the one before it is complete on all hosts, and each host has stored the *record* that says so.
 * - A stopped service is *disabled*, so it stays stopped when its host boots. A manifest is parked, and a unit gets a drop-in.
 * - An unfinished recovery continues by default only while the cluster is as it was left.
 * - No data is moved while an etcd uses it, and old data is never deleted.
 * - Each recovery has a new *token*, which names its folders and gives the cluster a new id. Data of two attempts therefore never mixes.
 * - A member whose host does not answer is *absent*. It is left out only with consent, and gets no vote in the new cluster.
 * - Scripts, names and keys travel through pipes. Keys of the hosts are never written to this machine.
 */
export { applyRebuild } from './apply-rebuild.ts';
export { findEncryptionConfig } from './control-plane/find-encryption-config.ts';
export { findControlPlaneFiles } from './control-plane/find-files.ts';
export { keptFilesFolder } from './control-plane/write-files.ts';
export {
  isRecent,
  parseRecord,
  readRecoveredIds,
  STEPS,
  type HostAction,
  type HostRecord,
} from '@etcd-ops/health/recovery';
export { localShell } from './host-shell.ts';
export { hostsResultSchema, type HostsContext, type HostsResult } from './hosts-request.ts';
export { type EtcdContainer, inspectContainers } from './inspect/inspect-containers.ts';
export { inspectHost, type HostFacts } from './inspect/inspect-host.ts';
export { parseAssignments } from './inspect/read-units.ts';
export { describeHost, describeRebuild, planRebuild, rebuildWarnings, type RebuildPlan } from './plan-rebuild.ts';
export { createConnector } from './reach/connect-host.ts';
export { applyReplacement, planReplacement, type ReplacePlan } from './replace-member.ts';
export { hostOfUrl } from './reach/destinations.ts';
