/** The steps of undelete. Loaded on demand, together with the tables for decoding objects. */
export async function loadUndelete() {
  const [
    { collectPast },
    { gatherEvidence },
    { openBeforeDeletion },
    { selectPast },
    { digestOfPlan },
    { planManifests },
    { SERVICE_PLANS },
    { planUndelete },
    { reserveNodePorts },
    { writeSteps },
  ] = await Promise.all([
    import('./collect-past.ts'),
    import('./gather-evidence.ts'),
    import('./open-before-deletion.ts'),
    import('./past-selection.ts'),
    import('./plan-digest.ts'),
    import('./plan-manifests.ts'),
    import('./plan-memory.ts'),
    import('./plan-undelete.ts'),
    import('./reserve-node-ports.ts'),
    import('./write-steps.ts'),
  ]);
  const reading = { SERVICE_PLANS, collectPast, gatherEvidence, openBeforeDeletion, selectPast };
  return { ...reading, digestOfPlan, planManifests, planUndelete, reserveNodePorts, writeSteps };
}
