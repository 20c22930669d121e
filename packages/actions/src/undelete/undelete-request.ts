import type { UndeleteRequest as UndeleteMessage } from '@etcd-ops/bus';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import type { PastWords, UndeleteOptions } from '@etcd-ops/kubernetes/undelete';

/** What to undelete, from when, and how. Its schema is `undeleteRequestSchema` of the bus, without the fields of the envelope. */
export type UndeleteRequest = Omit<UndeleteMessage, 'cluster' | 'write' | 'user'>;

/** The fields that name a moment. Without any of the first six, the moment is the one before the deletion. */
export type MomentPoint = Pick<
  UndeleteRequest,
  | 'revision'
  | 'time'
  | 'snapshot'
  | 'beforeDelete'
  | 'beforeDeletePrefix'
  | 'beforeDeleteNamespace'
  | 'timeline'
  | 'allowOlder'
>;

export const LEASE_UNKNOWN_TTL_SECONDS = 60;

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

export function wordsOf({ keys, prefix, namespace, kind, objectName, registryPrefix }: UndeleteRequest): PastWords {
  const registryPrefixes = registryPrefix ?? [REGISTRY_PREFIX];
  return { keys, prefix, namespaces: namespace, kinds: kind, names: objectName, registryPrefixes };
}

export function optionsOf(request: UndeleteRequest, registryPrefixes: readonly string[]): UndeleteOptions {
  const { overwrite = false, orphans = false, leasedKeys: leases = 'renew', accept = [] } = request;
  return { overwrite, orphans, leases, accept, registryPrefixes, generated: wantsGenerated(request) };
}

/** Kinds and keys that are named are undeleted even if a controller generates them; `all` names none. */
export function wantsGenerated({ generated = false, kind, keys }: UndeleteRequest): boolean {
  return generated || kind?.some((word) => word !== 'all') === true || keys !== undefined;
}
