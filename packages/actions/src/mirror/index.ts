export { compareMirror } from './compare-mirror.ts';
export { listMirrors, type MirrorContext, type MirrorSource } from './mirror-context.ts';
export type { MirrorOrder, NamedRevision } from './mirror-request.ts';
export {
  mirrorComparisonSchema,
  mirroredSchema,
  mirrorStatusSchema,
  type ClientChanges,
  type MirrorComparison,
  type MirrorStatus,
} from './mirror-result.ts';
export { mirrorPosition, readMirrorStatus } from './mirror-status.ts';
export { applyMirrorOrder, mirrorIsPromoted, planMirrorOrder } from './order-mirror.ts';
