/**
 * Recovers an etcd cluster on its own hosts over SSH (`etcd-ops recover ... --ssh`). The machine that runs the command needs only ssh and
 * access to the backups.
 *
 * 1. `host-site.ts` connects to each host, locks it, and inspects how etcd runs there (`inspect/`). `reach/` then tunnels the etcd
 *    connections of this process through the hosts, using the hosts' certificates.
 * 2. `plan-rebuild.ts` runs all checks that are possible in advance, and chooses the steps. `plan-resume.ts` decides whether to resume an
 *    unfinished recovery, and `plan-undo.ts` plans `recover undo`.
 * 3. `apply-rebuild.ts` implements each step. The shell code that runs on a host is in `host-functions.ts`. The scripts that are generated
 *    for a recovery without SSH use the same code.
 *
 * If all hosts were lost, `control-plane/` restores the control plane files to blank hosts, and `stand-ins.ts` lets hosts at new addresses
 * replace lost members.
 *
 * `split-cluster.ts` finds the real members if each host runs a cluster of its own.
 *
 * `replace-member.ts` runs `recover member` over SSH, and starts the replaced member with `join-host.ts`.
 *
 * `reach/tunnel-to-etcd.ts` connects `undelete` and `rollback` to the etcd of one host, without locking or changing that host.
 *
 * Guarantees:
 * - A step begins only after the previous step is complete on all hosts, and each host has saved this progress in its *record*.
 * - A stopped service is *disabled*, so it stays stopped when its host reboots. The manifest of a static pod is moved to another directory
 *   (*parked*), and a systemd unit gets a drop-in.
 * - By default, an unfinished recovery is resumed only if the cluster has not changed since the interruption.
 * - No data is moved while an etcd uses it, and old data is never deleted.
 * - Each recovery has a new *token*, which names its directories and gives the cluster a new id. Data from two attempts is therefore never
 *   mixed.
 * - A member whose host is unreachable is *absent*. It is left out only if the user confirms that, and it has no vote in the new cluster.
 * - Scripts, names and private keys are sent through pipes. The hosts' private keys are never written to disk on this machine.
 */
export { applyRebuild } from './apply-rebuild.ts';
export { findEncryptionConfig } from './control-plane/find-encryption-config.ts';
export { findControlPlaneFiles } from './control-plane/find-files.ts';
export { keptFilesFolder } from './control-plane/write-files.ts';
export { isRecent, parseRecord, STEPS, type HostAction, type HostRecord } from '@etcd-ops/health/recovery';
export { localShell } from './host-shell.ts';
export { hostsResultSchema, type HostsContext, type HostsResult } from './hosts-request.ts';
export { type EtcdContainer, inspectContainers } from './inspect/inspect-containers.ts';
export { inspectHost, type HostFacts } from './inspect/inspect-host.ts';
export { findLocalMember, type LocalMember } from './inspect/local-member.ts';
export { parseAssignments } from './inspect/read-units.ts';
export { describeHost, describeRebuild, planRebuild, rebuildWarnings, type RebuildPlan } from './plan-rebuild.ts';
export { combineFailures } from './member-host.ts';
export { createConnector } from './reach/connect-host.ts';
export { applyReplacement, planReplacement, type ReplacePlan } from './replace-member.ts';
export { hostOfUrl, parseNamedHost } from './reach/destinations.ts';
export { tunnelToEtcd } from './reach/tunnel-to-etcd.ts';
