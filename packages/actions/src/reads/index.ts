export { readDiff } from './read-diff.ts';
export { readHistory } from './read-history.ts';
export { readKeys } from './read-keys.ts';
export { readMoment, timeOfMoment, type ReadableMoment } from './read-moment.ts';
export { readUsage } from './read-usage.ts';
export type {
  BackupRepository,
  LocalReadContext,
  MomentPoint,
  ReadBackups,
  ReadContext,
  ReadPoint,
} from './read-context.ts';
export type { BackupWord } from './read-requests.ts';
export type { DiffResult, HistoryResult, KeysResult, UsageResult, ValuesOfChange } from './read-results.ts';
export { describeMoment, type Restorers } from './restorers.ts';
export { historyOfBackups } from './select-for-read.ts';
export { diffLines, linesOfText, linesOfTexts } from './diff-lines.ts';
