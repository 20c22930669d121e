import type { StoredObject } from '../../formats/kubernetes/stored-object.ts';

/** Facts about the running cluster that decide whether objects can return. */
export interface ClusterEvidence {
  /** uid of existing owners. */
  ownerUids: ReadonlySet<string>;
  /** Prefix of a kind's keys -> how its existing objects are stored. No entry: none exists. */
  formsByKind: ReadonlyMap<string, LiveForms>;
  /** Versions such as `apps/v1` that the API server serves, and can therefore decode. */
  servedVersions: ReadonlySet<string>;
  /** At least one existing object is encrypted at rest. */
  encryptsAtRest: boolean;
  /** Service IP or node port -> name of the existing service that uses it. */
  takenAddresses: ReadonlyMap<string, string>;
}

export const NO_EVIDENCE: ClusterEvidence = {
  ownerUids: new Set(),
  formsByKind: new Map(),
  servedVersions: new Set(),
  encryptsAtRest: false,
  takenAddresses: new Map(),
};

export interface LiveForms {
  encryptions: ReadonlySet<string>;
  apiVersions: ReadonlySet<string>;
}

/** The facts about a stored value that decide whether an API server can read it. */
export interface StoredForm {
  /** `aescbc:v1:key1`, or `plain`. */
  encryption: string;
  /** `apps/v1`; undefined when encrypted. */
  apiVersion: string | undefined;
}

export const PLAIN = 'plain';

export function formOf(stored: StoredObject): StoredForm {
  if (stored.form !== 'encrypted') return { encryption: PLAIN, apiVersion: stored.apiVersion };
  const { provider, version, keyName } = stored.encryption;
  return { encryption: `${provider}:${version}:${keyName}`, apiVersion: undefined };
}
