/** What a restore through an API server needs of objects. Loaded on demand, together with the tables for decoding them. */
export async function loadPortable() {
  const [
    { factsOf, fieldAt, objectIn, textIn },
    { definitionKeyOf },
    { oldUidOf, oldVolumeOf, portableObjects },
    { resolveOwners },
    { byNeed },
    { NO_EVIDENCE },
  ] = await Promise.all([
    import('../objects/object-facts.ts'),
    import('./definitions.ts'),
    import('./portable-objects.ts'),
    import('./resolve-owners.ts'),
    import('./write-order.ts'),
    import('./cluster-evidence.ts'),
  ]);
  return {
    byNeed,
    definitionKeyOf,
    factsOf,
    fieldAt,
    NO_EVIDENCE,
    objectIn,
    oldUidOf,
    oldVolumeOf,
    portableObjects,
    resolveOwners,
    textIn,
  };
}
