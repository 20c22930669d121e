import type { LocalizedText } from '@etcd-ops/core';

/** JSON as an API server shows it. Whole numbers beyond 2^53 are bigint. */
export type JsonValue = string | number | bigint | boolean | null | JsonValue[] | JsonObject;
export interface JsonObject {
  [name: string]: JsonValue;
}

/** The decoded value of an etcd key under the API server's prefix. */
export type StoredObject =
  | {
      form: 'protobuf' | 'json' | 'cbor';
      apiVersion: string;
      kind: string;
      /** Includes apiVersion and kind, but no `resourceVersion`, because that is the key's mod revision and is never stored. */
      object: JsonObject;
      /** The paths of fields that this version of etcd-ops does not know. In `object`, these fields are named `?<number>`. */
      unknownFields: readonly string[];
    }
  | { form: 'encrypted'; encryption: EncryptionAtRest }
  /** The value has an unknown format, is damaged, or exceeds a limit. */
  | {
      form: 'unreadable';
      problem: string;
      apiVersion?: string | undefined;
      kind?: string | undefined;
      /** Set if the value cannot be decompressed, so that nothing is known about the object. */
      frameProblem?: LocalizedText;
    };

/** The header that an API server writes before a ciphertext. Decrypting the value requires that server's EncryptionConfiguration. */
export interface EncryptionAtRest {
  /** `aescbc`, `aesgcm`, `secretbox`, `kms`. */
  provider: string;
  version: string;
  /**
   * The name of the encryption key or KMS plugin in the EncryptionConfiguration. With aesgcm and secretbox, the stored value does not show
   * where a name with colons ends. The name is then cut at its first colon, unless it ends with a timestamp.
   */
  keyName: string;
  /** For KMS v2, this is the plugin's id of the key, which changes with each rotation. */
  keyId?: string;
}
