import type { openBrowser } from '@etcd-ops/test';
import { median } from '../timed-run.ts';

export type Browser = Awaited<ReturnType<typeof openBrowser>>;
export type Page = Awaited<ReturnType<Browser['newPage']>>;

export interface PageAddress {
  url: string;
  /** `name=value`. */
  cookie: string;
  /** CSS selector of an element that the usable page has. */
  usable: string;
}

export interface PageLoad extends AsyncDisposable {
  page: Page;
  ms: number;
  /** The transferred size of all responses, including their headers. */
  bytes: number;
}

/** Opens a page in a new browser context, without a cache, and waits until it is drawn. */
export async function loadPage(browser: Browser, { url, cookie, usable }: PageAddress): Promise<PageLoad> {
  const context = await browser.newContext({ locale: 'en-GB', viewport: { width: 1440, height: 900 } });
  const [name, value] = cookie.split('=') as [string, string];
  await context.addCookies([{ name, value, url: new URL(url).origin }]);
  const page = await context.newPage();
  const devtools = await context.newCDPSession(page);
  let bytes = 0;
  devtools.on('Network.loadingFinished', ({ encodedDataLength }) => (bytes += encodedDataLength));
  await devtools.send('Network.enable');
  const beganMs = performance.now();
  await page.goto(url, { waitUntil: 'commit' });
  await untilDrawn(page, usable);
  return { page, ms: performance.now() - beganMs, bytes, [Symbol.asyncDispose]: async () => await context.close() };
}

/** Waits inside the page until an element is drawn. Playwright's locators poll with pauses of up to 0.5 s, which would distort the time. */
export async function untilDrawn(page: Page, selector: string): Promise<void> {
  await page.evaluate(`new Promise((resolve) => {
    const look = () => document.querySelector(${JSON.stringify(selector)}) === null ? requestAnimationFrame(look) : setTimeout(resolve);
    requestAnimationFrame(look);
  })`);
}

/** Loads a page several times; returns a line with its times and size. */
export async function describeLoads(browser: Browser, address: PageAddress, runs: number): Promise<string> {
  const loads: Pick<PageLoad, 'ms' | 'bytes'>[] = [];
  for (let run = 0; run < runs; run++) {
    await using load = await loadPage(browser, address);
    loads.push(load);
  }
  const size = median(loads.map(({ bytes }) => bytes)) / 1_000;
  return `${describeTimes(loads.map(({ ms }) => ms))}, ${size.toFixed(0)} kB`;
}

export function describeTimes(times: readonly number[]): string {
  return `median ${median(times).toFixed(0)} ms (${times.map((ms) => ms.toFixed(0)).join(' ')})`;
}
