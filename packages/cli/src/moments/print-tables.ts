import { readKeys, timeOfMoment, type KeysResult, type ReadContext } from '@etcd-ops/actions/reads';
import type { KeysRequest } from '@etcd-ops/actions/selection';
import type { KeyValue } from '@etcd-ops/core';
import type { ByteOutput } from '../output/byte-output.ts';
import { given, type momentFields } from './remote-reads.ts';
import { renderTables } from './render-tables.ts';
import type { GetOptions } from './get-flags.ts';

interface TableJob {
  options: GetOptions;
  request: KeysRequest;
  /** The point in time as the user specified it, such as --time or --revision. */
  asked: ReturnType<typeof momentFields>;
  /** The revision and the timeline that the user's point in time resolved to. */
  facts: KeysResult['moment']['facts'];
  context: ReadContext;
  decrypt: (pair: KeyValue) => KeyValue;
  output: ByteOutput;
}

/**
 * Prints Kubernetes objects for `etcd-ops get` as kubectl's tables, and returns how many were printed. Each object's age is its age at the
 * selected point in time.
 */
export async function printTables(pairs: AsyncIterable<KeyValue>, job: TableJob): Promise<number> {
  const { options, request, asked, facts, output } = job;
  const { text, count } = await renderTables(decryptUpToLimit(pairs, job), {
    registryPrefixes: options.registryPrefix,
    isWide: options.output === 'wide',
    showsNamespace: request.namespace?.length !== 1,
    nowMs: options.live ? Date.now() : timeOfMoment(asked, facts),
    readValue: (key) => readValue(key, job),
  });
  await output.write(text);
  return count;
}

async function* decryptUpToLimit(
  pairs: AsyncIterable<KeyValue>,
  { options, decrypt }: TableJob,
): AsyncGenerator<KeyValue, void, undefined> {
  let count = 0;
  for await (const pair of pairs) {
    yield decrypt(pair);
    if (++count === options.limit) return;
  }
}

/** Reads another key at the same point in time, such as the CRD that defines the columns of a custom resource. */
async function readValue(key: string, job: TableJob): Promise<Uint8Array | undefined> {
  const { options, asked, facts, context, decrypt } = job;
  // Use the revision that was already resolved. Do not resolve the flags again: a --before-delete without a value would then mean the
  // deletion of `key`, not the deletion of the key that the user asked for.
  const point =
    asked.beforeDeleteSelected === true ? given({ revision: facts.revision, timeline: facts.timeline }) : asked;
  const source = given({ live: options.live, destination: options.destination });
  const found = await readKeys({ key, ...point, ...source }, context);
  for await (const pair of found.moment.range()) return decrypt(pair).value;
  return undefined;
}
