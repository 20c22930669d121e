import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import type { z } from 'zod';
import type { Bus } from '../connection.ts';
import { apiSubject } from '../names.ts';
import { callApi } from './call-api.ts';

/** A read fails after this many consecutive lost replies. Requesting the same page again is harmless. */
const ATTEMPTS_MAX = 3;

export interface PageOptions<Page extends AnyPage> {
  answer: z.ZodType<Page>;
  signal?: AbortSignal | undefined;
  /** Called while the restorer is still preparing the answer, for example by restoring the requested revision. */
  onProgress?:
    | ((phase: string, bytesDone: number, bytesTotal: number, progress: NonNullable<Page['progress']>) => void)
    | undefined;
}

interface AnyPage {
  /** The full subject on which the next page is requested. */
  next?: string;
  /** Set on a page that has no content and only reports progress. */
  progress?: { phase: string; bytesDone: number; bytesTotal: number };
}

/**
 * Sends a request to `etcdops.<endpoint>` and yields the pages of the reply. The restore service keeps the remaining pages available for a
 * minute.
 */
export async function* readPages<Page extends AnyPage>(
  bus: Bus,
  endpoint: string,
  request: object,
  { answer, signal, onProgress }: PageOptions<Page>,
): AsyncGenerator<Page, void, undefined> {
  let page = await callApi(bus, endpoint, request, { answer });
  for (;;) {
    signal?.throwIfAborted();
    const { next, progress } = page;
    if (progress === undefined) yield page;
    else onProgress?.(progress.phase, progress.bytesDone, progress.bytesTotal, progress);
    if (next === undefined) return;
    // `callApi` adds the prefix `etcdops.` again.
    page = await requestNextPage(bus, next.slice(apiSubject('').length), answer);
  }
}

async function requestNextPage<Page>(bus: Bus, endpoint: string, answer: z.ZodType<Page>): Promise<Page> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await callApi(bus, endpoint, {}, { answer });
    } catch (error) {
      if (!isEtcdOpsError(error, 'BUS_UNREACHABLE')) throw error;
      if (attempt === ATTEMPTS_MAX) throw restorerGoneError(error);
    }
  }
}

function restorerGoneError(cause: unknown): EtcdOpsError {
  return new EtcdOpsError('BUS_UNREACHABLE', {
    message: {
      en: 'The restorer service that was reading the backups has stopped responding',
      zh: '正在读取备份的 restorer 不再响应',
    },
    remedy: {
      en: 'Run the command again. Another instance of the restorer service will read the backups from the beginning.',
      zh: '请重新执行命令，另一个 restorer 会从头读取备份。',
    },
    cause,
  });
}

/** Joins entries that were split to fit into NATS messages. The base64 parts can be concatenated, because only the last has padding. */
export async function* joinEntries<Entry extends { continues?: true }>(
  entries: AsyncIterable<Entry>,
  ...fields: readonly (keyof Entry & string)[]
): AsyncGenerator<Entry, void, undefined> {
  let unfinished: Entry | undefined;
  for await (const entry of entries) {
    const joined: Entry = unfinished === undefined ? entry : appendFields(unfinished, entry, fields);
    unfinished = entry.continues === true ? joined : undefined;
    if (unfinished === undefined) yield joined;
  }
}

/** Returns `unfinished` with the text of `part` appended to each of the named fields. */
function appendFields<Entry extends object>(
  unfinished: Entry,
  part: Entry,
  fields: readonly (keyof Entry & string)[],
): Entry {
  const texts = fields.flatMap((name) => {
    const [before, after] = [unfinished[name], part[name]];
    if (typeof after !== 'string') return [];
    return [[name, typeof before === 'string' ? before + after : after]];
  });
  return { ...unfinished, ...Object.fromEntries(texts) };
}
