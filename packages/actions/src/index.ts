export { fileName } from './start-files/member-file-name.ts';
export { renderEnvironment } from './start-files/render.ts';
export { type MemberStart, planStart } from './start-files/start-plan.ts';
export { writeStartFiles, type StartFiles } from './start-files/write-start-files.ts';
export { describeFailureIn, describeFailure, type FailureDescription } from './failures/describe-failure.ts';

// Live keys
export { LiveCluster } from './live/live-cluster.ts';
export { openLivePages, type LiveHandlers, type WatchedChanges } from './live/live-pages.ts';
export { LiveRefusal } from './live/live-refusal.ts';
export { LiveSource } from './live/live-source.ts';
export type { BringBackWork, ChangesEvent, Live } from './live/live.ts';
export { buildCompacted } from './compact/build-compacted.ts';
export { planCompaction, type HistoryOptions } from './compact/compact-plan.ts';
export { refuseDoubts } from './compact/refuse-doubts.ts';
export { storeFull } from './compact/store-full.ts';
export { NoPlainValue, plainValue } from './settings/plain-value.ts';
export { readYaml, type YamlFault } from './settings/read-yaml.ts';
export { readSettingsText } from './settings/settings-text.ts';
