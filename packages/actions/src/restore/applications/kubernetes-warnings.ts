import { comparePositions, isEtcdOpsError, keyText, planRestore, Warning } from '@etcd-ops/core';
import { type KubernetesState, stateInDatabase, stateInPlan } from '@etcd-ops/undo/deletions';
import type { PlannedRestore } from '../plan-restore.ts';
import { isNewestState } from '../newest-state.ts';

const KEYS_NAMED_MAX = 10;

interface Reading {
  /** The path of the restored database. If it is absent, the state is read from the backups. */
  database?: string;
  /** If true, the warnings about restoring an earlier point in time are computed even if this requires reading very large backups. */
  isThorough?: boolean;
  scratchDir?: string | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Warns about problems that Kubernetes would have with a restored state: terminating namespaces, and objects that are encrypted with a
 * retired key. All restore plans and results get these warnings from this function.
 */
export async function kubernetesWarnings(planned: PlannedRestore, reading: Reading): Promise<Warning[]> {
  const { plan, captured, keyEvidence } = planned;
  const { signal } = reading;
  // A form is the encryption provider and key name of a value. Without other evidence, forms are checked only for a past state.
  const isPast = keyEvidence?.kind !== 'none' && (captured === undefined || !isNewestState(plan, captured));
  const withForms = keyEvidence === undefined ? isPast : keyEvidence.kind !== 'none';
  const state = await readState(planned, { ...reading, withForms, isPast }).catch(orElse('unreadable' as const));
  if (state === 'unreadable') return isPast ? [new Warning('kubernetesSearchFailed', {})] : [];
  if (state === undefined) return [];
  const names = [...state.terminating.values()].toSorted();
  const warnings: Warning[] = names.length === 0 ? [] : [new Warning('namespacesTerminating', { names })];
  if (withForms) warnings.push(...(await keyWarnings(planned, state, isPast, signal)));
  // `isWhole` is false if the data was too large to read completely.
  if (isPast && state.hasObjects && !state.isWhole) {
    warnings.push(new Warning('encryptionKeysUnread', { timeline: plan.timeline, revision: plan.revision }));
  }
  return warnings;
}

/** Reads the Kubernetes facts of the restored state: from the database, or else from the backups up to a size limit. */
async function readState(
  { plan, objects, captured }: PlannedRestore,
  { database, isThorough, isPast, ...options }: Reading & { withForms: boolean; isPast: boolean },
): Promise<KubernetesState | undefined> {
  if (database !== undefined) return await stateInDatabase(database, options);
  if (objects === undefined) return undefined;
  const { store, identities } = objects;
  const state = await stateInPlan(store, plan, { ...options, identities });
  if (state.isWhole || !isPast) return state;
  if (plan.deltas.length === 0) {
    // Read one delta to find out whether this is a Kubernetes cluster, before spending time on the full snapshot. Kubernetes constantly
    // renews its leases, so every delta of a Kubernetes cluster has Kubernetes keys.
    const deltas = captured?.timelines.find(({ timeline }) => timeline === plan.timeline)?.deltas.slice(-1) ?? [];
    const last = { full: plan.full, deltas, revision: deltas[0]?.last ?? plan.revision };
    state.hasObjects = (await stateInPlan(store, last, { ...options, identities })).hasObjects;
  }
  // Read without the size limit only if the caller has asked for that, and this is a Kubernetes cluster.
  if (isThorough !== true || !state.hasObjects) return state;
  return await stateInPlan(store, plan, { ...options, identities, bytesMax: Infinity }).catch(orElse(state));
}

/**
 * Warns if the restored objects need encryption keys that may no longer be configured. Keys are compared by provider and name, which each
 * encrypted value has in its header. If a key was replaced by a new key with the same name, that is not detected.
 */
async function keyWarnings(
  planned: PlannedRestore,
  state: KubernetesState,
  isPast: boolean,
  signal: AbortSignal | undefined,
): Promise<Warning[]> {
  const { keyEvidence, plan } = planned;
  const needed = new Set(state.forms.values());
  const factsOf = (forms: string[]) => ({
    keys: forms.toSorted().slice(0, KEYS_NAMED_MAX).map(describeForm),
    unpack: hostFilesFlags(planned),
  });
  if (keyEvidence?.kind === 'configuration') {
    const missing = [...needed].filter((form) => !keyEvidence.reads(form));
    return missing.length === 0 ? [] : [new Warning('encryptionKeysMissing', { ...factsOf(missing), isCertain: true })];
  }
  // Without the configuration, a key counts as retired if later data no longer uses it.
  // Unencrypted values are ignored, because a configuration usually keeps the provider `identity`, which reads them.
  needed.delete('plain');
  if (needed.size === 0) return [];
  const readReplaced = async () =>
    keyEvidence?.kind === 'database' ? await stateInDatabase(keyEvidence.path, { withForms: true, signal }) : undefined;
  const replaced = await readReplaced().catch(orElse(undefined));
  // The replaced data shows today's keys only if it is later than the restored state. It may itself come from an earlier restore.
  const isLater = (replaced?.lastWrite?.revision ?? 0) > plan.revision;
  if (!isLater && !isPast) return [];
  const later = isLater ? replaced : ((await readNewest(planned, state, signal).catch(orElse(undefined))) ?? replaced);
  const formsInUse = new Set([...(later?.forms.values() ?? []), later?.lastWrite?.form]);
  const unused = [...needed].filter((form) => !formsInUse.has(form));
  if (unused.length === 0) return [];
  // A key can be reported as missing only if the later state was read completely.
  return later?.isWhole === true && later.lastWrite !== undefined
    ? [new Warning('encryptionKeysMissing', { ...factsOf(unused), isCertain: false })]
    : [new Warning('encryptionKeysUnchecked', factsOf(unused))];
}

/**
 * Reads the newest state in the backups. If there is no full snapshot after the restored state, the later deltas are applied to `state`,
 * which modifies that argument.
 */
async function readNewest(
  { plan: { timeline, revision }, objects, captured }: PlannedRestore,
  state: KubernetesState,
  signal: AbortSignal | undefined,
): Promise<KubernetesState | undefined> {
  if (objects === undefined || captured === undefined) return undefined;
  const newest = planRestore(captured, { kind: 'latest' }, { allowOlder: true });
  const earlier = newest.timeline === timeline && newest.full.revision <= revision ? { state, revision } : undefined;
  return await stateInPlan(objects.store, newest, { withForms: true, earlier, identities: objects.identities, signal });
}

/** Turns `aescbc:v1:key1` into `key1 (aescbc)`. Control characters are escaped, because any etcd client can write these names. */
function describeForm(form: string): string {
  const [provider, , ...name] = keyText(Buffer.from(form)).split(':');
  return name.length === 0 ? 'identity' : `${name.join(':')} (${provider})`;
}

/** Returns the flags that select the host files that were backed up at the restored point in time. */
function hostFilesFlags({ plan, captured }: PlannedRestore): string[] | undefined {
  const full = captured?.timelines
    .flatMap(({ fulls }) => fulls)
    // Keep the full snapshots up to the restored point in time.
    .filter((one) => comparePositions(one, plan) <= 0)
    .findLast(({ hostFiles = [] }) => hostFiles.length > 0);
  if (full === undefined) return undefined;
  const moment = [
    '--timeline',
    full.timeline,
    ...(full.timeline === plan.timeline ? ['--revision', plan.revision] : []),
  ];
  return ['--files-host', full.hostFiles!.at(-1)!.host, ...moment.map(String)];
}

/**
 * Returns an error handler that returns a fallback value. A failure to compute a warning must not fail the restore. Ignoring the error is
 * safe, because the restore itself reports unreadable backup files.
 */
function orElse<Fallback>(fallback: Fallback): (error: unknown) => Fallback {
  return (error) => {
    if (isEtcdOpsError(error, 'CANCELLED')) throw error;
    return fallback;
  };
}
