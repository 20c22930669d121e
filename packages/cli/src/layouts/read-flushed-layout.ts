import { listBackups } from '@etcd-ops/actions/moment';
import type { FlushOptions } from '@etcd-ops/bus';
import type { LayoutOptions } from '../options/layout-options.ts';
import type { ChosenStoreOptions } from '../store/chosen-store.ts';
import { flushCaptured } from '../store/flush-captured.ts';
import { readLayout, type ReadLayout } from './read-layout.ts';

/** Asks the daemon to upload the changes that it has captured so far, and then lists the backups as `readLayout` does. */
export async function readFlushedLayout(
  options: ChosenStoreOptions & LayoutOptions,
  flush: FlushOptions,
): Promise<ReadLayout> {
  return await listBackups({
    flush: () => flushCaptured(options, flush),
    list: () => readLayout(options, flush.signal),
  });
}
