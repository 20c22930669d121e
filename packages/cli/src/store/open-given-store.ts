import { EtcdOpsError, openStore, storeAsOf, type OpenedStore, type StoreSpec } from '@etcd-ops/core';
import type { AsOfOptions } from '../options/as-of-option.ts';
import type { ProgressMode } from '../output/progress-line.ts';
import { StoreProgress } from './store-progress.ts';

/** Timeout for the store's first response. It is short, because a user is waiting and a wrong address never answers. */
const FIRST_ANSWER_MS = 2_000;
/** The store's clock may be this far ahead of the local clock. */
const CLOCK_SKEW_MS = 15 * 60_000;

/**
 * Opens a store for an interactive command. If the store is unreachable, the command fails within seconds, whereas a service would keep
 * waiting. With --store-as-of, it returns a view of a versioned bucket as it was at that time.
 * @throws EtcdOpsError USAGE or CONFIG_INVALID when it cannot be read as of the given time.
 */
export async function openGivenStore(
  spec: StoreSpec,
  { storeAsOf: asOfMs, progress, output }: AsOfOptions & { progress?: ProgressMode; output?: string } = {},
): Promise<OpenedStore> {
  if (asOfMs !== undefined && asOfMs - Date.now() > CLOCK_SKEW_MS) {
    throw futureTimeError(new Date(asOfMs).toISOString());
  }
  // Outside a terminal, show no progress if the command has no --progress flag, because the user could not turn it off. With JSON output,
  // progress is also off by default, because a script may parse both output streams as JSON.
  const isOffByDefault = progress === undefined || (progress === 'auto' && output === 'json');
  const mode = isOffByDefault && !process.stderr.isTTY ? 'none' : (progress ?? 'auto');
  const meter = spec.provider === 'Local' || mode === 'none' ? undefined : new StoreProgress(process.stderr, mode);
  const store = await openStore(spec, { meter, firstAnswerMs: FIRST_ANSWER_MS });
  return asOfMs === undefined ? store : await storeAsOf(store, asOfMs);
}

function futureTimeError(time: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: { en: `--store-as-of ${time} is in the future`, zh: `--store-as-of ${time} 是未来的时间` },
    remedy: {
      en: 'Check the date and the time zone; a time that ends in Z is UTC.',
      zh: '请检查日期与时区；以 Z 结尾的时间是 UTC。',
    },
  });
}
