import { isBeingDeleted } from '../../formats/kubernetes/object-facts.ts';
import { locateIn } from '../../formats/kubernetes/object-key.ts';
import { readStoredObject } from '../../formats/kubernetes/read-stored-object.ts';
import { removeOwnerReferences } from '../../formats/kubernetes/remove-owners.ts';
import type { ClusterEvidence } from './cluster-evidence.ts';
import { judgeObject } from './judge-object.ts';
import type { PastObject, ReadPastKey } from './read-past.ts';
import { resolveOwners } from './resolve-owners.ts';
import {
  nameOfKey,
  type LeftOutKey,
  type LiveKey,
  type UndeleteOptions,
  type UndeletePlan,
  type UndeleteStep,
} from './undelete-types.ts';

export interface PlanInput {
  /** The selected keys at the chosen moment, and the objects of their namespaces. */
  past: readonly ReadPastKey[];
  /** By {@link nameOfKey}: the current state of the same keys; absent keys have no entry. */
  live: ReadonlyMap<string, LiveKey>;
  evidence: ClusterEvidence;
  options: UndeleteOptions;
}

/** Compares the chosen moment with the running cluster and orders the necessary writes. Pure: reads and writes nothing. */
export function planUndelete({ past, live, evidence, options }: PlanInput): UndeletePlan {
  const plan: UndeletePlan = { steps: [], present: [], leftOut: [], terminatingNamespaces: [] };
  const namespaces = new NamespaceStates(past, live, options.registryPrefixes);
  const wanted: PastObject[] = [];
  for (const one of past) {
    const today = live.get(nameOfKey(one.key));
    if (today !== undefined && isThere(one, today, options)) {
      plan.present.push(one.key);
      continue;
    }
    const refusal = refuse(one, { today, namespaces, evidence, options });
    if (refusal !== undefined) plan.leftOut.push({ key: one.key, object: one.location, ...refusal });
    else if (one.location !== undefined) wanted.push(one);
    else plan.steps.push(stepOf(one, { today, stage: 0 }));
  }
  const owned = resolveOwners(wanted, { evidence, orphans: options.orphans });
  plan.leftOut.push(...owned.leftOut);
  for (const { object, value, isOrphaned, stage } of owned.returning) {
    const today = live.get(nameOfKey(object.key));
    plan.steps.push({ ...stepOf({ ...object, value }, { today, stage }), isOrphaned });
  }
  plan.steps.sort(inOrder);
  plan.terminatingNamespaces = namespaces.terminating();
  return plan;
}

/** An orphan of an earlier call counts, too: it came back without its ownerReferences. */
function isThere(past: ReadPastKey, today: LiveKey, { orphans }: UndeleteOptions): boolean {
  if (past.value.equals(today.value)) return true;
  return orphans && past.location !== undefined && removeOwnerReferences(past.value)?.equals(today.value) === true;
}

interface Circumstances {
  today: LiveKey | undefined;
  namespaces: NamespaceStates;
  evidence: ClusterEvidence;
  options: UndeleteOptions;
}

type Refusal = Pick<LeftOutKey, 'reason' | 'detail'>;

function refuse(past: ReadPastKey, { today, namespaces, evidence, options }: Circumstances): Refusal | undefined {
  if (today !== undefined && !options.overwrite) return { reason: isGoing(today) ? 'terminating' : 'changed' };
  if (past.lease !== 0n && options.leases === 'leave-out') return { reason: 'lease' };
  if (past.location === undefined) return undefined;
  const { namespace } = past.location;
  const state = namespace === undefined ? 'live' : namespaces.stateOf(namespace);
  if (state === 'terminating') return { reason: 'terminating', detail: `namespace ${namespace}` };
  if (state === 'absent') return { reason: 'no-namespace', detail: namespace };
  return judgeObject(past, { evidence, options });
}

function isGoing({ value }: LiveKey): boolean {
  return isBeingDeleted(readStoredObject(value));
}

function stepOf(past: ReadPastKey, { today, stage }: { today: LiveKey | undefined; stage: number }): UndeleteStep {
  return {
    action: today === undefined ? 'create' : 'revert',
    key: past.key,
    value: past.value,
    expectedModRevision: today?.modRevision ?? 0,
    lease: past.lease,
    stage,
    object: past.location,
    isOrphaned: false,
  };
}

/**
 * Order within a stage: kinds that others need come first, so that they are written in one transaction with the namespace. Otherwise, a
 * controller creates a default service account with another uid before ours returns, which invalidates its tokens.
 */
const FIRST_KINDS = ['CustomResourceDefinition', 'Namespace', 'ServiceAccount', 'ConfigMap', 'Secret'];

function inOrder(left: UndeleteStep, right: UndeleteStep): number {
  return left.stage - right.stage || rankOf(left) - rankOf(right) || Buffer.compare(left.key, right.key);
}

function rankOf({ object }: UndeleteStep): number {
  const rank = FIRST_KINDS.indexOf(object?.kind ?? '');
  return rank === -1 ? FIRST_KINDS.length : rank;
}

type NamespaceState = 'live' | 'returning' | 'terminating' | 'absent';

/** Existing namespaces, and those that return with this plan. By name, because OpenShift stores their objects under several prefixes. */
class NamespaceStates {
  readonly #states = new Map<string, NamespaceState>();

  constructor(past: readonly ReadPastKey[], live: ReadonlyMap<string, LiveKey>, registryPrefixes: readonly string[]) {
    for (const { location, stored } of past) {
      if (location?.kind !== 'Namespace' || stored === undefined) continue;
      this.#states.set(location.name, isBeingDeleted(stored) ? 'absent' : 'returning');
    }
    for (const [key, today] of live) {
      const location = locateIn(key, registryPrefixes);
      if (location?.kind !== 'Namespace') continue;
      this.#states.set(location.name, isGoing(today) ? 'terminating' : 'live');
    }
  }

  stateOf(namespace: string): NamespaceState {
    return this.#states.get(namespace) ?? 'absent';
  }

  terminating(): string[] {
    return [...this.#states].filter(([, state]) => state === 'terminating').map(([name]) => name);
  }
}
