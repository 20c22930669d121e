import { EtcdOpsError } from '../../base/errors.ts';

/** Maximum length of an encoded name: it must fit into one part of an object key, and into a stream name with a prefix. */
const ENCODED_BYTES_MAX = 200;
const NOT_PLAIN = /[^A-Za-z0-9_-]+/g;
const ENCODED = /^(?:[A-Za-z0-9_-]|=[0-9A-F]{2})+$/;

/**
 * Encodes a cluster name for use in object keys and NATS names. Every UTF-8 byte outside [A-Za-z0-9_-] becomes `=XX` in upper-case hex, so
 * `etcd.bak` becomes `etcd=2Ebak`.
 * @throws EtcdOpsError CONFIG_INVALID when the name is empty, too long, or not well-formed text.
 */
export function encodeClusterName(name: string): string {
  if (name === '' || !name.isWellFormed()) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `${JSON.stringify(name)} is not a valid cluster name`,
        zh: `${JSON.stringify(name)} 不能用作集群名称`,
      },
    });
  }
  // `=$&` puts an equals sign before each pair of hex digits.
  const encoded = name.replaceAll(NOT_PLAIN, (run) =>
    Buffer.from(run, 'utf8').toString('hex').toUpperCase().replaceAll(/../g, '=$&'),
  );
  if (encoded.length > ENCODED_BYTES_MAX) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: {
        en: `The cluster name ${JSON.stringify(`${name.slice(0, 60)}...`)} is too long: its encoded form has ${encoded.length} characters, and the limit is ${ENCODED_BYTES_MAX}`,
        zh: `集群名称 ${JSON.stringify(`${name.slice(0, 60)}...`)} 过长：编码后有 ${encoded.length} 个字符，最多允许 ${ENCODED_BYTES_MAX} 个`,
      },
    });
  }
  return encoded;
}

/** Caches the most recently decoded name, because a listing can repeat the same cluster name 100,000 times. */
let lastDecoded: { encoded: string; name: string | undefined } = { encoded: '', name: undefined };

/** Returns the name that `encodeClusterName` encodes as exactly `encoded`; undefined when there is none. */
export function decodeClusterName(encoded: string): string | undefined {
  if (lastDecoded.encoded !== encoded) lastDecoded = { encoded, name: decode(encoded) };
  return lastDecoded.name;
}

function decode(encoded: string): string | undefined {
  if (encoded.length > ENCODED_BYTES_MAX || !ENCODED.test(encoded)) return undefined;
  // Each character of this string stands for one byte.
  const bytes = encoded.replaceAll(/=([0-9A-F]{2})/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  const name = Buffer.from(bytes, 'latin1').toString('utf8');
  // Accept only the canonical form. For example, `=41` is rejected, because `A` is never escaped.
  return encodeClusterName(name) === encoded ? name : undefined;
}
