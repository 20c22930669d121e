import { readEncryptionConfig } from '@etcd-ops/actions/selection';
import { keyText, type KeyValue } from '@etcd-ops/core';
import type { EncryptionConfig } from '@etcd-ops/kubernetes/encryption';
import { formatCount, formatNumberOf, UsageError } from '@etcd-ops/texts';

const ENCRYPTED = Buffer.from('k8s:enc:');

/**
 * Decrypts values that Kubernetes has encrypted at rest, with the keys of `--encryption-config`. A value that no key can decrypt is
 * returned unchanged. `assertAllDecrypted` reports these values after the command has printed its output.
 */
export class DecryptedValues {
  readonly config: EncryptionConfig;
  #failed: { first: string; count: number } | undefined;

  /** @throws UsageError for a file that is not valid. */
  static async open(paths: readonly string[]): Promise<DecryptedValues> {
    return new DecryptedValues((await readEncryptionConfig(paths))!);
  }

  private constructor(config: EncryptionConfig) {
    this.config = config;
  }

  value(key: Uint8Array, value: Uint8Array): Uint8Array {
    if (!ENCRYPTED.equals(value.subarray(0, ENCRYPTED.length))) return value;
    const plain = this.config.open(key, value);
    if (plain === undefined) (this.#failed ??= { first: keyText(key), count: 0 }).count++;
    return plain ?? value;
  }

  pair(pair: KeyValue): KeyValue {
    return { ...pair, value: this.value(pair.key, pair.value) };
  }

  /** @throws UsageError when a value stayed encrypted. */
  assertAllDecrypted(): void {
    if (this.#failed === undefined) return;
    const { first, count } = this.#failed;
    throw new UsageError([
      {
        message: {
          en: `No key in --encryption-config can decrypt ${formatNumberOf(count, 'value')}, such as the value of ${first}`,
          zh: `--encryption-config 中没有密钥能解密 ${formatCount(count)} 个值，如 ${first}`,
        },
        remedy: {
          en: 'If the encryption keys were rotated, add the old configuration file with a second --encryption-config. Values that are encrypted with KMS can only be decrypted by the API server.',
          zh: '密钥轮换后，请再用一个 --encryption-config 提供旧文件。KMS 加密的值只有 API server 能解密。',
        },
      },
    ]);
  }
}
