import { keyBytes, keyText, prefixRange, EtcdOpsError } from '@etcd-ops/core';
import {
  CHANGES_MAX,
  type LiveChange,
  type LivePrefix,
  type LivePrefixDeleted,
  type LivePrefixDeletion,
  type LiveWriteAnswer,
} from './schemas/live.ts';
import type { ICompare, IKeyValue, IRequestOp } from 'etcd3';
import { isSecretKey, isSecretValue } from '../browse/keys/secret-keys.ts';
import { LiveChangeError } from './live-refusal.ts';
import type { KeyOwners } from './key-owner.ts';
import type { LiveEtcd } from './live-etcd.ts';
import { decimalOf, hexOf } from './live-leases.ts';

const EXAMPLES_MAX = 5;
/** The deletion of a prefix can be undone only up to this number of keys, because they must be written back in a few requests. */
const UNDO_KEYS_MAX = 10 * CHANGES_MAX;
const UNDO_BYTES_MAX = 4_000_000;
/** The timeout for deleting a prefix. etcd takes several seconds to delete a million keys. */
const DELETION_MS_MAX = 120_000;

/**
 * A write from the console returns the old values, so that the user can revert it. The old values of Secrets are returned only if `reveals`
 * is set, so that a write cannot leak them.
 */
interface UndoOptions {
  reveals: boolean;
}

/**
 * Applies the console's edits to a running cluster by compare-and-swap: a change's `expect` is the mod revision that the user saw. Keys
 * that a Kubernetes API server owns are refused.
 */
export class LiveWrites {
  readonly #etcd: LiveEtcd;
  readonly #owners: KeyOwners;

  constructor(etcd: LiveEtcd, owners: KeyOwners) {
    this.#etcd = etcd;
    this.#owners = owners;
  }

  /** Applies all changes in one transaction, or none. */
  async write(wanted: readonly LiveChange[], { reveals }: UndoOptions): Promise<LiveWriteAnswer> {
    this.#requireWriter();
    const changes = await this.#withoutEndedLeases(wanted);
    const keys = changes.map(({ key }) => keyBytes(key));
    for (const key of keys) if ((await this.#owners.ownerOf(key)) !== undefined) throw new LiveChangeError('KEY_OWNED');
    const compare = keys.map((key, index): ICompare => ({
      key,
      target: 'Mod',
      result: 'Equal',
      mod_revision: changes[index]!.expect,
    }));
    const values = await Promise.all(keys.map(async (key, index) => await this.#valueOf(key, changes[index]!)));
    const success = keys.map((key, index) => operationOf(key, values[index], changes[index]!));
    // If a comparison fails, etcd returns the current mod revisions, which show the keys that have changed. 0 means no key.
    const failure = keys.map((key) => ({ request_range: { key, keys_only: true } }));
    const answer = await this.#etcd.call(
      'Txn',
      async ({ kv }, options) => await kv.txn({ compare, success, failure }, options),
      { writes: true, needs: 'write access to these keys' },
    );
    if (!answer.succeeded) {
      const modRevisions = answer.responses.map(({ response_range: range }) => Number(range.kvs[0]?.mod_revision ?? 0));
      return {
        outcome: 'changed',
        keys: changes.filter(({ expect }, index) => modRevisions[index] !== expect).map(({ key }) => key),
      };
    }
    const revision = Number(answer.header.revision);
    const previous = answer.responses.map(
      (response) => response.response_put?.prev_kv ?? response.response_delete_range?.prev_kvs[0],
    );
    const hasSecret = keys.some(isSecretKey) || previous.some((pair) => pair && isSecretValue(pair.value));
    if (!reveals && hasSecret) return { outcome: 'done', revision, undo: [] };
    return {
      outcome: 'done',
      revision,
      undo: previous.map((before, index) => undoOf(changes[index]!, { before, revision })),
    };
  }

  /** Returns what deleting a prefix would delete. */
  async prefix(prefix: string, { reveals }: UndoOptions): Promise<LivePrefix> {
    const bytes = keyBytes(prefix);
    const moment = await this.#etcd.moment();
    const range = prefixRange(bytes);
    const keys = await moment.count(range);
    const examples: Buffer[] = [];
    for await (const { key } of moment.keys(range)) if (examples.push(key) === EXAMPLES_MAX) break;
    const { revision } = moment.facts;
    return {
      revision,
      keys,
      examples: examples.map(keyText),
      isOwned: await this.#owners.ownsSome(bytes, examples[0]),
      canUndo: keys <= UNDO_KEYS_MAX && (await this.#canUndelete(bytes, { revision, reveals })),
    };
  }

  /** Deletes all keys with a prefix, if none of them was written after the revision that the user saw. */
  async deletePrefix({ prefix, revision }: LivePrefixDeletion, options: UndoOptions): Promise<LivePrefixDeleted> {
    this.#requireWriter();
    const { isOwned, canUndo } = await this.prefix(prefix, options);
    if (isOwned) throw new LiveChangeError('KEY_OWNED');
    const key = keyBytes(prefix);
    const range = { key, range_end: Buffer.from(prefixRange(key).to ?? [0]) };
    const compare: ICompare[] = [{ ...range, target: 'Mod', result: 'Less', mod_revision: revision + 1 }];
    // Ask etcd to return the deleted keys, because other clients may have deleted some of the keys that the user saw.
    const success: IRequestOp[] = [{ request_delete_range: { ...range, prev_kv: canUndo } }];
    const answer = await this.#etcd.call('Txn', async ({ kv }, call) => await kv.txn({ compare, success }, call), {
      writes: true,
      needs: 'write access to these keys',
      timeoutMs: DELETION_MS_MAX,
    });
    if (!answer.succeeded) return { outcome: 'changed' };
    const { deleted, prev_kvs: previous } = answer.responses[0]!.response_delete_range;
    const undo = previous.map((pair) => undoOf({ key: keyText(pair.key), expect: 0 }, { before: pair, revision }));
    return { outcome: 'done', revision: Number(answer.header.revision), keys: Number(deleted), undo };
  }

  /**
   * Checks the leases that the changes name, and removes those that have ended and are optional.
   * @throws LiveChangeError LEASE_ENDED
   */
  async #withoutEndedLeases(changes: readonly LiveChange[]): Promise<LiveChange[]> {
    const ended = new Set<string | undefined>();
    for (const lease of new Set(changes.map((change) => change.put && change.lease))) {
      if (lease === undefined || decimalOf(lease) === '0') continue;
      const { TTL } = await this.#etcd.call(
        'LeaseTimeToLive',
        async ({ leaseClient }, options) => await leaseClient.leaseTimeToLive({ ID: decimalOf(lease) }, options),
        { writes: true },
      );
      if (Number(TTL) < 0) ended.add(lease);
    }
    return changes.map((change) => {
      if (!ended.has(change.lease)) return change;
      if (change.isLeaseOptional !== true) throw new LiveChangeError('LEASE_ENDED');
      return { ...change, lease: '0' };
    });
  }

  /** Returns whether the deletion of a prefix can be undone: the user may see the deleted values, and they are small enough to return. */
  async #canUndelete(prefix: Uint8Array, { revision, reveals }: UndoOptions & { revision: number }): Promise<boolean> {
    let bytes = 0;
    for await (const { key, value } of (await this.#etcd.moment(revision)).range(prefixRange(prefix))) {
      bytes += key.length + value.length;
      if (bytes > UNDO_BYTES_MAX || (!reveals && (isSecretKey(key) || isSecretValue(value)))) return false;
    }
    return true;
  }

  /**
   * Returns the bytes to write, or undefined for a deletion. A change may refer to the key's value at an older revision.
   * @throws EtcdOpsError ETCD_COMPACTED or USAGE if etcd does not have that value.
   */
  async #valueOf(key: Buffer, { put }: LiveChange): Promise<Buffer | undefined> {
    if (put === undefined) return undefined;
    if ('text' in put) return Buffer.from(put.text);
    if ('base64' in put) return Buffer.from(put.base64, 'base64');
    const { pair } = await this.#etcd.read(key, put.revision);
    if (pair !== undefined) return Buffer.from(pair.value);
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${keyText(key)} did not exist at revision ${put.revision}`,
        zh: `${keyText(key)} 在 revision ${put.revision} 时不存在`,
      },
    });
  }

  #requireWriter(): void {
    if (!this.#etcd.canWrite) throw new LiveChangeError('WRITES_OFF');
  }
}

function operationOf(key: Buffer, value: Buffer | undefined, { lease, expect }: LiveChange): IRequestOp {
  if (value === undefined) return { request_delete_range: { key, prev_kv: true } };
  // An `expect` of 0 means a new key, for which etcd rejects `ignore_lease`.
  const keepsLease = lease === undefined && expect !== 0;
  return {
    request_put: {
      key,
      value,
      prev_kv: true,
      ...(keepsLease ? { ignore_lease: true } : { lease: decimalOf(lease ?? '0') }),
    },
  };
}

/** Returns the change that reverts a change. `before` is the key's previous version, and `revision` is that of the write. */
function undoOf(
  { key, put, lease }: LiveChange,
  { before, revision }: { before: IKeyValue | null | undefined; revision: number },
): LiveChange {
  const expect = put === undefined ? 0 : revision;
  // The key did not exist, so the undo is a deletion, which is a change without `put`.
  if (before === undefined || before === null) return { key, expect };
  const previousLease = hexOf(before.lease);
  return {
    key,
    expect,
    put: { base64: before.value.toString('base64') },
    // The old lease is named if the change has deleted the key or has set a lease. Otherwise the key still has it.
    ...(put === undefined || lease !== undefined ? { lease: previousLease } : {}),
  };
}
