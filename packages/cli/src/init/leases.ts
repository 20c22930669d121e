import { isLiveWriter, listWriters, mayReturn, readWriters, type ObjectStore, type WriterEntry } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { tell } from '../output/say.ts';
import type { InitContext } from './init-context.ts';

/** Reads the writer records of the daemons that hold or have held the repository's lease. */
export async function readLeases(store: ObjectStore, cluster: string, signal: AbortSignal): Promise<WriterEntry[]> {
  const entries = await readWriters(store, cluster, await listWriters(store, cluster, { signal }), { signal });
  return entries.filter(({ record }) => record.state !== 'claims');
}

/** Returns how much longer a lease keeps other daemons from writing, unless it is renewed. A clean stop leaves time for a restart. */
export function leaseLeftMs(entry: WriterEntry, nowMs: number): number {
  if (!isLiveWriter(entry, nowMs) && !mayReturn(entry, nowMs)) return 0;
  const { state, graceMs = 0, ttlMs } = entry.record;
  return (state === 'ended' ? graceMs : ttlMs) - Math.max(0, nowMs - entry.modifiedAtMs);
}

/** Prints what `init` waits for, and for how long at most. */
export function tellWait({ given }: Pick<InitContext, 'given'>, { en, zh }: LocalizedText, timeoutMs: number): void {
  if (given.output === 'json') return;
  const seconds = Math.ceil(timeoutMs / 1_000);
  tell({ en: `Waiting up to ${seconds} s ${en} ...`, zh: `正在等待${zh}（最多 ${seconds} 秒）……` });
}
