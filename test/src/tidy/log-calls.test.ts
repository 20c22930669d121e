import { join } from 'node:path';
import { LOG_EVENTS } from '@etcd-ops/service-kit';
import { describe, expect, test } from 'vitest';
import { anchorsOf } from './link-rules.ts';
import { logCalls } from './log-calls.ts';
import { readRepository } from './repository-files.ts';

const EVENTS = Object.values(LOG_EVENTS).flatMap((events) => Object.entries(events));
const LEVELS = ['debug', 'info', 'warn', 'error', 'fatal'];
const isOfServices = (path: string): boolean =>
  /^(services|packages\/(service-kit|health|writer|actions|daemon|cli))\/.*\.ts$/.test(path) &&
  !/\.test\.ts$|\/(testing|fixtures|log-events)\//.test(path);

const files = readRepository(join(import.meta.dirname, '..', '..', '..'));
const calls = files
  .filter(({ path }) => isOfServices(path))
  .flatMap(({ path, text }) => logCalls(text).map((call) => ({ ...call, path })));

describe('log messages of the services', () => {
  test('every call has a sentence, and every sentence a name', () => {
    expect(calls.length).toBeGreaterThan(100);
    const sentences = new Set(EVENTS.map(([, [, sentence]]) => sentence));
    const nameless = calls
      .filter((call) => call.sentences.length === 0 || call.sentences.some((sentence) => !sentences.has(sentence)))
      .map(({ path, line }) => `${path}:${line}`);
    expect(nameless, 'name them in packages/service-kit/src/log-events').toEqual([]);
  });

  test('every name has a call, and the highest level among its calls', () => {
    for (const [name, [level, sentence]] of EVENTS) {
      const found = calls.filter((call) => call.sentences.includes(sentence));
      expect(found.length, name).toBeGreaterThan(0);
      const levels = found.flatMap((call) => call.levels);
      // A variable determines the level, so the table cannot be checked.
      if (found.some((call) => call.levels.length !== 1)) continue;
      expect(LEVELS[Math.max(...levels.map((one) => LEVELS.indexOf(one)))], name).toBe(level);
    }
  });

  test('names are unique; entries that need attention explain their meaning, and where to continue', () => {
    const names = EVENTS.map(([name]) => name);
    expect(new Set(names).size).toBe(names.length);
    expect(new Set(EVENTS.map(([, [, sentence]]) => sentence)).size).toBe(names.length);
    const runbooks = files.filter(({ path }) => path.startsWith('docs/operations/'));
    const anchors = new Set(runbooks.flatMap((page) => [...anchorsOf(page)]));
    for (const [name, [level, , meaning, runbook]] of EVENTS) {
      expect(name).toMatch(/^[a-z]+(-[a-z]+)*$/);
      if (level === 'warn') expect(meaning, name).toBeDefined();
      if (level === 'error' || level === 'fatal') expect(runbook, name).toBeDefined();
      if (runbook !== undefined) expect(anchors, name).toContain(runbook);
    }
  });
});

test('calls are parsed correctly', () => {
  const text = [
    "logger.info({ a: 'no, not this' }, 'Yes, this');",
    "this.#logger[x ? 'warn' : 'debug']({ b }, x === 'gap' ? 'One' : 'Other');",
    "logger.warn('Alone');",
    "log.error({ error }, `it ${'is'} a template`);",
    'logger.error({ c });',
  ].join('\n');
  expect(logCalls(text)).toMatchObject([
    { levels: ['info'], sentences: ['Yes, this'], line: 1 },
    { levels: ['warn', 'debug'], sentences: ['One', 'Other'], line: 2 },
    { levels: ['warn'], sentences: ['Alone'] },
    { levels: ['error'], sentences: ['is'] },
    { levels: ['error'], sentences: [] },
  ]);
});
