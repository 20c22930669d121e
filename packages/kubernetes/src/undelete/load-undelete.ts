/** The steps of undelete. Loaded on demand, together with the tables for decoding objects. */
export async function loadUndelete() {
  const [
    { keyNameOf },
    { collectPast },
    { definitionKeyOf },
    { gatherEvidence },
    { findRegistries, settleRegistries },
    { selectPast },
    { readPastKey },
    { planManifests },
    { SERVICE_PLANS },
    { planUndelete },
    { belowPrefix, intoNamespace },
    { reserveNodePorts },
    { writeSteps },
  ] = await Promise.all([
    import('./cluster-evidence.ts'),
    import('./collect-past.ts'),
    import('./definitions.ts'),
    import('./gather-evidence.ts'),
    import('./find-registries.ts'),
    import('./past-selection.ts'),
    import('./read-past.ts'),
    import('./plan-manifests.ts'),
    import('./plan-memory.ts'),
    import('./plan-undelete.ts'),
    import('./relocate-past.ts'),
    import('./reserve-node-ports.ts'),
    import('./write-steps.ts'),
  ]);
  const reading = { SERVICE_PLANS, collectPast, gatherEvidence, findRegistries, settleRegistries, selectPast };
  return {
    ...reading,
    belowPrefix,
    definitionKeyOf,
    intoNamespace,
    keyNameOf,
    readPastKey,
    planManifests,
    planUndelete,
    reserveNodePorts,
    writeSteps,
  };
}
