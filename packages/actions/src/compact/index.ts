export { planCompaction, type HistoryOptions } from './compact-plan.ts';
export { storeCompacted } from './store-compacted.ts';
