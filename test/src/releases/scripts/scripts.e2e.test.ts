import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingServers, programMain, skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite } from '../../fixture/index.ts';
import { missingPrivateDisk } from '../../installed/private-disk.ts';
import { buildPreviousRelease, missingPreviousRelease, PREVIOUS_RELEASE, ROOT } from '../previous-release.ts';
import { COMMAND_LINES, nameOf } from './command-lines.ts';
import { DIFFERENCES, type Changes } from './differences.ts';
import { DISKS, install, type Disk, type Installation, type Outcome } from './installation.ts';

const NAMED = new Map(COMMAND_LINES.map((line) => [nameOf(line), line]));

function compare(was: Outcome, is: Outcome): Changes {
  const parts = (Object.keys(is) as (keyof Outcome)[]).filter((part) => was[part] !== is[part]);
  return Object.fromEntries(parts.map((part) => [part, { was: was[part], is: is[part] }]));
}

function listedFor(name: string, disk: Disk): Changes[] {
  return DIFFERENCES.filter(({ disks }) => disks.includes(disk)).flatMap(({ lines }) => lines[name] ?? []);
}

test.for(DIFFERENCES)('the changelog says $changelog, of lines that are run', ({ changelog, lines }) => {
  const [since] = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8').split(`\n## ${PREVIOUS_RELEASE.version}.0\n`);
  expect(since).toContain(changelog);
  expect(Object.keys(lines).filter((name) => !NAMED.has(name))).toEqual([]);
});

const MISSING = missingServers() ?? missingPrivateDisk() ?? missingPreviousRelease();

describe('the scripts of the previous release', skipFor(MISSING), () => {
  let previous: string;
  let installation: Installation;

  beforeSuite(async (owned) => {
    previous = await buildPreviousRelease(owned.use(tempDir()).path);
    installation = owned.use(await install(previous));
  });

  describe.for(DISKS)('on a %s disk', (disk) => {
    test.for([...NAMED])('%s', async ([name, line]) => {
      const now = await installation.run(line, programMain(), disk);
      expect.soft(now.outcome.exit, now.printed).toBe(line.exit ?? 0);
      const before = await installation.run(line, previous, disk);
      const found = [compare(before.outcome, now.outcome)].filter((changes) => Object.keys(changes).length > 0);
      const printed = `${PREVIOUS_RELEASE.version} printed:\n${before.printed}\nThis code printed:\n${now.printed}`;
      expect(found, printed).toEqual(listedFor(name, disk));
    });
  });
});
