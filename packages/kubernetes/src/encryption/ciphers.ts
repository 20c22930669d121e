import { createCipheriv, createDecipheriv, createHmac, type CipherGCMTypes } from 'node:crypto';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';

/** A provider of an EncryptionConfiguration that needs no plugin. Source: k8s.io/apiserver, pkg/storage/value/encrypt. */
export type Provider = 'aescbc' | 'aesgcm' | 'secretbox';

export interface EncryptionKey {
  provider: Provider;
  name: string;
  secret: Buffer;
}

interface Parameters {
  secret: Buffer;
  nonce: Uint8Array;
  /** The object's key in etcd, which aesgcm uses as authenticated data. */
  path: Uint8Array;
}

interface Cipher {
  nonceBytes: number;
  encrypt: (plain: Uint8Array, parameters: Parameters) => Uint8Array[];
  /** @throws Error if the secret is wrong or the value is damaged. */
  decrypt: (sealed: Uint8Array, parameters: Parameters) => Uint8Array[];
}

const GCM_TAG_BYTES = 16;
const gcm = (secret: Buffer): CipherGCMTypes => `aes-${secret.length * 8}-gcm` as CipherGCMTypes;

const CIPHERS: Readonly<Record<Provider, Cipher>> = {
  aescbc: {
    nonceBytes: 16,
    encrypt: (plain, { secret, nonce }) => {
      const cipher = createCipheriv(`aes-${secret.length * 8}-cbc`, secret, nonce);
      return [cipher.update(plain), cipher.final()];
    },
    decrypt: (sealed, { secret, nonce }) => {
      const cipher = createDecipheriv(`aes-${secret.length * 8}-cbc`, secret, nonce);
      return [cipher.update(sealed), cipher.final()];
    },
  },
  aesgcm: {
    nonceBytes: 12,
    encrypt: (plain, { secret, nonce, path }) => {
      const cipher = createCipheriv(gcm(secret), secret, nonce).setAAD(path);
      return [cipher.update(plain), cipher.final(), cipher.getAuthTag()];
    },
    decrypt: (sealed, { secret, nonce, path }) => {
      const cipher = createDecipheriv(gcm(secret), secret, nonce, { authTagLength: GCM_TAG_BYTES });
      cipher.setAAD(path).setAuthTag(sealed.subarray(-GCM_TAG_BYTES));
      return [cipher.update(sealed.subarray(0, -GCM_TAG_BYTES)), cipher.final()];
    },
  },
  secretbox: {
    nonceBytes: 24,
    encrypt: (plain, { secret, nonce }) => [xsalsa20poly1305(secret, nonce).encrypt(plain)],
    decrypt: (sealed, { secret, nonce }) => [xsalsa20poly1305(secret, nonce).decrypt(sealed)],
  },
};

function headerOf({ provider, name }: EncryptionKey): Buffer {
  return Buffer.from(`k8s:enc:${provider}:v1:${name}:`);
}

/**
 * Encrypts a value as an API server does, except that the nonce is not random. The nonce is a keyed hash of the object's etcd key and
 * content, as in SIV cipher modes. Different values therefore get different nonces, but encrypting the same value again gives the same
 * bytes. This ensures that planning the same undelete twice gives identical writes.
 */
export function encryptValue(key: EncryptionKey, path: Uint8Array, plain: Uint8Array): Buffer {
  const { secret } = key;
  const { nonceBytes, encrypt } = CIPHERS[key.provider];
  const nonceKey = createHmac('sha256', secret).update('etcd-ops nonce').digest();
  const hash = createHmac('sha256', nonceKey).update(`${path.length}:`).update(path).update(plain).digest();
  const nonce = hash.subarray(0, nonceBytes);
  return Buffer.concat([headerOf(key), nonce, ...encrypt(plain, { secret, nonce, path })]);
}

/**
 * Decrypts a value. Returns undefined if the value's prefix names a different encryption key, or if the secret is wrong. With aescbc, a
 * wrong secret may go undetected, and the result is then random bytes.
 */
export function decryptValue(key: EncryptionKey, path: Uint8Array, value: Uint8Array): Buffer | undefined {
  const header = headerOf(key);
  if (!header.equals(value.subarray(0, header.length))) return undefined;
  const { nonceBytes, decrypt } = CIPHERS[key.provider];
  const start = header.length + nonceBytes;
  const nonce = value.subarray(header.length, start);
  try {
    return Buffer.concat(decrypt(value.subarray(start), { secret: key.secret, nonce, path }));
  } catch {
    return undefined;
  }
}
