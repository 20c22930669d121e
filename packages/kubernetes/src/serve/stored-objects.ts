import { keyAfter, prefixRange, type KeyValue, type LocalizedText, type Moment } from '@etcd-ops/core';
import type { EncryptionConfig } from '../encryption/encryption-config.ts';
import { objectIn } from '../objects/object-facts.ts';
import { readEncryption, readStoredObject } from '../objects/read-stored-object.ts';
import type { JsonObject } from '../objects/stored-object.ts';
import { fillPhase } from './read-defaults.ts';

/** Read access to the keys of a cluster at one point in time in its backups. */
export type MomentKeys = Pick<Moment, 'get' | 'keys' | 'range'>;

/** An etcd key under the API server's prefix, with either its decoded object or the reason why the object cannot be read. */
export type Entry = { path: string } & ({ object: JsonObject } | { problem: LocalizedText });

/**
 * Reads the objects of one cluster at a point in time. Paths are relative to the registry prefix, such as `pods/shop/web`. Nothing is
 * cached between calls.
 */
export class StoredObjects {
  readonly #moment: MomentKeys;
  readonly #keyPrefix: Buffer;
  readonly #encryption: EncryptionConfig | undefined;

  constructor(moment: MomentKeys, registryPrefix: string, encryption?: EncryptionConfig) {
    this.#moment = moment;
    this.#keyPrefix = Buffer.from(`${registryPrefix}/`);
    this.#encryption = encryption;
  }

  async get(path: string): Promise<Entry | undefined> {
    const pair = await this.#moment.get(this.#keyOf(path));
    return pair && this.#decode(pair);
  }

  /** Yields the entries whose paths begin with `prefix`, in the order of their keys. */
  async *list(prefix: string, afterPath?: string): AsyncGenerator<Entry, void, undefined> {
    const range = prefixRange(this.#keyOf(prefix));
    const from = afterPath === undefined ? range.from : keyAfter(this.#keyOf(afterPath));
    for await (const pair of this.#moment.range({ ...range, from })) yield this.#decode(pair);
  }

  /** Returns the paths of all objects that begin with `prefix`, with that prefix removed. No values are read. */
  async names(prefix: string): Promise<string[]> {
    const start = this.#keyOf(prefix);
    const names: string[] = [];
    for await (const { key } of this.#moment.keys(prefixRange(start))) names.push(key.toString('utf8', start.length));
    return names;
  }

  #keyOf(path: string): Buffer {
    return Buffer.concat([this.#keyPrefix, Buffer.from(path)]);
  }

  #decode({ key, value, modRevision }: KeyValue): Entry {
    const path = Buffer.from(key.buffer, key.byteOffset, key.length).toString('utf8', this.#keyPrefix.length);
    // A value that no key decrypts stays encrypted, and is reported below.
    const plain = readEncryption(value) === undefined ? value : (this.#encryption?.open(key, value) ?? value);
    const stored = readStoredObject(plain);
    if (stored.form === 'unreadable') {
      return {
        path,
        problem: {
          en: `cannot be read: ${stored.problem}`,
          zh: `无法读取：${stored.frameProblem?.zh ?? stored.problem}`,
        },
      };
    }
    if (stored.form === 'encrypted') return { path, problem: this.#describeEncryption(stored.encryption) };
    const { object } = stored;
    const metadata = objectIn(object['metadata']);
    // Like an API server, this sets resourceVersion from the key's revision, and drops the selfLink that versions before 1.21 stored.
    metadata['resourceVersion'] = String(modRevision);
    if ('selfLink' in metadata) delete metadata['selfLink'];
    object['metadata'] = metadata;
    if (/^persistentvolume(?:claim)?s\//.test(path)) fillPhase(object);
    return { path, object };
  }

  #describeEncryption({ provider, keyName }: { provider: string; keyName: string }): LocalizedText {
    // This is undefined if the user passed the configuration, instead of etcd-ops finding it on the host.
    const foundConfig = this.#encryption?.foundAt;
    const remedy =
      provider === 'kms'
        ? {
            en: 'only the API server can decrypt it, but etcd-ops undelete and rollback can restore it',
            zh: '只有 API server 能解密，但 etcd-ops undelete 与 rollback 可以将其找回',
          }
        : this.#encryption === undefined
          ? {
              en: 'pass the encryption key to etcd-ops with --encryption-config',
              zh: '请用 --encryption-config 向 etcd-ops 提供密钥',
            }
          : foundConfig === undefined
            ? { en: 'no key of --encryption-config decrypts it', zh: '--encryption-config 中没有能解密它的密钥' }
            : {
                en: `no key of ${foundConfig} decrypts it. With --encryption-config, pass the encryption configuration file that was in use at the time of the backup`,
                zh: `${foundConfig} 中没有能解密它的密钥，请用 --encryption-config 提供当时的文件`,
              };
    return {
      en: `is encrypted at rest (${provider}, key ${keyName}): ${remedy.en}`,
      zh: `已静态加密（${provider}，密钥 ${keyName}）：${remedy.zh}`,
    };
  }
}
