import { EtcdOpsError, monotonicMs } from '@etcd-ops/core';
import type { PageContent } from './read-parts.ts';

export interface ReadProgress {
  phase: string;
  bytesDone: number;
  bytesTotal: number;
  /** The number of keys written so far. It is set while an undelete or a rollback is writing. */
  keysDone?: number;
  keysTotal?: number;
}

export interface NumberedPage {
  content: PageContent;
  isLast: boolean;
}

/** Creates the pages of one reply on demand. The most recent page stays available, in case the message that contained it was lost. */
export class PagedRead implements AsyncDisposable {
  /** When a page was last requested or became ready. */
  usedMs = 0;
  /** True while a page is being prepared. */
  isBusy = false;
  progress: ReadProgress = { phase: 'plan', bytesDone: 0, bytesTotal: 0 };
  readonly #pages: AsyncGenerator<PageContent, void, undefined>;
  #number = -1;
  #page: Promise<NumberedPage> | undefined;
  /** The next page, which is read ahead to find out whether the current page is the last. */
  #following: IteratorResult<PageContent, void> | undefined;

  constructor(pages: AsyncGenerator<PageContent, void, undefined>) {
    this.#pages = pages;
  }

  /** @throws EtcdOpsError USAGE for a page that is neither the current one nor the next. */
  page(number: number): Promise<NumberedPage> {
    if (number === this.#number + 1) {
      this.#number = number;
      this.isBusy = true;
      this.#page = this.#next(this.#page).finally(() => {
        this.isBusy = false;
        this.usedMs = monotonicMs();
      });
      // Avoid an unhandled rejection if the client has stopped waiting. The client gets the error when it requests the page again.
      this.#page.catch(() => undefined);
    }
    if (number !== this.#number || this.#page === undefined) throw noSuchPage();
    return this.#page;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#page?.catch(() => undefined);
    await this.#pages.return();
  }

  async #next(before: Promise<NumberedPage> | undefined): Promise<NumberedPage> {
    await before;
    const current = this.#following ?? (await this.#pages.next());
    if (current.done === true) throw noSuchPage();
    this.#following = await this.#pages.next();
    return { content: current.value, isLast: this.#following.done === true };
  }
}

export function noSuchPage(): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: { en: 'This page of the results is no longer available', zh: '该页已失效' },
    remedy: {
      en: 'Request the first page again. Each page is kept for only one minute.',
      zh: '请从第一页重新请求：每页只保留一分钟。',
    },
  });
}
