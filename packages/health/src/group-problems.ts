import { createHash } from 'node:crypto';
import type { ClusterReport, ProblemGroup, StoreLocation } from '@etcd-ops/bus';
import { isStoreOutageCode, renderOn } from '@etcd-ops/core';
import { formatCount, type Language } from '@etcd-ops/texts';
import { adviceWithLead } from './problems/problem-kind.ts';
import { kindOf, type HealthProblem } from './problems/problem.ts';

type Stores = Partial<Pick<ClusterReport, 'store' | 'storeOutage' | 'destinations' | 'failures'>>;

/** The error codes for failures of NATS or of a service's host, which affect all clusters. */
const SERVICE_CODES = new Set(['BUS_UNREACHABLE', 'BUS_FAILED', 'SPOOL_FULL', 'MEMORY_FULL', 'DISK_FAILED']);
/** Failures with one of these codes are grouped by the code alone, whichever task or cluster has them. */
const ALIKE_CODES = /^(?:ETCD|IDENTITY|SECRET)_/;

/**
 * Returns the key by which a fleet's problems are grouped, so that 30 clusters with the same problem are shown once. If `isOneCause` is
 * true, the problems in the group share a cause, such as a store that is down. Otherwise the problems only have the same error code or the
 * same text.
 */
export function groupOf(problem: HealthProblem, stores: Stores = {}): ProblemGroup {
  const { id, facts } = problem;
  const failure: { code: string; of?: string } | undefined = 'failure' in facts ? facts.failure : undefined;
  const errorCode = id === 'repository-gone' ? 'REPOSITORY_GONE' : (failure?.code ?? '');
  const store = /^(?:STORE_|REPOSITORY_GONE)/.test(errorCode)
    ? failedStore({ ...failure, code: errorCode }, stores)
    : undefined;
  if (store !== undefined) {
    const { bucket, server } = store;
    // An outage affects the whole server. Any other error, such as a denied access, is grouped by its bucket and its code.
    if (isStoreOutageCode(errorCode)) {
      return { key: `store/${server ?? bucket}`, isOneCause: true, store: server ?? bucket };
    }
    const name = server === undefined ? bucket : `${bucket} (${server})`;
    return { key: `store/${name}/${errorCode}`, isOneCause: true, store: name };
  }
  if (SERVICE_CODES.has(errorCode)) return { key: `services/${errorCode}`, isOneCause: true };
  if (ALIKE_CODES.test(errorCode)) return { key: `failure/${errorCode}`, isOneCause: false };
  // An outage of many clusters stays one message, although each has its own address. A wrong address must be corrected for each cluster.
  const isOutage = problem.id === 'etcd-unreachable' && problem.facts.isNeverReached !== true;
  const texts = kindOf(id).describe(isOutage ? { ...facts, reason: undefined } : facts);
  const advice = renderOn(adviceWithLead(texts));
  const textHash = createHash('sha256').update(JSON.stringify([texts.message.en, advice.en, texts.command]));
  // If changes are not uploaded and no failure is recorded, the cause is the same in all clusters: the uploader services are behind.
  return {
    key: `${id}/${textHash.digest('hex').slice(0, 12)}`,
    isOneCause: id === 'not-stored' && failure === undefined,
  };
}

/** Returns the store that caused a failure. For a copy, that is its destination, unless the primary store has the same error. */
function failedStore({ code, of = '' }: { code: string; of?: string }, stores: Stores): StoreLocation | undefined {
  const { store, storeOutage, destinations, failures = [] } = stores;
  // `of` names the failed task. For a copy, the name of the destination follows after a dot or a space.
  const [kind, destination] = of.split(/[. ]/);
  const primaryFailsToo =
    storeOutage?.code === code || failures.some((one) => one.code === code && !one.of.startsWith('copy'));
  return kind !== 'copy' || primaryFailsToo ? store : destinations?.find(({ name }) => name === destination)?.store;
}

/** Returns a text such as `30 clusters with the store s3://eu (a, b and 28 more)`, with the names that fit, and at least one. */
export function describeClusters(
  clusters: readonly string[],
  { store, language, lengthMax }: { store?: string | undefined; language: Language; lengthMax: number },
): string {
  const names = [...new Set(clusters)].toSorted();
  let length = 0;
  // The 2 is for the separator.
  const shown = names.filter((name, index) => (length += name.length + 2) <= lengthMax || index === 0);
  const [count, rest] = [formatCount(names.length), names.length - shown.length];
  const where =
    store === undefined ? { en: '', zh: '' } : { en: ` with the store ${store}`, zh: `使用存储 ${store} 的 ` };
  const more = rest === 0 ? { en: '', zh: '' } : { en: ` and ${formatCount(rest)} more`, zh: ' 等' };
  return {
    en: `${count} clusters${where.en} (${shown.join(', ')}${more.en})`,
    zh: `${where.zh}${count} 个集群（${shown.join('、')}${more.zh}）`,
  }[language];
}
