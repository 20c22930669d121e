import type { ClusterSpec } from '@etcd-ops/bus';
import { describeError, isEtcdOpsError, type KeyValue } from '@etcd-ops/core';
import { countKeysAtRevision, firstKeysAtRevision, readKeysAtRevisions, type EtcdMember } from '@etcd-ops/etcd-client';
import type { ServiceContext } from '@etcd-ops/service-kit';

export type KeyAtRevision = Pick<KeyValue, 'createRevision' | 'modRevision' | 'lease' | 'value'>;

/** What a tombstone does not tell and the running cluster still knows. An answer is undefined where it does not. Keys are latin1 text. */
export interface ClusterReads {
  /** The revision 0 is the newest. */
  read(questions: readonly { key: string; revision: number }[]): Promise<(KeyAtRevision | undefined)[] | undefined>;
  /** @param revision 0: the newest. */
  count(prefix: string, revision: number): Promise<number | undefined>;
  /** A few keys with which a prefix begins. */
  firstKeys(prefix: string, revision: number, limit?: number): Promise<string[] | undefined>;
  isLeaseLive(lease: bigint): Promise<boolean | undefined>;
}

/** For all questions about one delta. The delta is stored already, but its position waits. */
const ASKING_MS_MAX = 10_000;
const FIRST_KEYS = 8;

/** Connects with the first question, so a delta without removals costs the cluster nothing. */
export function askCluster(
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
    signal ??= AbortSignal.any([stop, AbortSignal.timeout(ASKING_MS_MAX)]);
    try {
      const member = await (connecting ??= connect({ signal }));
      return member && (await question(member, { signal }));
    } catch (error) {
      if (!isEtcdOpsError(error)) throw error;
      logger.debug(
        { cluster: spec.name, reason: describeError(error) },
        'Could not ask the cluster about deleted keys',
      );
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
