import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { phaseName } from './phase-names.ts';
import { ProgressLine, type ProgressMode } from './progress-line.ts';

function told(mode: ProgressMode, isTTY: boolean): string[] {
  const written: string[] = [];
  let now = 0;
  const line = new ProgressLine({ isTTY, columns: 70, write: (text) => written.push(text) }, mode, () => now);
  for (let step = 0; step <= 100; step++) {
    now = step * 100;
    line.update('copying', step * 1_000_000, 100_000_000);
  }
  line.clear();
  return written;
}

describe('progress', () => {
  test('on a terminal is one redrawn line with bytes, rate and remaining time', () => {
    const written = told('auto', true);
    expect(written.length).toBeGreaterThan(50);
    expect(written[49]).toBe('\r\u001B[Kcopying: 50 MB of 100 MB (50 %), 10 MB/s, 0:05 left');
    expect(written.at(-1)).toBe('\r\u001B[K');
    expect(written.join('')).not.toContain('\n');
  });

  test.each([
    ['plain', 'The store is unavailable. The restore waits up to 10 minutes'],
    ['json', '{"progress":{"phase":"store-outage",'],
  ] as const)('as %s names each outage of the store at once, and only once', (mode, text) => {
    const written: string[] = [];
    const line = new ProgressLine({ write: (one) => written.push(one) }, mode, () => 0);
    for (const phase of ['full', 'store-outage', 'store-outage', 'full', 'store-outage']) line.update(phase, 0, 0);
    expect(written).toEqual([expect.stringContaining(text), expect.stringContaining(text)]);
  });

  test.each([
    ['plain', false, []],
    ['auto', true, ['\r\u001B[Kfinishing ...']],
    ['json', false, ['{"progress":{"phase":"finish","bytesDone":0,"bytesTotal":0,"bytesPerSecond":0}}\n']],
  ] as const)('as %s shows people no amount and no rate for a phase without bytes', (mode, isTTY, expected) => {
    const written: string[] = [];
    let now = 0;
    const line = new ProgressLine({ isTTY, write: (text) => written.push(text) }, mode, () => now);
    now = 5_000;
    line.update('finish', 0, 0);
    expect(written).toEqual(expected);
  });

  test('is cleared before a log line', () => {
    const written: string[] = [];
    const line = new ProgressLine({ isTTY: true, write: (text) => written.push(text) });
    line.aside().write('a warning\n');
    expect(written).toEqual(['\r\u001B[K', 'a warning\n']);
  });

  test('elsewhere is a plain line every few seconds, without control characters', () => {
    const written = told('auto', false);
    expect(written).toEqual([
      'copying: 20 MB of 100 MB (20 %), 10 MB/s, 0:08 left\n',
      'copying: 40 MB of 100 MB (40 %), 10 MB/s, 0:06 left\n',
      'copying: 60 MB of 100 MB (60 %), 10 MB/s, 0:04 left\n',
      'copying: 80 MB of 100 MB (80 %), 10 MB/s, 0:02 left\n',
      'copying: 100 MB of 100 MB (100 %), 10 MB/s, 0:00 left\n',
    ]);
  });

  test('for programs is one JSON document per line', () => {
    const written = told('json', true).map((line) => JSON.parse(line) as unknown);
    expect(written).toHaveLength(10);
    expect(written[4]).toEqual({
      progress: {
        phase: 'copying',
        bytesDone: 50_000_000,
        bytesTotal: 100_000_000,
        bytesPerSecond: 10_000_000,
        etaSeconds: 5,
      },
    });
  });

  test('can be turned off', () => {
    expect(told('none', true)).toEqual([]);
  });
});

test('a counter in the name of a phase does not restart the time of its rate', () => {
  const written: string[] = [];
  let now = 0;
  const line = new ProgressLine({ write: (text) => written.push(text) }, 'plain', () => now);
  line.begin('copy');
  now = 10_000;
  line.update('copy', 100_000, 200_000, '6/12');
  expect(written).toEqual(['copying 6/12: 100 kB of 200 kB (50 %), 10 kB/s, 0:10 left\n']);
});

/** Returns what one update prints, after its phase has run for `elapsedMs`. */
function printedAfter(elapsedMs: number, mode: ProgressMode, ...update: Parameters<ProgressLine['update']>): string {
  let [written, now] = ['', 0];
  const line = new ProgressLine({ write: (text) => (written += text) }, mode, () => now);
  now = 60_000 - elapsedMs;
  line.begin(update[0]);
  now = 60_000;
  line.update(...update);
  return written;
}

test.each([
  ['prove', 0, 0, 2_000, ''],
  ['store', 170, 0, 2_000, ''],
  ['store', 0, 41_000, 2_000, 'uploading: 0 %\n'],
  ['store', 17, 34, 2_000, 'uploading: 50 %\n'],
  ['compare', 41_000, 41_000, 0, 'comparing: 41 kB of 41 kB (100 %)\n'],
  ['store', 20_000, 0, 60_000, 'reading from the store: 20 kB\n'],
  ['export', 50_000, 200_000, 2_000, 'exporting: 25 %\n'],
])('%s with %i of %i after %i ms shows no meaningless figure', (phase, done, total, elapsedMs, expected) => {
  expect(printedAfter(elapsedMs, 'plain', phase, done, total)).toBe(expected);
});

test.each(['full', 'rows', 'leases', 'finish', 'members', 'publish', 'prove'])(
  'the phase %s has a name for users',
  (phase) => {
    expect(phaseName(phase, 1).en).toMatch(/^\w+ing\b/);
  },
);

test('JSON keeps the ID of a phase, and its counter', () => {
  expect(JSON.parse(printedAfter(2_000, 'json', 'copy', 0, 9, '0/3'))).toMatchObject({
    progress: { phase: 'copy 0/3' },
  });
});

test('progress is shown in the language of the terminal', () => {
  vi.stubEnv('LC_ALL', 'zh_CN.UTF-8');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(printedAfter(2_000, 'plain', 'store', 20_000, 40_000)).toBe(
    '上传: 20 kB / 40 kB (50 %), 10 kB/s, 剩余 0:02\n',
  );
});
