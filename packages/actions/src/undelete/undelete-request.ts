import type { UndeleteRequest as UndeleteMessage, UndeleteRequestOptions } from '@etcd-ops/bus';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { SelectionWords, UndeleteOptions } from '@etcd-ops/undo/undelete';
import type { MomentPoint } from '../reads/read-context.ts';

/**
 * An undelete request: which keys to restore, from which point in time, and how. Its schema is `undeleteRequestSchema` in the bus package,
 * without the envelope fields.
 */
export type UndeleteRequest = Omit<UndeleteMessage, 'cluster' | 'write' | 'user'>;

export const LEASE_UNKNOWN_TTL_SECONDS = 60;

/** Returns whether the request specifies the point in time to restore from. */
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

/** The options that this action handles itself. All other options are passed to the planner. */
type OwnOption = 'toPrefix' | 'toNamespace' | 'kubeTarget' | 'leaseUnknownTtlSeconds' | 'allowOtherCluster';

export function plannerOptions(request: UndeleteRequest, registryPrefixes: readonly string[]): UndeleteOptions {
  // The type requires every option, so that a new option cannot be accepted and then silently dropped.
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

/**
 * Copies the request fields in `names` that are set in `source`. False booleans are omitted, because the restorer of the previous
 * release rejects a field that it does not know, even if the value is false.
 */
export function requestFields(source: object, names = Object.keys(source)): UndeleteRequest {
  const fields = names.map((name) => [name, (source as Record<string, unknown>)[name]] as const);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined && value !== false));
}

/**
 * Returns whether to restore objects that controllers generate. Explicitly selected kinds and keys are always restored, but the kind `all`
 * does not count as explicit.
 */
export function wantsGenerated({ generated = false, kind, keys }: UndeleteRequest): boolean {
  return generated || kind?.some((word) => word !== 'all') === true || keys !== undefined;
}
