import { namesObjects, type KeysRequest } from '@etcd-ops/actions/selection';
import type { Bus, MomentDescription } from '@etcd-ops/bus';
import { EtcdOpsError, type MomentFacts } from '@etcd-ops/core';
import { inboxRole, natsAccess, requestOptions } from '@etcd-ops/daemon';
import { sentWarningsIn, terminalLanguage } from '@etcd-ops/texts';
import type { MomentOptions } from '../options/moment-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import { ProgressLine, type ProgressMode } from '../output/progress-line.ts';
import { say } from '../output/say.ts';
import type { MomentWord } from '@etcd-ops/texts/parse';
import type { Restorers } from '@etcd-ops/actions/reads';

export interface RemoteOptions extends RemoteReadOptions {
  clusterName: string;
  destination?: string;
  progress: ProgressMode;
}

/** Everything that a request for a read needs, for the time of one command. */
export interface RemoteReader extends AsyncDisposable {
  bus: Bus;
  cluster: { cluster: string; destination?: string };
  onProgress: (phase: string, done: number, total: number) => void;
  clearProgress: () => void;
}

/** Connects to the restorers that --nats names. */
export async function connectReader(options: RemoteOptions): Promise<RemoteReader> {
  const asked = requestOptions(options);
  const access = natsAccess(asked);
  if (access === undefined) {
    throw new EtcdOpsError('USAGE', {
      message: { en: '--nats names no server', zh: '--nats 没有指明服务器' },
    });
  }
  // Loaded only now, as in run-get.ts.
  const { connectBus, inboxPrefix } = await import('@etcd-ops/bus');
  const role = inboxRole(asked, 'reader-ops');
  const prefix = role === undefined ? {} : { inboxPrefix: inboxPrefix(role) };
  const bus = await connectBus({ ...access, name: 'etcd-ops read', ...prefix });
  const line = new ProgressLine(process.stderr, options.progress);
  const { clusterName: cluster, destination } = options;
  return {
    bus,
    cluster: { cluster, ...(destination === undefined ? {} : { destination }) },
    onProgress: (phase, done, total) => line.update(phase, done, total),
    clearProgress: () => line.clear(),
    [Symbol.asyncDispose]: async () => {
      line.clear();
      await bus.close();
    },
  };
}

/** Connects to the restorers that --nats names, until `opened` is disposed. */
export async function connectRestorers(options: RemoteOptions, opened: AsyncDisposableStack): Promise<Restorers> {
  const { bus, onProgress, clearProgress } = opened.use(await connectReader(options));
  return { bus, cluster: options.clusterName, onOpening: onProgress, onAnswer: clearProgress };
}

/** Prints the warnings of a moment that a restorer has opened. */
export function sayWarnings(moment: Pick<MomentDescription, 'warnings' | 'warningFacts'>): void {
  for (const warning of sentWarningsIn(terminalLanguage(), moment)) process.stderr.write(`etcd-ops: ${warning}\n`);
}

/** The fields of a request that select keys. */
export function keysFields(request: KeysRequest): object {
  const { fromKey, registryPrefix, ...words } = request;
  return given({
    ...words,
    fromKey: fromKey || undefined,
    registryPrefix: namesObjects(request) ? registryPrefix : undefined,
  });
}

/** After an empty answer, asks the restorers whether what a request names has ever existed, and prints a hint if not. */
export async function explainMissingRemotely(
  request: KeysRequest,
  options: RemoteOptions,
  signal: AbortSignal,
): Promise<void> {
  const { key, end, fromKey, namespace, kind, objectName, registryPrefix } = request;
  const isOneKey = key !== undefined && end === undefined && fromKey !== true;
  const names = [...(objectName ?? []), ...(kind?.filter((word) => word.includes('/')) ?? [])];
  if (!isOneKey && names.length === 0 && namespace === undefined) return;
  const named =
    names.length === 0 ? { key, namespace, registryPrefix } : { namespace, kind, objectName, registryPrefix };
  await using reader = await connectReader(options);
  const { readRemoteHistory } = await import('./remote-lists.ts');
  const { entries } = await readRemoteHistory(reader, { ...reader.cluster, ...keysFields(named) }, signal);
  for await (const _ of entries) return;
  const what = key ?? (names.length === 0 ? namespace! : names).join(', ');
  say({
    en: `"${what}" is found nowhere on the newest timeline. Check the spelling, and the name of the cluster.`,
    zh: `最新的时间线中找不到 "${what}"。请检查拼写与集群名称。`,
  });
}

/** The fields of a request that select a moment. */
export function momentFields(options: MomentOptions): object {
  const { revision, time, snapshot, beforeDelete, beforeDeletePrefix, timeline, allowOlder } = options;
  const isOlder = allowOlder ? true : undefined;
  // Without a value, it means the selected keys, which is the default of undelete.
  const ofKey = beforeDelete === '' ? undefined : beforeDelete;
  const named = { revision, time: isoTime(time), snapshot, beforeDelete: ofKey, beforeDeletePrefix, timeline };
  const ofObjects = {
    beforeDeleteNamespace: options.beforeDeleteNamespace,
    beforeDeleteSelected: options.beforeDeleteObjects && true,
  };
  return given({ ...named, ...ofObjects, allowOlder: isOlder });
}

/** @throws EtcdOpsError USAGE for `live`: restorers hold no credentials for it. */
export function remoteWord(word: MomentWord): string {
  if (word.kind === 'latest') return word.kind;
  if (word.kind === 'time') return isoTime(word.timeMs)!;
  if (word.kind === 'revision') return `${word.revision}${word.timeline === undefined ? '' : `@${word.timeline}`}`;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: 'Restorers compare backups only, not the live cluster',
      zh: 'restorer 只比较备份，不读取运行中的集群',
    },
    remedy: {
      en: 'Leave --nats away to compare with `live`, and name the repository.',
      zh: '要与 `live` 比较，请去掉 --nats 并指定仓库。',
    },
  });
}

export function isoTime(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : new Date(ms).toISOString();
}

/** Without the fields that are undefined. */
export function given(fields: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** The facts of a moment that a restorer opened. Prints its warnings, as for a local one. */
export function factsOf({ reached, warnings, warningFacts, ...moment }: MomentDescription): MomentFacts {
  for (const warning of sentWarningsIn(terminalLanguage(), { warnings, warningFacts })) {
    process.stderr.write(`etcd-ops: ${warning}\n`);
  }
  return {
    ...moment,
    source: `${moment.cluster}, timeline ${moment.timeline}`,
    leasesUnknown: [],
    warnings: [],
    ...(reached === undefined ? {} : { observedMs: Date.parse(reached) }),
  };
}

export function valueOf(base64: string | undefined): Buffer | undefined {
  return base64 === undefined ? undefined : Buffer.from(base64, 'base64');
}

/** Parses a lease id of a message. */
export function leaseOf(hex: string | undefined): bigint {
  return hex === undefined ? 0n : BigInt.asIntN(64, BigInt(`0x${hex}`));
}
