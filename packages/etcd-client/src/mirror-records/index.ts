export {
  SKIPS_MAX,
  type Checkpoint,
  type StoredRequests,
  type Skip,
  decodeCheckpoint,
  isRepairRequested,
  nameOfCheckpoint,
  checkpointKey,
  encodeRecord,
  requestsKey,
} from './checkpoint.ts';
export { compareSides, type CompareOptions, type Difference, comparePages } from './compare-sides.ts';
export { readCompared, type Compared, NAMED_MAX, writeCompared } from './compared-record.ts';
export { KeyMapping, refusePattern, startsWith, MIRRORS_PREFIX, watchedRange, isReserved } from './key-mapping.ts';
export { readLeaseRecords, recordKey, recordOf, type LeaseRecord } from './lease-records.ts';
export { FOREGROUND_SHARE, BACKGROUND_SHARE, paced, type Pace } from './paced-pages.ts';
export { hasReachedEnd, endNotStored, endsOnLaterTimeline, mustUndoPart, promotionState } from './promotion.ts';
export { readSignsOfLife, signOfLifePrefix, type SignOfLife } from './sign-of-life.ts';
export { skipsOn, atTarget, mayHaveKept, mayHaveSkipped, lacksHead, liesAhead } from './skips.ts';
export type { KeyPast, SourceState, ReadableState } from './source-state.ts';
export { MirrorTarget, type NewCheckpoint, tooLarge } from './target.ts';
