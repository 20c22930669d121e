export { compareMirror } from './compare-mirror.ts';
export { listMirrors, type MirrorContext, type MirrorSource } from './mirror-context.ts';
export type { MirrorRequest, NamedRevision } from './mirror-request.ts';
export {
  mirrorComparisonSchema,
  mirroredSchema,
  mirrorStatusSchema,
  type ClientChanges,
  type MirrorComparison,
  type MirrorStatus,
} from './mirror-result.ts';
export { mirrorPosition, readMirrorStatus } from './mirror-status.ts';
export { applyMirrorRequest, mirrorIsPromoted, planMirrorRequest } from './apply-request.ts';
