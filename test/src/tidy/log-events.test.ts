import { join } from 'node:path';
import { LOG_EVENTS } from '@etcd-ops/service-kit';
import { describe, expect, test } from 'vitest';
import { anchorsOf } from './link-rules.ts';
import { readRepository } from './repository-files.ts';

const EVENTS = Object.values(LOG_EVENTS).flatMap((events) => Object.entries(events));
const LEVELS = ['debug', 'info', 'warn', 'error', 'fatal'];
const isOfServices = (path: string): boolean =>
  /^(services|packages\/(service-kit|health|writer|alerting|actions|daemon|cli))\/.*\.ts$/.test(path) &&
  !/\.test\.ts$|\/(testing|fixtures|log-events)\//.test(path);

/** Matches a log call, up to the end of its first argument. A call whose level is chosen at run time has no `level`. */
const CALL = /\b(?:\w*[lL]ogger|log)(?:\??\.(?<level>fatal|error|warn|info|debug)|\[[^\]]+\])\((?<event>[^,)]+)/g;

const files = readRepository(join(import.meta.dirname, '..', '..', '..'));
const calls = files
  .filter(({ path }) => isOfServices(path))
  .flatMap(({ text }) => [...text.matchAll(CALL)].map(({ groups }) => groups!));

describe('log events of the services', () => {
  test('every name has a call, and the highest level among its calls', () => {
    for (const [name, [level]] of EVENTS) {
      const levels = calls.filter(({ event }) => event!.includes(`'${name}'`)).map((call) => call['level']);
      expect(levels.length, name).toBeGreaterThan(0);
      if (levels.includes(undefined)) continue;
      expect(
        LEVELS.findLast((one) => levels.includes(one)),
        name,
      ).toBe(level);
    }
  });

  test('names are unique; entries that need attention explain their meaning, and where to continue', () => {
    const names = EVENTS.map(([name]) => name);
    expect(new Set(names).size).toBe(names.length);
    const runbooks = files.filter(({ path }) => path.startsWith('docs/operations/'));
    const anchors = new Set(runbooks.flatMap((page) => [...anchorsOf(page)]));
    for (const [name, [level, , , meaning, runbook]] of EVENTS) {
      expect(name).toMatch(/^[a-z]+(-[a-z]+)*$/);
      if (level === 'warn') expect(meaning, name).toBeDefined();
      if (level === 'error' || level === 'fatal') expect(runbook, name).toBeDefined();
      if (runbook !== undefined) expect(anchors, name).toContain(runbook);
    }
  });
});
