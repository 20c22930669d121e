import { setTimeout as delay } from 'node:timers/promises';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { startCli, type RunningCli } from '../fixture/index.ts';
import { newPage } from './check-pages.ts';

const STOP_MS_MAX = 5_000;

export interface RunningUi extends AsyncDisposable {
  readonly command: RunningCli;
  errors(): string;
  /** Sends a request to the HTTP API; with a body, a POST. */
  send: (path: string, body?: object) => Promise<Response>;
  ask: <Answer>(path: string, body?: object) => Promise<Answer>;
  /** Opens a page, such as `#/restore?cluster=prod`, in a new browser context. */
  open(browser: Browser, fragment: string, options?: BrowserContextOptions): Promise<Page>;
}

/** Starts `etcd-ops ui`, and opens its link. */
export async function startUi(...flags: readonly string[]): Promise<RunningUi> {
  return await startWithUi('ui', ...flags);
}

/** Starts a command that prints the link of a console, and opens that. */
export async function startWithUi(...flags: readonly string[]): Promise<RunningUi> {
  return await enterUi(startCli(flags));
}

/** Signs in to the console of a started command, and stops that command in the end. */
export async function enterUi(started: RunningCli): Promise<RunningUi> {
  await using opened = new AsyncDisposableStack();
  const ui = opened.use(started);
  // Let the command exit cleanly. It then saves its compiled code, which halves the start time of the next command.
  opened.defer(async () => void (await Promise.race([ui.stop(), delay(STOP_MS_MAX, undefined, { ref: false })])));
  const link = await ui.until(() => /http:\S+\?\S+/.exec(ui.output())?.[0] ?? false);
  const { origin } = new URL(link);
  const cookie = (await fetch(link, { redirect: 'manual' })).headers.get('set-cookie')!.split(';')[0]!;
  const send = async (path: string, body?: object): Promise<Response> =>
    await fetch(`${origin}/api/v1/${path}`, {
      headers: { cookie, 'content-type': 'application/json' },
      ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
    });
  const kept = opened.move();
  return {
    command: ui,
    errors: () => ui.errors(),
    send,
    ask: async <Answer>(path: string, body?: object) => (await (await send(path, body)).json()) as Answer,
    open: async (browser, fragment, options = {}) => {
      const page = await newPage(browser, options);
      const [name = '', value = ''] = cookie.split('=');
      await page.context().addCookies([{ name, value, url: origin }]);

      await page.goto(`${origin}/${fragment}`);
      await page.getByRole('heading', { level: 1 }).waitFor();
      return page;
    },
    [Symbol.asyncDispose]: async () => await kept.disposeAsync(),
  };
}
