/** Summaries and lists of deletions. Loaded on demand, together with the tables for decoding objects. */
export async function loadSummaries() {
  const modules = await Promise.all([
    import('./change-scanner.ts'),
    import('./change-summary.ts'),
    import('./key-creations.ts'),
    import('./known-registries.ts'),
    import('./list-deletions.ts'),
    import('./merge-summaries.ts'),
    import('./recent-deletions.ts'),
    import('./stored-summaries.ts'),
    import('./summary-removals.ts'),
    import('./read-removals.ts'),
    import('./revision-times.ts'),
    import('../objects/object-key.ts'),
  ]);
  const [scanner, summary, creations, registries, list, merge, recent, stored, removals, kinds, times, keys] = modules;
  return {
    ChangeScanner: scanner.ChangeScanner,
    isObjectValue: scanner.isObjectValue,
    writeOf: scanner.writeOf,
    CREATION_BYTES: summary.CREATION_BYTES,
    createdAmong: creations.createdAmong,
    hashOfKey: creations.hashOfKey,
    KnownRegistries: registries.KnownRegistries,
    commonFolder: list.commonFolder,
    isContainer: list.isContainer,
    listDeletions: list.listDeletions,
    revisionOfId: list.revisionOfId,
    mergeSummaries: merge.mergeSummaries,
    deletionsSince: recent.deletionsSince,
    findDeletionById: recent.findDeletionById,
    putSummary: stored.putSummary,
    removalsOf: removals.removalsOf,
    isRoutineObject: kinds.isRoutineObject,
    isForeign: removals.isForeign,
    containerKeys: kinds.containerKeys,
    locateObject: keys.locateObject,
    isTransient: kinds.isTransient,
    DELETION_GAP_MS: times.DELETION_GAP_MS,
  };
}

export type Summaries = Awaited<ReturnType<typeof loadSummaries>>;
