/** The task kinds that a scheduler requests. Restores are requested only by users. */
export const DISPATCHED_KINDS = ['full', 'delta', 'gc', 'defrag', 'verify', 'merge', 'witness', 'copy'] as const;
export type DispatchedKind = (typeof DISPATCHED_KINDS)[number];
