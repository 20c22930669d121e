/**
 * Measures `etcd-ops ui` on a backup chain of more than 1 GB: the first load, and paging through the keys of an opened point in time.
 *
 *     bin/bench console-keys [--keys 1000000] [--runs 5]
 *
 * Every run reads a different point in time, so no response comes from a cache. Like the page, it compares that state with the newest one.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { spawnGuarded, tempDir } from '@etcd-ops/local-servers';
import { openBrowser } from '@etcd-ops/test';
import { describeLoads, describeTimes, loadPage, untilDrawn, type Page } from './console/page-load.ts';
import { makeData } from './engine-data.ts';
import { until } from './scale/process-facts.ts';

const { values } = parseArgs({
  options: { keys: { type: 'string', default: '1000000' }, runs: { type: 'string', default: '5' } },
});
const [keys, runs] = [Number(values.keys), Number(values.runs)];
const PROGRAM = join(import.meta.dirname, '..', '..', 'bin', 'etcd-ops');
const FOLDER = '/registry/bench/';
const SHAPE = { name: 'keys', keys, fullRows: keys, valueBytes: 1_000 };
const DELTAS = { deltas: 10, deltaRows: Math.ceil(keys / 20), deltaValueBytes: 1_000 };
/** The distance between the revisions that consecutive runs read, and between the first run's revision and the newest revision. */
const STEP_REVISIONS = Math.ceil(keys / 200);
const WAIT_MS = 120_000;

await using opened = new AsyncDisposableStack();
const dir = opened.use(tempDir('etcd-ops-console-'));
const { bucket, cluster, revision, fullBytes, deltaBytes } = await makeData(dir.path, { ...SHAPE, ...DELTAS });
const flags = ['--bucket', bucket, '--cluster-name', cluster, '--cache-dir', dir.file('cache')];
const ui = await spawnGuarded(PROGRAM, ['ui', ...flags], { env: process.env });
opened.defer(async () => await ui.stop(10_000));
await until(() => ui.log().includes('?link='), { timeoutMs: WAIT_MS, message: () => ui.log() });
const link = new URL(/http:\S+/.exec(ui.log())![0]);
const cookie = (await fetch(link, { redirect: 'manual' })).headers.get('set-cookie')!.split(';')[0]!;
const browser = opened.use(await openBrowser());
const newest = `${revision}@1`;
let moments = 0;

console.log(
  `${new Date().toISOString()}: ${keys} keys in a chain of ${((fullBytes + deltaBytes) / 1e9).toFixed(2)} GB`,
);
console.log(
  `  timeline page  | ${await describeLoads(browser, { url: link.origin, cookie, usable: '[role=slider]' }, runs)}`,
);
console.log(`  opening        | ${(await timed(async () => await open(newest))).toFixed(0)} ms`);
const nodeOf = (key: string): string => Buffer.from(key).toString('base64url');
const middle = `${FOLDER}${String(Math.floor(keys / 2)).padStart(9, '0')}`;
const counts = 'if-quick';
await measure('top, by key', 'tree', { by: 'key', counts });
await measure('top, by object', 'tree', { by: 'object', counts });
await measure('its counts', 'tree', { by: 'key' });
await measure('first page', 'tree', { node: nodeOf(FOLDER), counts });
await measure('middle page', 'tree', { node: nodeOf(FOLDER), after: nodeOf(middle), counts });
await measure('value', 'value', { key: middle });
await measureTree();

async function ask(moment: string, path: string): Promise<{ state?: string }> {
  const answer = await fetch(`${link.origin}/api/v1/clusters/${cluster}/moments/${moment}/${path}`, {
    headers: { cookie },
  });
  if (!answer.ok) throw new Error(await answer.text());
  return (await answer.json()) as { state?: string };
}

async function open(moment: string): Promise<void> {
  const isOpen = async (): Promise<boolean> => (await ask(moment, '')).state === 'open';
  await until(isOpen, { timeoutMs: WAIT_MS, message: () => `${moment} did not open` });
}

/** Opens a point in time that no run has read yet. */
async function nextMoment(run: number): Promise<string> {
  const moment = `${revision - (run + 1) * STEP_REVISIONS - moments++}@1`;
  await open(moment);
  return moment;
}

async function measure(what: string, route: string, query: Record<string, string>): Promise<void> {
  const path = `${route}?${new URLSearchParams({ ...query, since: newest }).toString()}`;
  const times: number[] = [];
  for (let run = 0; run < runs; run++) {
    const moment = await nextMoment(run);
    times.push(await timed(async () => await ask(moment, path)));
  }
  console.log(`  ${what.padEnd(14)} | ${describeTimes(times)}`);
}

/**
 * Measures the time from the key press that opens the folder of all keys until its rows are drawn, while the server still counts the parent
 * folders.
 */
async function measureTree(): Promise<void> {
  const times: number[] = [];
  for (let run = 0; run < runs; run++) {
    const url = `${link.origin}/#/keys?cluster=${cluster}&at=${await nextMoment(run)}`;
    await using load = await loadPage(browser, { url, cookie, usable: '[role=treeitem]' });
    const { page } = load;
    await page.getByRole('button', { name: 'By raw key' }).click();
    await page.getByRole('treeitem', { name: '/registry/' }).click();
    await page.getByRole('treeitem', { name: 'bench/' }).focus();
    const openFolder = async (): Promise<void> => {
      await page.keyboard.press('Enter');
      await untilDrawn(page, '[role=treeitem][aria-level="3"]');
    };
    times.push(await timed(openFolder));
    await untilCounted(page);
  }
  console.log(`  page, drawn    | ${describeTimes(times)}`);
}

/** Waits until the server has finished counting keys, so that the counting does not slow down the next run. */
async function untilCounted(page: Page): Promise<void> {
  await page.getByText('counting').first().waitFor({ state: 'detached', timeout: WAIT_MS });
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return performance.now() - beganMs;
}
