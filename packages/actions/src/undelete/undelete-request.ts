import type { UndeleteRequest as UndeleteMessage, UndeleteRequestOptions } from '@etcd-ops/bus';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { SelectionWords, UndeleteOptions } from '@etcd-ops/undo/undelete';
import type { MomentPoint } from '../reads/read-context.ts';

/** What to undelete, from when, and how. Its schema is `undeleteRequestSchema` of the bus, without the fields of the envelope. */
export type UndeleteRequest = Omit<UndeleteMessage, 'cluster' | 'write' | 'user'>;

export const LEASE_UNKNOWN_TTL_SECONDS = 60;

/** Returns whether the request says which point in history to restore from. */
export function namesMoment({
  revision,
  time,
  snapshot,
  beforeDelete,
  beforeDeletePrefix,
  beforeDeleteNamespace,
}: MomentPoint): boolean {
  return (revision ?? time ?? snapshot ?? beforeDelete ?? beforeDeletePrefix ?? beforeDeleteNamespace) !== undefined;
}

/** Returns the fields of the request that select keys. */
export function wordsOf({
  keys,
  prefix,
  namespace,
  kind,
  objectName,
  registryPrefix,
}: UndeleteRequest): SelectionWords {
  const registryPrefixes = registryPrefix ?? [REGISTRY_PREFIX];
  return { keys, prefix, namespaces: namespace, kinds: kind, names: objectName, registryPrefixes };
}

/** The action itself uses these options. It passes every other one on to the planner. */
type OwnOption = 'toPrefix' | 'toNamespace' | 'kubeTarget' | 'leaseUnknownTtlSeconds' | 'allowOtherCluster';

export function plannerOptions(request: UndeleteRequest, registryPrefixes: readonly string[]): UndeleteOptions {
  // The type demands every option, so that a new one cannot be accepted and then dropped.
  const options: Required<Pick<UndeleteOptions, Exclude<keyof UndeleteRequestOptions, OwnOption>>> = {
    overwrite: request.overwrite ?? false,
    generated: wantsGenerated(request),
    orphans: request.orphans ?? false,
    cancelDeletion: request.cancelDeletion ?? false,
    accept: request.accept ?? [],
    leasedKeys: request.leasedKeys,
  };
  return { ...options, namesEach: namesEach(request), registryPrefixes };
}

/** Returns whether the request names individual keys or objects, such as `deploy/web`, rather than a whole prefix, kind or namespace. */
export function namesEach({ keys, objectName, kind }: UndeleteRequest): boolean {
  return (keys ?? objectName) !== undefined || kind?.every((word) => word.includes('/')) === true;
}

/** Returns the named fields that are set. Switches that are off are left out, because older restorers refuse fields that they do not know. */
export function requestFields(source: object, names = Object.keys(source)): UndeleteRequest {
  const fields = names.map((name) => [name, (source as Record<string, unknown>)[name]] as const);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined && value !== false));
}

/** Kinds and keys that are named are undeleted even if a controller generates them; `all` names none. */
export function wantsGenerated({ generated = false, kind, keys }: UndeleteRequest): boolean {
  return generated || kind?.some((word) => word !== 'all') === true || keys !== undefined;
}
