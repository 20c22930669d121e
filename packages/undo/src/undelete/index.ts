/**
 * The rules that decide which keys from a backup may be written into a running cluster, and in which order.
 *
 * 1. `collectKeys` reads the selected keys at a point in time, and the objects that they need: namespaces, claims, volumes and the parts of
 *    Helm releases.
 * 2. `gatherEvidence` reads the same keys from the running cluster, and the owners, addresses, API versions and encryption keys that exist
 *    there.
 * 3. `planUndelete` is a pure function. It classifies each key as already present, as left out with a reason, or as a write step.
 *    `VolumePlanner` adds the steps that protect volumes.
 * 4. `writeSteps` writes the steps in stages, with conditional transactions that are throttled when etcd slows down.
 *
 * Guarantees:
 * - No value is written without evidence that the API server can read it, because a single unreadable value makes listing all objects of
 *   that kind fail.
 * - An owner is written in an earlier stage than its dependents, because the garbage collector deletes an object whose owners it has not
 *   seen. The exceptions are ReplicaSets, ControllerRevisions and claims, which are written first without owners and are then adopted.
 * - A namespace is written in the same transaction as its default service account, because a controller would otherwise create a new
 *   service account with another uid.
 * - A stage begins only after all earlier stages are written.
 * - The spec of an existing claim or volume is never reverted.
 *
 * In the code, `saved` and `old` refer to the backup, and `live`, `today` and `now` refer to the running cluster. A role (`KeyRole`) says
 * why a key was read although it was not selected. A container is a namespace or a CustomResourceDefinition.
 */
export { volumeKeyOf } from './claim-volumes.ts';
export { encryptionOf, keyNameOf, NO_EVIDENCE } from './cluster-evidence.ts';
export { findDependentRanges } from './collect-dependents.ts';
export { collectKeys, type RangeSelection } from './collect-keys.ts';
export { findBlockers, namespaceOf, reachesBeyond, type StoredKind } from './blocked-namespace.ts';
export { findRegistries, settleRegistries } from './find-registries.ts';
export { gatherEvidence } from './gather-evidence.ts';
export { resolveSelection, type SelectionWords, type ResolvedSelection } from './resolve-selection.ts';
export { planManifests, type ManifestCaveat, type ManifestNote, type ManifestOmission } from './plan-manifests.ts';
export { DECODED_FACTOR, memoryOfLive, memoryOfName, memoryOfSaved, reservingStore } from './key-memory.ts';
export { memoryRemedy } from './memory-limits.ts';
export { PLAN_MEMORY, withinMemory, type PlanShare } from './plan-memory.ts';
export { planUndelete } from './plan-undelete.ts';
export { oldUidOf, oldVolumeOf, portableObjects, type PortableObject } from './portable-objects.ts';
export { isProtectedKey } from './protected-keys.ts';
export { endingOf, hasEnding, isFinished } from './object-endings.ts';
export {
  isCondemnedSince,
  isScratchClaim,
  judgeVolume,
  replacementOf,
  withAwaitedClaims,
  withVolumeStates,
} from './plan-volumes.ts';
export { editValue, openValue, decodeKey, rootOf, type DecodedKey, type Ending } from './decode-key.ts';
export { belowPrefix, intoNamespace, type Relocated } from './relocate-keys.ts';
export { reserveNodePorts } from './reserve-node-ports.ts';
export { resolveOwners } from './resolve-owners.ts';
export { livePages, visitLive, type PagedStore, type ReadableStore, type TargetStore } from './target-store.ts';
export {
  ACCEPTABLE,
  CLAIM_DATA,
  isAcceptedRisk,
  isDataLost,
  LEFT_OUT,
  PENDING_ACTIONS,
  VOLUME_STATES,
  type AcceptedRisk,
  type ClaimData,
  type ClaimVolume,
  type KeptVolume,
  type LeftOutKey,
  type LeftOutReason,
  type LiveKey,
  type PendingDeletion,
  type ReplacedClaim,
  type UndeleteOptions,
  type UndeletePlan,
  type UndeleteStep,
} from './undelete-types.ts';
export { needsItsIdentity, snapshotContentKeyOf } from './volume-snapshots.ts';
export { byNeed, isMadeWithNamespace, WORKLOADS } from './write-order.ts';
export { writeSteps, type WriteReport } from './write-steps.ts';
