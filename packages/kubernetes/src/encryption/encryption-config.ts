import { isCbor } from '../objects/cbor.ts';
import { isCompressed } from '../objects/compression.ts';
import { decryptValue, encryptValue, type EncryptionKey } from './ciphers.ts';
import type { ObjectLocation } from '../objects/object-key.ts';
import { resourceNamed } from '../objects/resources.ts';

/**
 * How a value is encrypted: with a local key, not at all (`plain`, the `identity` provider), or by a `kms` plugin, which only the API
 * server can call.
 */
export type Transformer = EncryptionKey | 'plain' | 'kms';

/** An entry of `resources` in an EncryptionConfiguration, with one transformer for each key. The first transformer is used for writing. */
export interface EncryptionRule {
  resources: readonly string[];
  transformers: readonly Transformer[];
}

export interface Decrypted {
  /** The decrypted value, which may still be compressed. */
  plain: Buffer;
  key: EncryptionKey;
}

/** The first bytes of the protobuf and JSON values that an API server writes. */
const PLAIN_STARTS = ['k8s\0', '{"'].map((start) => Buffer.from(start));

/**
 * Decrypts and encrypts etcd values as kube-apiserver does, from its EncryptionConfiguration files. The first file is the current one;
 * later files only add retired keys for decryption. In all methods, `path` is the object's key in etcd.
 */
export class EncryptionConfig {
  /** Holds one object for each distinct encryption key, so that keys can be compared with `===`. */
  readonly #keys = new Map<string, EncryptionKey>();
  /** The transformer for new writes, by `resource.group`, such as `secrets.` or `*.apps`. */
  readonly #writers = new Map<string, Transformer>();
  /** The path of the EncryptionConfiguration file, if etcd-ops found the file on this host and the user did not specify it. */
  readonly foundAt: string | undefined;

  constructor(files: readonly (readonly EncryptionRule[])[], foundAt?: string) {
    this.foundAt = foundAt;
    for (const [index, rules] of files.entries()) {
      for (const { resources, transformers } of rules) {
        const [writer = 'plain'] = transformers.map((one) => this.#intern(one));
        // `#intern` has registered the keys for decryption. Only the first file chooses how to write, and its first matching rule wins.
        if (index > 0) continue;
        // A resource without a group belongs to the core group, whose name is empty.
        const names = resources.map((name) => (name.includes('.') ? name : `${name}.`));
        for (const name of names) if (!this.#writers.has(name)) this.#writers.set(name, writer);
      }
    }
  }

  /** Whether the EncryptionConfiguration files contain any encryption key. It is false if they list only `identity` and KMS plugins. */
  get hasKeys(): boolean {
    return this.#keys.size > 0;
  }

  #intern(transformer: Transformer): Transformer {
    if (typeof transformer === 'string') return transformer;
    const id = `${transformer.provider}:${transformer.secret.toString('hex')}:${transformer.name}`;
    if (!this.#keys.has(id)) this.#keys.set(id, transformer);
    return this.#keys.get(id)!;
  }

  /** Returns how new objects of a kind are stored. Source: transformerFromOverrides in k8s.io/apiserver, encryptionconfig/config.go. */
  writerOf({ plural, group, kind }: Pick<ObjectLocation, 'plural' | 'group' | 'kind'>): Transformer {
    // A built-in resource, which has a `kind`, may belong to several groups. The most specific name is tried first.
    const groups = (kind === undefined ? undefined : resourceNamed(plural)?.groups) ?? [group];
    const names = [...groups.map((one) => `${plural}.${one}`), ...groups.map((one) => `*.${one}`), '*.*'];
    return names.map((name) => this.#writers.get(name)).find((writer) => writer !== undefined) ?? 'plain';
  }

  /** Decrypts a value. Returns undefined if the value is not encrypted, or if none of the keys decrypts it. */
  decrypt(path: Uint8Array, value: Uint8Array): Decrypted | undefined {
    for (const key of this.#keys.values()) {
      const plain = decryptValue(key, path, value);
      // Also check that the plaintext looks like an object. aescbc has no checksum, and one wrong secret in 256 gives valid padding.
      if (plain !== undefined && looksLikeObject(plain)) return { plain, key };
    }
    return undefined;
  }

  /** Like {@link decrypt}, for callers that need only the bytes. */
  open(path: Uint8Array, value: Uint8Array): Buffer | undefined {
    return this.decrypt(path, value)?.plain;
  }

  encrypt(key: EncryptionKey, path: Uint8Array, plain: Uint8Array): Buffer {
    return encryptValue(key, path, plain);
  }
}

function looksLikeObject(plain: Buffer): boolean {
  return (
    isCbor(plain) || isCompressed(plain) || PLAIN_STARTS.some((start) => start.equals(plain.subarray(0, start.length)))
  );
}
