import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { NO_EVIDENCE, type ClusterEvidence, type LiveForms } from '../cluster-evidence.ts';
import { decodeKey, type DecodedKey } from '../decode-key.ts';
import { nameOfKey, type LiveKey, type UndeleteOptions } from '../undelete-types.ts';

export const OPTIONS: UndeleteOptions = {
  overwrite: false,
  orphans: false,
  leasedKeys: 'renew',
  generated: false,
  accept: [],
  registryPrefixes: ['/registry'],
};

export function savedKey(key: string, value: string | Buffer, lease = 0n): DecodedKey {
  return decodeKey(
    { key: Buffer.from(key), value: Buffer.from(value as string), modRevision: 7, lease },
    OPTIONS.registryPrefixes,
  );
}

/** An object as an API server with `--storage-media-type application/json` stores it. */
export function savedObject(key: string, object: JsonObject): DecodedKey {
  const metadata = {
    name: key.slice(key.lastIndexOf('/') + 1),
    uid: `uid of ${key}`,
    ...(object['metadata'] as JsonObject),
  };
  return savedKey(`/registry/${key}`, JSON.stringify({ apiVersion: 'v1', ...object, metadata }));
}

export function ownedBy(kind: string, key: string, controller = true): JsonObject {
  const name = key.slice(key.lastIndexOf('/') + 1);
  return { ownerReferences: [{ apiVersion: 'v1', kind, name, uid: `uid of ${key}`, controller }] };
}

export function liveOf(
  ...keys: readonly (readonly [key: string, value: string | Buffer, modRevision?: number])[]
): Map<string, LiveKey> {
  return new Map(
    keys.map(([key, value, modRevision = 9]) => [
      nameOfKey(Buffer.from(key)),
      { value: Buffer.from(value as string), modRevision, lease: 0n },
    ]),
  );
}

/** A cluster that serves v1, has an extension server for the group a.io, and encrypts nothing. */
export function evidenceOf(evidence: Partial<ClusterEvidence> = {}): ClusterEvidence {
  return { ...NO_EVIDENCE, servedVersions: new Set(['v1']), extensionGroups: new Set(['a.io']), ...evidence };
}

/** Describes live objects that are encrypted in these forms, and that are unchanged since the backup. */
export function liveForms(...encryptions: string[]): LiveForms {
  return {
    encryptions: new Map(encryptions.map((form) => [form, 9])),
    unchanged: new Set(encryptions),
    keys: new Map(),
    apiVersions: new Set(['v1']),
  };
}
