import { execFile } from 'node:child_process';
import { readFileSync, existsSync, mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, dirname } from 'node:path';
import { promisify } from 'node:util';
import type { Gateway } from '@etcd-ops/gateway';
import { eventually } from '@etcd-ops/test-kit';
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';

const BUILD = join(import.meta.dirname, '..', '..', '..', 'packages', 'console', 'src', 'build-pages.ts');
const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
/** Requests only the violations, because locating every element that passes would take much of the time. */
const ONLY_VIOLATIONS = { resultTypes: ['violations'], selectors: false };
/** The timeout of every wait in a page. A busy machine may take many times as long as an idle one. */
const PATIENCE_MS = 90_000;
/** Retry options for checking a page. A page that is still loading may change during the check, whereas a real defect persists. */
const AT_REST = { timeoutMs: 30_000, intervalMs: 250 };
/** A folder for pictures of every page, to look at. */
const pictures = process.env['ETCD_OPS_TEST_PICTURES'];

interface Axe {
  run(options: object): Promise<{ violations: { id: string; nodes: { html: string }[] }[] }>;
}

/** Returns the folder of the built pages: that of the program under test, or else `folder`, into which they are built. */
export async function builtPages(folder: string): Promise<string> {
  const program = process.env['ETCD_OPS_TEST_PROGRAM'];
  const shipped = program === undefined ? undefined : join(dirname(program), '..', 'dist');
  if (shipped !== undefined && existsSync(join(shipped, 'index.html'))) return shipped;
  await promisify(execFile)(process.execPath, [BUILD, folder]);
  return folder;
}

/** Opens a page that is closed when its test ends. An open page keeps polling and rendering, which would slow down all later tests. */
export async function newPage(browser: Browser, options: BrowserContextOptions = {}): Promise<Page> {
  const context = await browser.newContext({ locale: 'en-GB', timezoneId: 'UTC', ...options });
  context.setDefaultTimeout(PATIENCE_MS);
  onTestFinished(async () => await context.close().catch(() => undefined));
  return await context.newPage();
}

/** Replaces the demo's temporary backup directory in the page's commands with the directory that the manual uses. */
const SHOW_USUAL_BUCKET = String.raw`{
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) texts.currentNode.data = texts.currentNode.data.replace(/\S+etcd-ops-demo-\S+/, '/var/backups/etcd');
}`;

/** Writes an image of the manual into the folder that ETCD_OPS_TEST_IMAGES names, if it is set. */
export async function imageForManual(page: Page, name: string, height?: number): Promise<void> {
  const folder = process.env['ETCD_OPS_TEST_IMAGES'];
  if (folder === undefined) return;
  mkdirSync(folder, { recursive: true });
  await page.evaluate(SHOW_USUAL_BUCKET);
  const size = page.viewportSize()!;
  await page.screenshot({
    path: join(folder, `console-${name}.png`),
    clip: { x: 0, y: 0, width: size.width, height: height ?? size.height },
  });
}

/** Opens the console in a new browser context. Every error in its log fails the test: the security policy reports there. */
export async function openConsole(
  browser: Browser,
  { address, gateway }: { address: string; gateway: Pick<Gateway, 'newLink'> },
  options: BrowserContextOptions = {},
): Promise<{ page: Page; complaints: string[] }> {
  const page = await newPage(browser, options);
  const complaints: string[] = [];
  page.on('console', (message) => message.type() === 'error' && complaints.push(message.text()));
  page.on('pageerror', (error) => complaints.push(String(error)));
  await page.goto(`${address}${gateway.newLink()}`);
  await page.getByRole('heading', { level: 1 }).waitFor();
  return { page, complaints };
}

/**
 * Expects no violation of the rules for accessible pages, enough contrast in the other theme, too, and no scrolling sideways.
 * `inOneTheme` is for a page that another test shows in the other theme at the same width.
 */
export async function checkPage(page: Page, name: string, { inOneTheme = false } = {}): Promise<void> {
  if (pictures !== undefined) await page.screenshot({ path: `${pictures}/${name}.png`, fullPage: true });
  await eventually(async () => {
    const width = await page.evaluate<number>('document.documentElement.scrollWidth');
    expect(width, name).toBeLessThanOrEqual(page.viewportSize()!.width);
  }, AT_REST);
  if ((await page.evaluate('typeof axe')) === 'undefined') await page.evaluate(AXE);
  const [own, other] = (await page.evaluate(`matchMedia('(prefers-color-scheme: dark)').matches`))
    ? (['dark', 'light'] as const)
    : (['light', 'dark'] as const);
  await expectNoViolations(page, {}, name);
  if (inOneTheme) return;
  await page.emulateMedia({ colorScheme: other });
  await expectNoViolations(page, { runOnly: ['color-contrast'] }, `${name}, ${other}`);
  await page.emulateMedia({ colorScheme: own });
}

async function expectNoViolations(page: Page, options: { runOnly?: string[] }, name: string): Promise<void> {
  await eventually(async () => expect(await violationsOf(page, options), name).toEqual([]), AT_REST);
}

async function violationsOf(page: Page, options: { runOnly?: string[] }): Promise<string[]> {
  return await page.evaluate(
    async (given) => {
      const { violations } = await (globalThis as unknown as { axe: Axe }).axe.run(given);
      return violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(' ')}`);
    },
    { ...ONLY_VIOLATIONS, ...options },
  );
}

/** The maximum number of Tab presses. It allows two passes through a page, because loading can move the focus back. */
const STOPS_MAX = 120;
/** Runs in the page. The editor of values stands in a shadow tree. */
const FOCUS_STYLE = `(() => {
  let element = document.activeElement;
  while (element.shadowRoot?.activeElement != null) element = element.shadowRoot.activeElement;
  const shown = element.closest('.cm-editor') ?? element;
  const { left, top, width, height } = shown.getBoundingClientRect();
  const found = shown.getRootNode().elementFromPoint(left + width / 2, top + height / 2);
  const isCovered = found === null || !(shown.contains(found) || found.contains(shown));
  return { outline: getComputedStyle(shown).outlineStyle, isCovered };
})()`;

/**
 * Runs in the page, and ends when it has done what the last key caused: a new address, a timer, and the drawing after them. Browsers
 * handle further keys before all of these, so a key could go to an element that is about to be replaced.
 */
const AFTER_QUEUED_WORK = `(async () => {
  for (let turn = 0; turn < 2; turn++) {
    await new Promise((resolve) => setTimeout(resolve));
    await new Promise((resolve) => {
      const { port1, port2 } = new MessageChannel();
      port1.onmessage = resolve;
      port2.postMessage(0);
    });
  }
})()`;

/** Waits for an element of the page as it is after the last key. */
async function untilShown(page: Page, wanted: Locator): Promise<void> {
  await wanted.first().waitFor();
  await page.evaluate(AFTER_QUEUED_WORK);
  await wanted.first().waitFor();
}

/** Presses Tab until the element has the focus, and expects the focus to be visible there. */
export async function tabTo(page: Page, wanted: Locator): Promise<void> {
  // Tab passes over an element that is disabled while a request is under way.
  await untilShown(page, wanted.and(page.locator(':not(:disabled)')));
  // Finding an element by its role is much slower than a key press, so do it only when the focused element has a matching tag.
  const tags = await wanted.evaluateAll((all: { tagName: string }[]) => all.map(({ tagName }) => tagName));
  for (let stop = 0; stop < STOPS_MAX; stop++) {
    await page.keyboard.press('Tab');
    const tag = await page.evaluate<string>(
      '(document.activeElement.shadowRoot?.activeElement ?? document.activeElement).tagName',
    );
    if (tags.length > 0 && !tags.includes(tag)) continue;
    if (!(await hasFocus(page, wanted))) continue;
    const readStyle = async (): Promise<unknown> => await page.evaluate(FOCUS_STYLE);
    await expect.poll(readStyle, { timeout: AT_REST.timeoutMs }).toEqual({ outline: 'solid', isCovered: false });
    return;
  }
  throw new Error(`Tab does not lead to ${String(wanted)}`);
}

/** Goes to the element with Tab, and presses it, as people without a mouse do. */
export async function pressByKeyboard(page: Page, wanted: Locator, key = 'Enter'): Promise<void> {
  await tabTo(page, wanted);
  await page.keyboard.press(key);
}

/** Goes to the field with Tab unless it has the focus, and types a text in place of its own. */
export async function typeByKeyboard(page: Page, field: Locator, text: string): Promise<void> {
  await untilShown(page, field);
  if (!(await hasFocus(page, field))) await tabTo(page, field);
  await page.keyboard.press('ControlOrMeta+A');
  await (text === '' ? page.keyboard.press('Backspace') : page.keyboard.type(text));
}

/** Opens folders and keys of the tree, each below the one before it. */
export async function openInTree(page: Page, ...names: readonly (string | RegExp)[]): Promise<void> {
  const items = page.getByRole('treeitem');
  await page.getByRole('treeitem', { name: names[0]! }).waitFor();
  if (!(await hasFocus(page, items))) await tabTo(page, items);
  for (const name of names) {
    const item = page.getByRole('treeitem', { name });
    await arrowTo(page, item);
    // The address may have opened it.
    if ((await item.and(page.locator(':focus')).getAttribute('aria-expanded')) !== 'true') {
      await page.keyboard.press('Enter');
    }
  }
}

/** Presses an arrow key until the element has the focus. */
export async function arrowTo(page: Page, wanted: Locator, key = 'ArrowDown'): Promise<void> {
  await wanted.first().waitFor();
  for (let step = 0; step < STOPS_MAX && !(await hasFocus(page, wanted)); step++) {
    await page.evaluate('void (globalThis.lastFocus = document.activeElement)');
    await page.keyboard.press(key);
    // The security policy of the pages does not allow `waitForFunction`.
    const hasMoved = '![globalThis.lastFocus, document.body].includes(document.activeElement)';
    await eventually(async () => (await page.evaluate(hasMoved)) === true);
  }
  expect(await hasFocus(page, wanted), String(wanted)).toBe(true);
}

/** Closes a dialog and presses its button again before the page receives the `close` event, as can happen on a busy machine. */
export async function escapeAndOpenAgain(page: Page, opener: Locator): Promise<void> {
  await page.evaluate(`addEventListener('close', (event) => event.stopPropagation(), { capture: true, once: true })`);
  await page.keyboard.press('Escape');
  expect(await hasFocus(page, opener)).toBe(true);
  await page.keyboard.press('Enter');
}

export async function hasFocus(page: Page, wanted: Locator): Promise<boolean> {
  return (await wanted.and(page.locator(':focus')).count()) > 0;
}
