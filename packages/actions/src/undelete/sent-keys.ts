import { EtcdOpsError } from '@etcd-ops/core';
import { REGISTRY_PREFIX } from '@etcd-ops/kubernetes/objects';
import { decodeKey, type DecodedKey } from '@etcd-ops/undo/undelete';
import type { SavedKeys } from './read-saved-keys.ts';

/** The maximum total size of the keys and values that are sent. The restorer service needs three times this much memory to encode them. */
const SENT_BYTES_MAX = 64 * 1024 ** 2;

/** The backed-up keys as JSON, in ascending order. Keys and values are in base64, and lease ids are decimal strings. */
export interface SentKeys {
  facts: { revision: number; timeline?: number };
  keys: {
    key: string;
    value: string;
    modRevision: number;
    createRevision?: number | undefined;
    lease: string;
    role?: DecodedKey['role'];
  }[];
  /** Maps each lease to its TTL, if a backup has recorded it. */
  ttlSeconds: Record<string, number | undefined>;
  registryPrefixes?: readonly string[];
  clusterIds?: readonly string[];
  time?: SavedKeys['time'];
}

/**
 * Encodes the backed-up keys for a console that has access to the live cluster, but not to the backups.
 * @throws EtcdOpsError LIMIT_EXCEEDED
 */
export function sendKeys({ moment, keys, leaseTtls, registryPrefixes, clusterIds, time }: SavedKeys): SentKeys {
  if (keys.reduce((sum, { key, value }) => sum + key.length + value.length, 0) > SENT_BYTES_MAX) throw tooLarge();
  const { revision, timeline } = moment.facts;
  return {
    facts: { revision, ...(timeline === undefined ? {} : { timeline }) },
    keys: keys
      .toSorted((left, right) => Buffer.compare(left.key, right.key))
      .map(({ key, value, modRevision, createRevision, lease, role }) => ({
        key: key.toString('base64'),
        value: value.toString('base64'),
        modRevision,
        createRevision,
        lease: String(lease),
        role,
      })),
    ttlSeconds: Object.fromEntries([...leaseTtls].map(([lease, seconds]) => [String(lease), seconds])),
    registryPrefixes,
    clusterIds,
    time,
  };
}

/** Decodes the result of `sendKeys`. The returned `moment` contains only the keys that were sent. */
export function receiveKeys(sent: SentKeys): SavedKeys {
  const { registryPrefixes = [REGISTRY_PREFIX], clusterIds = [], time } = sent;
  const keys = sent.keys.map(({ key, value, modRevision, createRevision, lease, role }): DecodedKey => {
    const pair = {
      key: Buffer.from(key, 'base64'),
      value: Buffer.from(value, 'base64'),
      modRevision,
      createRevision,
      lease: BigInt(lease),
    };
    return { ...decodeKey(pair, registryPrefixes), ...(role === undefined ? {} : { role }) };
  });
  const byKey = new Map(keys.map((one) => [one.key.toString('latin1'), { ...one, createRevision: 0, version: 0 }]));
  const facts = {
    ...sent.facts,
    source: 'a restorer',
    compactRevision: sent.facts.revision,
    leasesUnknown: [],
    warnings: [],
  };
  const ttls = Object.entries(sent.ttlSeconds).flatMap(([lease, seconds]) =>
    seconds === undefined ? [] : [[BigInt(lease), seconds] as const],
  );
  return {
    moment: { facts, get: async (key) => byKey.get(Buffer.from(key).toString('latin1')) },
    keys,
    registryPrefixes,
    time,
    deletions: undefined,
    leaseTtls: new Map(ttls),
    clusterIds,
  };
}

function tooLarge(): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: {
      en: `The selected keys are together larger than ${SENT_BYTES_MAX / 1024 ** 2} MiB, the limit for sending them to the console`,
      zh: `所选的 key 超过 ${SENT_BYTES_MAX / 1024 ** 2} MiB，即发送给控制台的上限`,
    },
    remedy: {
      en: 'Select fewer keys by choosing a namespace or a longer prefix, or run `etcd-ops undelete` on the command line.',
      zh: '请选择一个命名空间或更长的前缀，或运行 `etcd-ops undelete`。',
    },
  });
}
