import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { eventually } from '@etcd-ops/test-kit';
import type { KubernetesObject, TestKubernetes } from '../start-kubernetes.ts';

export const PATIENCE = { timeoutMs: 180_000, intervalMs: 300 };
/** Controllers react to a watch event within milliseconds on a quiet machine. */
const QUIET_MS = 1_000;
/** Kinds that only controllers and running processes write, and ComponentStatus, which is not stored. */
const UNTRACKED = new Set(['Event', 'Lease', 'EndpointSlice', 'IPAddress', 'ComponentStatus']);

/** An object as the API server lists it. */
export interface Listed {
  path: string;
  plural: string;
  object: KubernetesObject;
}

/** The objects of a cluster by their API path. */
export type ClusterState = ReadonlyMap<string, Listed>;

interface Resource {
  name: string;
  kind: string;
  verbs: string[];
}

/** Lists every kind that the API server offers. @throws Error when one cannot be listed. */
export async function listCluster({ call }: TestKubernetes): Promise<ClusterState> {
  const groups = (await call('GET', '/apis'))['groups'] as { preferredVersion: { groupVersion: string } }[];
  const state = new Map<string, Listed>();
  const listGroup = async (apiVersion: string): Promise<void> => {
    const base = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    for (const { name: plural, kind, verbs } of (await call('GET', base))['resources'] as Resource[]) {
      // A ComponentStatus would make the API server probe default ports.
      if (!verbs.includes('list') || kind === 'ComponentStatus') continue;
      for (const item of (await call('GET', `${base}/${plural}`))['items'] as KubernetesObject[]) {
        const { namespace, name } = item.metadata;
        const path = `${base}${namespace === undefined ? '' : `/namespaces/${namespace}`}/${plural}/${name}`;
        state.set(path, { path, plural, object: { ...item, apiVersion, kind } });
      }
    }
  };
  await Promise.all(['v1', ...groups.map((group) => group.preferredVersion.groupVersion)].map(listGroup));
  return state;
}

/** False for the objects that controllers replace at will. */
export function isTracked({ object: { kind, metadata } }: Listed): boolean {
  if (UNTRACKED.has(kind)) return false;
  if (kind === 'Pod') return metadata['ownerReferences'] === undefined;
  const labels = (metadata['labels'] ?? {}) as Record<string, string>;
  return !('endpoints.kubernetes.io/managed-by' in labels || 'kube-aggregator.kubernetes.io/automanaged' in labels);
}

/** Returns an object without what changes while it runs. */
export function lasting({ status: _status, ...object }: KubernetesObject): Record<string, unknown> {
  const { resourceVersion: _revision, managedFields: _fields, generation: _generation, ...metadata } = object.metadata;
  return { ...object, metadata };
}

export function phaseOf({ status }: KubernetesObject): string | undefined {
  return (status as { phase?: string } | undefined)?.phase;
}

function tracked(state: ClusterState): Map<string, unknown> {
  return new Map([...state.values()].filter(isTracked).map(({ path, object }) => [path, lasting(object)]));
}

/** True while a controller has work with an object that it has not done yet. */
function isPending({ object }: Listed, state: ClusterState): boolean {
  const status = (object['status'] ?? {}) as Record<string, unknown>;
  if (object.metadata.deletionTimestamp !== undefined) return true;
  if (object.kind === 'PersistentVolumeClaim' && status['phase'] === 'Pending') {
    // Nothing provisions a volume here.
    const classOf = ({ spec }: KubernetesObject) => (spec as { storageClassName?: string }).storageClassName;
    const volumes = [...state.values()].map((one) => one.object).filter(({ kind }) => kind === 'PersistentVolume');
    return volumes.some((volume) => classOf(volume) === classOf(object) && phaseOf(volume) === 'Available');
  }
  const isWorkload = ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet'].includes(object.kind);
  return isWorkload && status['observedGeneration'] !== object.metadata['generation'];
}

/**
 * Waits until no controller has work left, and two listings are equal.
 * @param act simulates the controllers that this cluster does not run.
 */
export async function settledState(
  kubernetes: TestKubernetes,
  act: (state: ClusterState) => Promise<void>,
): Promise<ClusterState> {
  let previous: ClusterState | undefined;
  return await eventually(async () => {
    if (previous !== undefined) await delay(QUIET_MS);
    const [earlier, state] = [previous, await listCluster(kubernetes)];
    previous = state;
    await act(state);
    const pending = [...state.values()].find((one) => isPending(one, state));
    if (pending !== undefined) throw new Error(`${pending.path} has not settled`);
    return earlier !== undefined && isDeepStrictEqual(tracked(earlier), tracked(state)) && state;
  }, PATIENCE);
}
