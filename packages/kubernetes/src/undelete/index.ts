export type { TargetStore } from './target-store.ts';
export { loadUndelete } from './load-undelete.ts';
export type { PastSelection } from './collect-past.ts';
export type { PastWords, SelectedPast } from './past-selection.ts';
export type { ManifestCaveat, ManifestNote, ManifestOmission } from './plan-manifests.ts';
export type { ReadPastKey } from './read-past.ts';
export {
  ACCEPTABLE,
  CLAIM_DATA,
  isAcceptedRisk,
  isDataLost,
  LEFT_OUT,
  type AcceptedRisk,
  type ClaimData,
  type ClaimVolume,
  type LeftOutKey,
  type LeftOutReason,
  type LiveKey,
  type UndeleteOptions,
  type UndeletePlan,
  type UndeleteStep,
} from './undelete-types.ts';
export type { WriteReport } from './write-steps.ts';
export { loadPortable } from './load-portable.ts';
export type { PortableObject } from './portable-objects.ts';
export type { Relocated } from './relocate-past.ts';
