import { historyAnswerSchema, readPages, type MomentDescription } from '@etcd-ops/bus';
import { EtcdOpsError, type MomentFacts, type SentWarnings } from '@etcd-ops/core';
import { sentWarningsIn } from '@etcd-ops/texts';
import type { z } from 'zod';
import { namesObjects, type KeysRequest } from '../selection/select-keys.ts';
import type { RemoteReadContext } from './read-context.ts';
import type { ReadResult } from './read-results.ts';

type Page = Parameters<typeof readPages>[3]['answer'] extends z.ZodType<infer Answer> ? Answer : never;

/**
 * Sends a read over NATS to the restorers, the services that read the backups. It waits for the first page of the answer, which has the
 * metadata, such as the revision. `pages` yields all pages, including the first.
 */
export async function askRestorers<Answer extends Page>(
  { read, answer }: { read: 'get' | 'history' | 'diff' | 'usage'; answer: z.ZodType<Answer> },
  request: KeysRequest & Record<string, unknown>,
  { restorers, signal }: RemoteReadContext,
): Promise<{ first: Answer; pages: AsyncIterable<Answer> }> {
  const { bus, cluster, onOpening, onAnswer } = restorers;
  // The restorer service rejects unknown fields, so fields that do not apply to this request are omitted.
  const message = {
    cluster,
    ...request,
    fromKey: request.fromKey || undefined,
    registryPrefix: namesObjects(request) ? request.registryPrefix : undefined,
  };
  const rest = readPages(bus, read, message, { answer, signal, ...(onOpening && { onProgress: onOpening }) });
  const { value } = await rest.next().finally(onAnswer);
  // `value` is void if the response has no page.
  const first = required(value || undefined);
  async function* pages(): AsyncGenerator<Answer, void, undefined> {
    yield first;
    yield* rest;
  }
  return { first, pages: pages() };
}

export async function* entriesOf<Answer, Entry>(
  pages: AsyncIterable<Answer>,
  list: (page: Answer) => readonly Entry[],
): AsyncGenerator<Entry, void, undefined> {
  for await (const page of pages) yield* list(page);
}

/** @throws EtcdOpsError BUS_MESSAGE_INVALID if a required field is missing from the first page of a response. */
export function required<Fact>(fact: Fact | undefined): Fact {
  if (fact !== undefined) return fact;
  throw new EtcdOpsError('BUS_MESSAGE_INVALID', {
    message: "A required field is missing from the first page of the restorer service's response",
  });
}

/** Shows the warnings in a response to the user. */
export function receiveWarnings(
  { warnings = [], warningFacts }: Partial<SentWarnings>,
  { onHint }: RemoteReadContext,
): void {
  const chinese = sentWarningsIn('zh', { warnings, warningFacts });
  for (const [index, en] of warnings.entries()) onHint?.({ en, zh: chinese[index] ?? en });
}

/** Returns the metadata of the point in time that the restorer service has opened, and shows its warnings to the user. */
export function receiveMoment(sent: MomentDescription | undefined, context: RemoteReadContext): MomentFacts {
  const { reached, warnings, warningFacts, ...moment } = required(sent);
  receiveWarnings({ warnings, warningFacts }, context);
  return {
    ...moment,
    source: `${moment.cluster}, timeline ${moment.timeline}`,
    leasesUnknown: [],
    warnings: [],
    ...(reached === undefined ? {} : { observedMs: Date.parse(reached) }),
  };
}

/**
 * Returns a function that checks whether an empty result is due to a typo. The function reports a hint if the key, object or namespace that
 * the user specified appears nowhere in the history.
 */
export function missingExplainer(
  request: KeysRequest & { destination?: string },
  context: RemoteReadContext,
): ReadResult['explainMissing'] {
  return async ({ isEmpty }) => {
    const { key, end, fromKey, namespace, kind, objectName, registryPrefix, destination } = request;
    const isOneKey = key !== undefined && end === undefined && fromKey !== true;
    // A kind such as `deployment/web` names an object too.
    const names = [...(objectName ?? []), ...(kind?.filter((word) => word.includes('/')) ?? [])];
    // Only a single key, an object name or a namespace can be checked for a typo.
    if (!isEmpty || (!isOneKey && names.length === 0 && namespace === undefined)) return;
    const named = names.length === 0 ? { key, namespace } : { namespace, kind, objectName };
    const history = { read: 'history' as const, answer: historyAnswerSchema };
    const { pages } = await askRestorers(history, { ...named, registryPrefix, destination }, context);
    // One entry in the whole history is enough to show that the name exists.
    for await (const _ of entriesOf(pages, (page) => page.history)) return;
    const what = key ?? (names.length === 0 ? namespace! : names).join(', ');
    context.onHint?.({
      en: `"${what}" was not found on the newest timeline (backup history). Check the spelling, and the name of the cluster.`,
      zh: `最新的时间线中找不到 "${what}"。请检查拼写与集群名称。`,
    });
  };
}

export function decodeValue(base64: string | undefined): Buffer | undefined {
  return base64 === undefined ? undefined : Buffer.from(base64, 'base64');
}

/** Decodes a lease id from a NATS message, where it is an unsigned hexadecimal number. */
export function decodeLease(hex: string | undefined): bigint {
  return hex === undefined ? 0n : BigInt.asIntN(64, BigInt(`0x${hex}`));
}
