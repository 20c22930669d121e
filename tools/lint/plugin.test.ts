import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../..');
const DEADLINE = 'const endMs = Date.now() + 5;';
const FORBIDDEN = [
  DEADLINE,
  'wait({ untilMs: 5 + context.clock.now() });',
  'const beganMs = new Date().getTime(); wait(beganMs + 5);',
  'wait(Math.min(arrivedMs, systemClock.now()) + 5);',
  'const beganMs = Date.now(); while (Date.now() - beganMs < 5) poll();',
  'class Cache { #atMs = Date.now(); age = () => Date.now() - this.#atMs; }',
  'const isOld = () => clock.now() - (last?.atMs ?? 0) > 5; last = { atMs: clock.now() };',
];
const ALLOWED = [
  'const endMs = monotonicMs(clock) + 5, dueMs = performance.now() + 5;',
  'save({ expiresAt: new Date(Date.now() + 5).toISOString() });',
  'const isOld = Date.now() - object.modifiedAtMs > 5 || Date.parse(until) < Date.now();',
  '{ const nowMs = Date.now(); } { const nowMs = monotonicMs(); wait(nowMs + 5); }',
  `const text = '${DEADLINE}';`,
];

test('the configured linter forbids deadlines and durations from the wall clock, and allows dates', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lint-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = new Map([
    // The rule needs no types.
    ['.oxlintrc.json', readFileSync(join(ROOT, '.oxlintrc.json'), 'utf8').replace('"typeAware": true,', '')],
    ['packages/a/src/a.test.ts', DEADLINE],
    ['services/a/src/a.ts', DEADLINE],
    ...[...FORBIDDEN, ...ALLOWED].map((text, index) => [`packages/a/src/${index}.ts`, text] as const),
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
  const refused = diagnostics.filter(({ code }) => code === 'etcd-ops(no-wall-clock-deadline)');
  expect(refused.map(({ filename }) => files.get(filename)!).toSorted()).toEqual([DEADLINE, ...FORBIDDEN].toSorted());
});
