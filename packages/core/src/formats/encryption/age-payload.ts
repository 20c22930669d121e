import { createCipheriv, createDecipheriv, createSecretKey, hkdfSync, type KeyObject } from 'node:crypto';
import { EtcdOpsError } from '../../base/errors.ts';

/** The size of a plaintext chunk. Source: age-encryption.org/v1, section Payload (STREAM with ChaCha20-Poly1305). */
export const AGE_CHUNK_BYTES = 64 * 1024;
export const AGE_TAG_BYTES = 16;
export const AGE_NONCE_BYTES = 16;
const SEALED_CHUNK_BYTES = AGE_CHUNK_BYTES + AGE_TAG_BYTES;
const KEY_BYTES = 32;
const CIPHER = 'chacha20-poly1305';
const CIPHER_OPTIONS = { authTagLength: AGE_TAG_BYTES };
/** A nonce consists of an 11-byte counter, big endian, and one byte that marks the last chunk. */
const COUNTER_HIGH_OFFSET = 3;
const COUNTER_LOW_OFFSET = 7;
const LAST_FLAG_OFFSET = 11;

/** Returns the stored size of a payload with `plainBytes`, without the nonce before it. */
export function sealedBytesOf(plainBytes: number): number {
  return plainBytes + AGE_TAG_BYTES * Math.max(1, Math.ceil(plainBytes / AGE_CHUNK_BYTES));
}

/** Returns the plain size of a payload, or throws OBJECT_DAMAGED if no payload can have the size `sealedBytes`. */
export function plainBytesOf(sealedBytes: number): number {
  const chunks = Math.max(1, Math.ceil(sealedBytes / SEALED_CHUNK_BYTES));
  const plainBytes = sealedBytes - chunks * AGE_TAG_BYTES;
  if (plainBytes < 0 || sealedBytesOf(plainBytes) !== sealedBytes) throw damagedAge('its payload is truncated');
  return plainBytes;
}

/** Encrypts or decrypts one payload chunk by chunk. */
export class AgePayload {
  // The key object is created only once. Creating a key object and a nonce for each chunk would make encryption 50 % slower.
  readonly #key: KeyObject;
  readonly #nonce = new Uint8Array(LAST_FLAG_OFFSET + 1);
  readonly #counter = new DataView(this.#nonce.buffer);

  /** `nonce` is the random value that an age file stores directly before its payload. */
  constructor(fileKey: Uint8Array, nonce: Uint8Array) {
    this.#key = createSecretKey(Buffer.from(hkdfSync('sha256', fileKey, nonce, 'payload', KEY_BYTES)));
  }

  /** Encrypts one chunk of 64 KiB, and returns its ciphertext and its tag. Only the last chunk may be shorter. */
  seal(plain: Buffer, index: number, isLast: boolean): [Buffer, Buffer] {
    const cipher = createCipheriv(CIPHER, this.#key, this.#chunkNonce(index, isLast), CIPHER_OPTIONS);
    const sealed = cipher.update(plain);
    cipher.final();
    return [sealed, cipher.getAuthTag()];
  }

  /** Decrypts one chunk after checking its tag. It throws OBJECT_DAMAGED if the chunk was changed or moved, or `isLast` is wrong. */
  open(sealed: Buffer, index: number, isLast: boolean): Buffer {
    const end = sealed.length - AGE_TAG_BYTES;
    if (end < 0 || sealed.length > SEALED_CHUNK_BYTES) throw damagedAge(`chunk ${index} of its payload is truncated`);
    // Reject an empty last chunk after other chunks. Allowing it would give the same plaintext two valid encodings.
    if (isLast && end === 0 && index > 0) throw damagedAge('its payload ends with an empty chunk');
    const decipher = createDecipheriv(CIPHER, this.#key, this.#chunkNonce(index, isLast), CIPHER_OPTIONS);
    decipher.setAuthTag(sealed.subarray(end));
    const plain = decipher.update(sealed.subarray(0, end));
    try {
      decipher.final();
    } catch (cause) {
      const rule = `chunk ${index} of its payload fails its authentication: it was modified, moved or truncated`;
      throw damagedAge(rule, cause);
    }
    return plain;
  }

  /** Returns the nonce for a chunk. The buffer is reused, so it is valid only until the next call. */
  #chunkNonce(index: number, isLast: boolean): Uint8Array {
    this.#counter.setUint32(COUNTER_HIGH_OFFSET, Math.floor(index / 2 ** 32));
    this.#counter.setUint32(COUNTER_LOW_OFFSET, index % 2 ** 32);
    this.#counter.setUint8(LAST_FLAG_OFFSET, isLast ? 1 : 0);
    return this.#nonce;
  }
}

export function damagedAge(rule: string, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', { message: `An encrypted object is damaged: ${rule}`, cause });
}
