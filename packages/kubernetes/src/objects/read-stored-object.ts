import { describeError, ProtoScanner } from '@etcd-ops/core';
import { decompress } from './compression.ts';
import { isCbor, parseCbor } from './cbor.ts';
import { decodeFields } from './decode-fields.ts';
import { readEnvelope, type Envelope } from './envelope.ts';
import { parseJson } from './json-text.ts';
import { objectIn } from './object-facts.ts';
import type { EncryptionAtRest, StoredObject } from './stored-object.ts';

/** A generous size limit. An API server refuses requests above 3 MiB, and etcd those above --max-request-bytes (default 1.5 MiB). */
const VALUE_BYTES_MAX = 16 * 1024 * 1024;
const OPENING_BRACE = 0x7b;
/** Matches the header `k8s:enc:<provider>:<version>:<key name>:`. */
const ENCRYPTED = /^k8s:enc:([^:]+):([^:]+):([^:]*):/;
/** An upper bound for the header of an encrypted value, which consists of the provider, the version and the key name. */
const ENCRYPTION_HEADER_MAX = 1024;
const [SPACE, COLON, TILDE] = [0x20, 0x3a, 0x7e];
const AES_BLOCK_BYTES = 16;
/**
 * Matches the rest of a timestamp after its first colon. k3s and RKE2 end the name of a rotated key with a timestamp, as in
 * `aescbckey-2026-12-10T22:54:38Z`.
 */
const REST_OF_TIME = /^\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/;
/** The tag of EncryptedObject.keyID, which is stored unencrypted (k8s.io/apiserver, kmsv2/v2/api.proto). */
const KEY_ID_TAG = (2 << 3) | 2;

/** Decodes the value of a key under the registry prefix. It never throws: a value that cannot be decoded is returned as `unreadable`. */
export function readStoredObject(value: Uint8Array): StoredObject {
  const encryption = readEncryption(value);
  if (encryption !== undefined) return { form: 'encrypted', encryption };
  const plain = decompress(value);
  return Buffer.isBuffer(plain)
    ? readPlainObject(plain)
    : { form: 'unreadable', problem: plain.en, frameProblem: plain };
}

function readPlainObject(value: Uint8Array): StoredObject {
  if (value.length > VALUE_BYTES_MAX) {
    return { form: 'unreadable', problem: `it has ${value.length} bytes, more than ${VALUE_BYTES_MAX}` };
  }
  let envelope: Envelope | undefined;
  try {
    envelope = readEnvelope(value);
    if (envelope === undefined) return readJsonObject(value);
    return { form: 'protobuf', apiVersion: envelope.apiVersion, kind: envelope.kind, ...decodeFields(envelope) };
  } catch (error) {
    return {
      form: 'unreadable',
      // Do not pass on the message of `JSON.parse`. It quotes the text around the error, which may be the value of a Secret.
      problem: error instanceof SyntaxError ? 'it is not valid JSON' : describeError(error),
      apiVersion: envelope?.apiVersion,
      kind: envelope?.kind,
    };
  }
}

/** Reads the header of a value that is encrypted at rest, or returns undefined for a plain one. */
export function readEncryption(value: Uint8Array): EncryptionAtRest | undefined {
  // A quick test for the `k` and the first colon of `k8s:enc:`.
  if (value[0] !== 0x6b || value[3] !== COLON) return undefined;
  const head = Buffer.from(value.buffer, value.byteOffset, Math.min(value.length, ENCRYPTION_HEADER_MAX));
  const [header = '', provider, version, keyNameStart] = ENCRYPTED.exec(head.toString()) ?? [];
  if (provider === undefined || version === undefined || keyNameStart === undefined) return undefined;
  const rest = value.subarray(Buffer.byteLength(header));
  const keyName = version === 'v1' ? keyNameStart + restOfKeyName(provider, rest) : keyNameStart;
  const keyId = provider === 'kms' && version === 'v2' ? readKeyId(rest) : undefined;
  return keyId === undefined ? { provider, version, keyName } : { provider, version, keyName, keyId };
}

/**
 * Returns the part of an encryption key's name after the first colon, if the name contains one. In a stored value, a colon also separates
 * the name from the ciphertext, and the ciphertext may look like text. So each provider needs its own heuristic to find the end of the
 * name. Source of the layouts: k8s.io/apiserver, pkg/storage/value/encrypt.
 */
function restOfKeyName(provider: string, rest: Uint8Array): string {
  const isEnd = (colon: number): boolean => {
    // The ciphertext of aescbc consists of whole blocks.
    if (provider === 'aescbc') return (rest.length - colon - 1) % AES_BLOCK_BYTES === 0;
    // In KMS v1, the name is followed by a 16-bit length. The high byte of that length is not a printable character.
    return provider === 'kms' || REST_OF_TIME.test(String.fromCodePoint(...rest.subarray(0, colon)));
  };
  let end: number | undefined;
  // Scan the printable characters, and take the last colon at which the name can end.
  for (let at = 0; at < ENCRYPTION_HEADER_MAX && rest[at]! >= SPACE && rest[at]! <= TILDE; at++) {
    if (rest[at] === COLON && isEnd(at)) end = at;
  }
  return end === undefined ? '' : `:${String.fromCodePoint(...rest.subarray(0, end))}`;
}

function readKeyId(message: Uint8Array): string | undefined {
  try {
    const scanner = new ProtoScanner(message);
    while (scanner.nextField()) {
      if (scanner.tag === KEY_ID_TAG) return Buffer.from(scanner.takeBytes()).toString();
      scanner.skip();
    }
  } catch {
    // If the value is damaged, its key ID is left unknown.
  }
  return undefined;
}

function readJsonObject(value: Uint8Array): StoredObject {
  const form = isCbor(value) ? 'cbor' : 'json';
  if (form === 'json' && value[0] !== OPENING_BRACE) {
    return { form: 'unreadable', problem: 'it is neither protobuf nor JSON in the format that an API server writes' };
  }
  const object = objectIn(form === 'cbor' ? parseCbor(value) : parseJson(value));
  const { apiVersion, kind } = object;
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') {
    return { form: 'unreadable', problem: `it is ${form.toUpperCase()} without apiVersion and kind` };
  }
  return { form, apiVersion, kind, object, unknownFields: [] };
}
