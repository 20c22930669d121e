import { EtcdOpsError, loadUndelete, type Kubernetes, type Moment, type PastWords } from '@etcd-ops/core';
import type { Selection } from '@etcd-ops/http-api';

export const REGISTRY_PREFIXES = ['/registry'];
/** The answer is in memory three times while a restorer encodes it. */
const SENT_BYTES_MAX = 64 * 1024 ** 2;

/** The part of a moment from which keys are brought back. */
export type PastMoment = Pick<Moment, 'get' | 'range' | 'versions' | 'leaseTtlSeconds'> & {
  facts: Pick<Moment['facts'], 'revision' | 'timeline'>;
};

/** Selected keys of a moment as JSON, in ascending order. Keys and values are in base64, ids of leases in decimal digits. */
export interface SentPast {
  facts: PastMoment['facts'];
  keys: { key: string; value: string; modRevision: number; lease: string }[];
  /** By lease; absent where no backup has the TTL. */
  ttlSeconds: Record<string, number | undefined>;
}

interface PastOptions {
  select: Selection;
  kubernetes: Kubernetes;
}

type Undelete = Awaited<ReturnType<typeof loadUndelete>>;

/** Reads the selected keys, and the objects of their namespaces. */
export async function selectedPast(
  then: PastMoment,
  { select, kubernetes, memory }: PastOptions & { memory: { take: (bytes: number) => void } },
): ReturnType<Undelete['collectPast']> {
  const { collectPast, selectPast } = await loadUndelete();
  // The schema of requests has exactly one way to select.
  const selected = selectPast({ ...pastWords(select), registryPrefixes: REGISTRY_PREFIXES }, kubernetes)!;
  return await collectPast(then, selected, { memory });
}

/**
 * Encodes the selected keys for a console that reaches the running cluster, but not the backups.
 * @throws EtcdOpsError LIMIT_EXCEEDED, PLANS_BUSY
 */
export async function sendPast(then: PastMoment, options: PastOptions): Promise<SentPast> {
  using memory = (await loadUndelete()).SERVICE_PLANS.begin();
  const past = await selectedPast(then, { ...options, memory });
  if (past.reduce((sum, { key, value }) => sum + key.length + value.length, 0) > SENT_BYTES_MAX) throw tooLarge();
  const { revision, timeline } = then.facts;
  const leases = new Set(past.map(({ lease }) => lease).filter((lease) => lease !== 0n));
  return {
    facts: { revision, ...(timeline === undefined ? {} : { timeline }) },
    keys: past
      .toSorted((left, right) => Buffer.compare(left.key, right.key))
      .map(({ key, value, modRevision, lease }) => ({
        key: key.toString('base64'),
        value: value.toString('base64'),
        modRevision,
        lease: String(lease),
      })),
    ttlSeconds: Object.fromEntries([...leases].map((lease) => [String(lease), then.leaseTtlSeconds(lease)])),
  };
}

/** Returns a moment that has only the keys of `sendPast`. It gives the same plan for the same selection. */
export function receivePast({ facts, keys, ttlSeconds }: SentPast): PastMoment {
  const pairs = keys.map(({ key, value, modRevision, lease }) => ({
    key: Buffer.from(key, 'base64'),
    value: Buffer.from(value, 'base64'),
    modRevision,
    lease: BigInt(lease),
    // A plan reads neither.
    createRevision: 0,
    version: 0,
  }));
  const byKey = new Map(pairs.map((pair) => [pair.key.toString('latin1'), pair]));
  /** Returns the index of the first key that is not below a bound. */
  const indexOf = (bound: Uint8Array): number => {
    let [low, high] = [0, pairs.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (Buffer.compare(pairs[middle]!.key, bound) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  return {
    facts,
    get: async (key) => byKey.get(Buffer.from(key).toString('latin1')),
    async *range({ from, to } = {}) {
      yield* pairs.slice(from === undefined ? 0 : indexOf(from), to === undefined ? undefined : indexOf(to));
    },
    // The sender has already replaced objects that were being deleted by their earlier versions.
    async *versions() {},
    leaseTtlSeconds: (lease) => ttlSeconds[String(lease)],
  };
}

function pastWords(select: Selection): Partial<PastWords> {
  if ('namespace' in select) return { namespaces: [select.namespace], kinds: select.kinds };
  if ('keys' in select) return { keys: select.keys };
  return 'key' in select ? { keys: [select.key] } : { prefix: select.prefix };
}

function tooLarge(): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: `The selected keys have more than ${SENT_BYTES_MAX / 1024 ** 2} MiB, the limit for sending them to a console`,
    remedy: 'Choose a namespace or a longer prefix, or run `etcd-ops undelete`.',
  });
}
