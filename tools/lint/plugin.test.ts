import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../..');
const DEADLINE = 'const endMs = Date.now() + 5;';
const WALL_DEADLINES = [
  DEADLINE,
  'wait({ untilMs: 5 + context.clock.now() });',
  'const beganMs = new Date().getTime(); wait(beganMs + 5);',
  'wait(Math.min(arrivedMs, systemClock.now()) + 5);',
  'const beganMs = Date.now(); while (Date.now() - beganMs < 5) poll();',
  'class Cache { #atMs = Date.now(); age = () => Date.now() - this.#atMs; }',
  'const isOld = () => clock.now() - (last?.atMs ?? 0) > 5; last = { atMs: clock.now() };',
];
const SOUND_DEADLINES = [
  'const endMs = monotonicMs(clock) + 5, dueMs = performance.now() + 5;',
  'save({ expiresAt: new Date(Date.now() + 5).toISOString() });',
  'const isOld = Date.now() - object.modifiedAtMs > 5 || Date.parse(until) < Date.now();',
  '{ const nowMs = Date.now(); } { const nowMs = monotonicMs(); wait(nowMs + 5); }',
  `const text = '${DEADLINE}';`,
];

const PLAIN_TIMEOUTS = [
  'fetch(url, { signal: AbortSignal.timeout(5) });',
  'const limit = globalThis.AbortSignal.timeout;',
  "AbortSignal['timeout'](5);",
  'const { timeout } = AbortSignal;',
  'nc.request(subject, body, { timeout: 5 });',
  'js.publish(subject, body, { timeout });',
  'new Handler({ socketTimeout: LIMIT_MS });',
  'kv.range(keys, { deadline });',
];
const SOUND_TIMEOUTS = [
  'fetch(url, { signal: AbortSignal.any([stop, responseTimeout(5)]) });',
  'nc.request(subject, body, { timeout: stretched(5) });',
  'const { timeout } = options; member.status({ timeoutMs: options.timeout });',
  "const flags = { timeout: duration({}) }, example = { timeout: '60s' };",
];

const RAW_DISKS = [
  "import { tmpdir } from 'node:os'; unpack(tmpdir());",
  'unpack(os.tmpdir());',
  "import { statfs as read } from 'node:fs/promises';",
  "const { statfsSync } = await import('node:fs');",
];
const SOUND_DISKS = ['await using scratch = await makeScratch(tempDir);', 'readDiskSpace(path); // It calls statfs.'];

test.for([
  { rule: 'no-raw-disk', forbidden: RAW_DISKS, allowed: SOUND_DISKS },
  { rule: 'no-wall-clock-deadline', forbidden: WALL_DEADLINES, allowed: SOUND_DEADLINES },
  { rule: 'no-plain-timeout', forbidden: PLAIN_TIMEOUTS, allowed: SOUND_TIMEOUTS },
])('the configured linter applies $rule to the product, and not to its tests', ({ rule, forbidden, allowed }) => {
  const first = forbidden[0]!;
  const folder = mkdtempSync(join(tmpdir(), 'lint-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = new Map([
    // The rule needs no types.
    ['.oxlintrc.json', readFileSync(join(ROOT, '.oxlintrc.json'), 'utf8').replace('"typeAware": true,', '')],
    ['packages/a/src/a.test.ts', first],
    ['services/a/src/a.ts', first],
    ...[...forbidden, ...allowed].map((text, index) => [`packages/a/src/${index}.ts`, text] as const),
  ]);
  for (const [path, text] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  symlinkSync(join(ROOT, 'tools'), join(folder, 'tools'));
  const command = [
    join(ROOT, 'node_modules/oxlint/bin/oxlint'),
    '--threads=1',
    '--format=json',
    'packages',
    'services',
  ];
  const { stdout } = spawnSync(process.execPath, command, { cwd: folder, encoding: 'utf8' });
  const { diagnostics } = JSON.parse(stdout) as { diagnostics: { code: string; filename: string }[] };
  const refused = diagnostics.filter(({ code }) => code === `etcd-ops(${rule})`);
  expect(refused.map(({ filename }) => files.get(filename)!).toSorted()).toEqual([first, ...forbidden].toSorted());
});
