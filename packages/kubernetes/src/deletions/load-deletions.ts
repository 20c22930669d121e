/** The search for deletions. Loaded on demand, together with the tables for decoding objects. */
export async function loadDeletions() {
  const [
    { hasDeletionTimestamp, ownersOf, readLifecycle },
    { BackupHistory },
    { beforeHiddenUninstalls },
    { scopeOf },
    { findDeletions },
    { noDeletion },
    { containerKeys, goesByItself },
  ] = await Promise.all([
    import('../objects/object-lifecycle.ts'),
    import('./backup-history.ts'),
    import('./hidden-uninstalls.ts'),
    import('./deletion-scope.ts'),
    import('./find-deletions.ts'),
    import('./no-deletion.ts'),
    import('./read-removals.ts'),
  ]);
  return {
    BackupHistory,
    beforeHiddenUninstalls,
    containerKeys,
    findDeletions,
    goesByItself,
    hasDeletionTimestamp,
    noDeletion,
    ownersOf,
    readLifecycle,
    scopeOf,
  };
}
