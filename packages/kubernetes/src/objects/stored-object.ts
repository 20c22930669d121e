import type { LocalizedText } from '@etcd-ops/core';

/** JSON as an API server shows it. Whole numbers beyond 2^53 are bigint. */
export type JsonValue = string | number | bigint | boolean | null | JsonValue[] | JsonObject;
export interface JsonObject {
  [name: string]: JsonValue;
}

/** The value of one key below the registry. */
export type StoredObject =
  | {
      form: 'protobuf' | 'json' | 'cbor';
      apiVersion: string;
      kind: string;
      /** With apiVersion and kind. Without `resourceVersion`: that is the key's mod revision and is never stored. */
      object: JsonObject;
      /** Paths of fields that this version does not know; in `object` they are named `?<number>`. */
      unknownFields: readonly string[];
    }
  | { form: 'encrypted'; encryption: EncryptionAtRest }
  /** Neither; or damaged, or beyond a limit. */
  | {
      form: 'unreadable';
      problem: string;
      apiVersion?: string | undefined;
      kind?: string | undefined;
      /** It is set if the problem lies in the compression, so that nothing is known of the object. */
      frameProblem?: LocalizedText;
    };

/** What an API server writes before a ciphertext. Only its own configuration opens it. */
export interface EncryptionAtRest {
  /** `aescbc`, `aesgcm`, `secretbox`, `kms`. */
  provider: string;
  version: string;
  /**
   * Name of the key or of the KMS plugin in the EncryptionConfiguration. A value of aesgcm or secretbox does not show where a name with
   * colons ends, so such a name is cut at the first one, unless it ends with a time.
   */
  keyName: string;
  /** For KMS v2, this is the plugin's id of the key, which changes with each rotation. */
  keyId?: string;
}
