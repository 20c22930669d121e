/** The steps of rollback. Loaded on demand, together with the tables for decoding objects. */
export async function loadRollback() {
  const [
    { awaitedBy },
    { releaseOf, releaseRecordOf },
    { openValue },
    { contentOf, hasSameContent, ownerNamesOf },
    { planRollback },
    { rebaseStep },
    { isRestless },
    { isProtectedKey },
  ] = await Promise.all([
    import('../objects/begin-deletion.ts'),
    import('../objects/helm-release.ts'),
    import('../undelete/read-past.ts'),
    import('./object-content.ts'),
    import('./plan-rollback.ts'),
    import('./rebase-step.ts'),
    import('./untouched-keys.ts'),
    import('../undelete/protected-keys.ts'),
  ]);
  return {
    awaitedBy,
    contentOf,
    hasSameContent,
    isProtectedKey,
    isRestless,
    openValue,
    ownerNamesOf,
    planRollback,
    rebaseStep,
    releaseOf,
    releaseRecordOf,
  };
}
