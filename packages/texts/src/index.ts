export { fullsAndDeltas, numberOf, revisionOfTimeline, revisionRange } from './counts.ts';
export { anchorOf } from './anchor-of.ts';
export { changeLine } from './change-line.ts';
export { commandPrefix, shownPrefix, suggestSudo } from './prefix-env.ts';
export { withoutSavedFlags, type SavedFlags } from './saved-flags.ts';
export { composeCall, withCommandPrefix } from './command-prefix.ts';
export { accidentInWords, deletionInWords, type NamedDeletion } from './deletions.ts';
export { ownText, terminalLanguage } from './language-env.ts';
export { languageOf, type LocalizedText, type Language } from './language.ts';
export { displayWidth, wrap, type TwoColumnRow, twoColumns } from './layout.ts';
export { COLON, COMMA, inEachLanguage, localize } from './localize.ts';
export { oneLine } from './one-line.ts';
export { dataDirWords, restoreCommandWords, restoreFlagWords } from './restore-command.ts';
export { reasonText } from './system-errors.ts';
export { formatCount, formatDuration, formatBytes, renderTable, formatNumberOf } from './table.ts';
export { adviseReadable } from './unreadable-file.ts';
export { UsageError, type UsageProblem, ValueError } from './usage-error.ts';
export { describeFreshness } from './freshness.ts';
export { isUnknownState, MOMENT_OPTIONS, statesOffered } from './states-offered.ts';
export { sentWarningsIn, warningTexts, whyStateIsUnknownZh } from './warnings-zh.ts';
export { shellCommand, shellLine, shellSequence, shellWord, visibleShellWord } from '@etcd-ops/core/remedy';
export { comparePositions } from '@etcd-ops/core/history-position';
export { formatExactTime, showTimesIn, withShownTimes } from './shown-zone.ts';
export { deletionStanding, needsComparison, type DeletionStanding } from './deletion-standing.ts';
export { formatTime, formatAgo, formatReached, formatAhead, formatLag, formatSpan, isInFuture } from './times.ts';
export { shortened, truncated, visible } from './visible.ts';
export { INVARIANT_IDS, OFF_TEXTS, TRUTHS, type InvariantId, type Invariants, type Truth } from './invariants.ts';
export {
  HEALTH_LEVELS,
  LEVEL_TEXTS,
  OUTCOME_IDS,
  OUTCOME_TEXTS,
  worstLevel,
  type HealthLevel,
  type OutcomeId,
  type Outcomes,
} from './outcomes.ts';
export { PROOF_WORDS } from './proof-words.ts';
