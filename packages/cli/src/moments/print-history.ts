import { EtcdOpsError, keyText, type HistoryEntry } from '@etcd-ops/core';
import { ByteOutput } from '../output/byte-output.ts';
import { formatBytes, formatCount, formatTime } from '@etcd-ops/messages';
import type { EncryptionAtRestOptions } from '../options/kubernetes-options.ts';
import { openDecryption } from './open-decryption.ts';
import { diffText } from './value-diff.ts';

interface HistoryPrintOptions extends EncryptionAtRestOptions {
  diff: boolean;
  output: 'table' | 'json';
}

const HEAD = `     revision  time                   change         size  lease             key\n`;
/** Limit for the values that --diff keeps for comparison. */
const HELD_BYTES_MAX = 512 * 1024 * 1024;

/** Prints each entry as soon as it is found, because a history may be long. */
export async function printHistory(
  entries: AsyncIterable<HistoryEntry>,
  of: { cluster?: string; timeline?: number },
  options: HistoryPrintOptions,
): Promise<void> {
  const { diff, output: format } = options;
  const decryption = diff ? await openDecryption(options) : undefined;
  const output = new ByteOutput(process.stdout);
  const values = new LastValues();
  let count = 0;
  if (format === 'json') await output.write(documentStart(of));
  for await (const stored of entries) {
    const entry = decryption && stored.put ? { ...stored, put: decryption.pair(stored.put) } : stored;
    const before = diff ? values.replace(entry) : undefined;
    if (format === 'table' && count === 0) await output.write(HEAD);
    const text =
      format === 'json'
        ? `${count === 0 ? '' : ','}\n${entryDocument(entry, diff)}`
        : entryLine(entry) + (diff ? await diffText(before, entry.put?.value) : '');
    count++;
    if (!(await output.write(text))) return;
  }
  if (format === 'json') await output.write('\n]}\n');
  else if (count === 0) await output.write('No stored revision changed it.\n');
  await output.flush();
  decryption?.assertAllDecrypted();
}

/** The value of each key after its last entry. */
class LastValues {
  readonly #values = new Map<string, Uint8Array>();
  #bytes = 0;

  /** Stores the new value and returns the previous one. */
  replace({ key, put }: HistoryEntry): Uint8Array | undefined {
    const name = key.toString('latin1');
    const before = this.#values.get(name);
    this.#bytes += (put?.value.length ?? 0) - (before?.length ?? 0);
    if (put === undefined) this.#values.delete(name);
    else this.#values.set(name, put.value);
    if (this.#bytes <= HELD_BYTES_MAX) return before;
    throw new EtcdOpsError('LIMIT_EXCEEDED', {
      message: `The values of these keys are more than ${formatBytes(HELD_BYTES_MAX)}`,
      remedy: 'Name a longer prefix, or omit --diff.',
    });
  }
}

/** `<` marks a time at which the revision already existed, possibly for long. */
function entryLine({ revision, key, put, storedBytes, reachedMs, isTimeClose }: HistoryEntry): string {
  const time =
    reachedMs === undefined ? '' : `${isTimeClose ? ' ' : '<'}${formatTime(new Date(reachedMs).toISOString())}`;
  const size = put === undefined ? '' : formatBytes(storedBytes);
  const lease = put === undefined || put.lease === 0n ? '' : leaseText(put.lease);
  const change = put === undefined ? 'delete' : put.version === 1 ? 'create' : 'put';
  return `${formatCount(revision).padStart(13)} ${time.padEnd(22)} ${change.padEnd(6)}  ${size.padStart(9)}  ${lease.padEnd(16)}  ${keyText(key)}\n`;
}

function documentStart(of: { cluster?: string; timeline?: number }): string {
  const facts = JSON.stringify(of).slice(0, -1);
  return `${facts}${facts === '{' ? '' : ','}"history":[`;
}

function entryDocument(
  { revision, key, put, storedBytes, reachedMs, isTimeClose }: HistoryEntry,
  withValue: boolean,
): string {
  const time = reachedMs === undefined ? undefined : new Date(reachedMs).toISOString();
  return JSON.stringify({
    revision,
    ...(isTimeClose ? { time } : { before: time }),
    key: keyText(key),
    change: put === undefined ? 'delete' : 'put',
    ...(put === undefined ? {} : { bytes: storedBytes, version: put.version, createRevision: put.createRevision }),
    ...(put === undefined || put.lease === 0n ? {} : { lease: leaseText(put.lease) }),
    ...(put === undefined || !withValue ? {} : { value: Buffer.from(put.value).toString('base64') }),
  });
}

function leaseText(lease: bigint): string {
  return BigInt.asUintN(64, lease).toString(16);
}
