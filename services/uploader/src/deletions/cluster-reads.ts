import type { ClusterSpec } from '@etcd-ops/bus';
import { describeError, isEtcdOpsError, responseTimeout, type KeyValue } from '@etcd-ops/core';
import { countKeysAtRevision, firstKeysAtRevision, readKeysAtRevisions, type EtcdMember } from '@etcd-ops/etcd-client';
import type { ServiceContext } from '@etcd-ops/service-kit';

export type KeyAtRevision = Pick<KeyValue, 'createRevision' | 'modRevision' | 'lease' | 'value'>;

/**
 * Queries the running cluster for information that delete events do not contain. Each method returns undefined if it fails. Keys are latin1
 * text.
 */
export interface ClusterReads {
  /** Reads each key at its revision, where 0 means the newest. */
  read(questions: readonly { key: string; revision: number }[]): Promise<(KeyAtRevision | undefined)[] | undefined>;
  /** Counts the keys below a prefix at a revision, where 0 means the newest. */
  count(prefix: string, revision: number): Promise<number | undefined>;
  /** Returns the first few keys below a prefix. */
  firstKeys(prefix: string, revision: number, limit?: number): Promise<string[] | undefined>;
  isLeaseLive(lease: bigint): Promise<boolean | undefined>;
}

/**
 * The total timeout for all etcd requests that examine the deletions in one delta. The delta is already uploaded at that point, but the
 * uploader records its progress only after these requests.
 */
const TIMEOUT_MS = 10_000;
const FIRST_KEYS = 8;

/** Returns a reader that connects at its first request, so that a delta without deletions causes no load on the cluster. */
export function openClusterReads(
  spec: ClusterSpec,
  { etcd, logger }: Pick<ServiceContext, 'etcd' | 'logger'>,
  { clusterId, signal: stop }: { clusterId: bigint; signal: AbortSignal },
): ClusterReads & AsyncDisposable {
  const opened = new AsyncDisposableStack();
  let signal: AbortSignal | undefined;
  let connecting: Promise<EtcdMember | undefined> | undefined;
  const connect = async (options: { signal: AbortSignal }): Promise<EtcdMember | undefined> => {
    const { cluster } = opened.use(await etcd.borrow(spec, options));
    return cluster.clusterId === clusterId ? await cluster.pickForWatch(options) : undefined;
  };
  const ask = async <Answer>(
    question: (member: EtcdMember, options: { signal: AbortSignal }) => Promise<Answer>,
  ): Promise<Answer | undefined> => {
    signal ??= AbortSignal.any([stop, responseTimeout(TIMEOUT_MS)]);
    try {
      const member = await (connecting ??= connect({ signal }));
      return member && (await question(member, { signal }));
    } catch (error) {
      // A cancelled review must not go on without answers, because its delta would count as reviewed.
      if (!isEtcdOpsError(error) || stop.aborted) throw error;
      logger.debug('deletions-unasked', { cluster: spec.name, reason: describeError(error) });
      return undefined;
    }
  };
  const bytesOf = (key: string): Buffer => Buffer.from(key, 'latin1');
  return {
    read: (questions) => {
      const asked = questions.map(({ key, revision }) => ({ key: bytesOf(key), revision }));
      return ask((member, options) => readKeysAtRevisions(member, asked, options));
    },
    count: (prefix, revision) =>
      ask((member, options) => countKeysAtRevision(member, { prefix: bytesOf(prefix), revision }, options)),
    firstKeys: (prefix, revision, limit = FIRST_KEYS) =>
      ask(async (member, options) => {
        const found = await firstKeysAtRevision(member, { prefix: bytesOf(prefix), revision, limit }, options);
        return found.map((key) => key.toString('latin1'));
      }),
    isLeaseLive: (lease) =>
      ask(async (member, options) => (await member.leaseTimeToLive(lease, options)).ttlSeconds > 0),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}
