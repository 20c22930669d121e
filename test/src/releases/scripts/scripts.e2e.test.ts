import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingServers, programMain, skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite } from '../../fixture/index.ts';
import { missingPrivateDisk } from '../../installed/private-disk.ts';
import { COMMAND_LINES, nameOf } from './command-lines.ts';
import { DIFFERENCES, type Changes } from './differences.ts';
import { DISKS, install, type Disk, type Installation, type Outcome } from './installation.ts';
import { buildRelease, RELEASES, ROOT, type Release } from './previous-releases.ts';

const NAMED = new Map(COMMAND_LINES.map((line) => [nameOf(line), line]));

function compare(was: Outcome, is: Outcome): Changes {
  const parts = (Object.keys(is) as (keyof Outcome)[]).filter((part) => was[part] !== is[part]);
  return Object.fromEntries(parts.map((part) => [part, { was: was[part], is: is[part] }]));
}

function listedFor(name: string, release: Release, disk: Disk): Changes[] {
  return DIFFERENCES.filter((one) => one.release === release && one.disks.includes(disk)).flatMap(
    ({ lines }) => lines[name] ?? [],
  );
}

test.for(DIFFERENCES)(
  'the changelog since $release says $changelog, of lines that are run',
  ({ changelog, release, lines }) => {
    const [since, earlier] = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8').split(`\n## ${release}.0\n`);
    expect(earlier).toBeDefined();
    expect(since).toContain(changelog);
    expect(Object.keys(lines).filter((name) => !NAMED.has(name))).toEqual([]);
  },
);

describe('the scripts of the two previous releases', skipFor(missingServers() ?? missingPrivateDisk()), () => {
  const programs = new Map<Release, string>();
  let installation: Installation;

  beforeSuite(async (owned) => {
    for (const release of RELEASES) programs.set(release, await buildRelease(release, owned.use(tempDir()).path));
    installation = owned.use(await install(programs.get(RELEASES[0]!)!));
  });

  describe.for(DISKS)('on a %s disk', (disk) => {
    test.for([...NAMED])('%s', async ([name, line]) => {
      const now = await installation.run(line, programMain(), disk);
      expect.soft(now.outcome.exit, now.printed).toBe(line.exit ?? 0);
      for (const [release, program] of programs) {
        const before = await installation.run(line, program, disk);
        const found = [compare(before.outcome, now.outcome)].filter((changes) => Object.keys(changes).length > 0);
        const printed = `${release} printed:\n${before.printed}\nThis code printed:\n${now.printed}`;
        expect.soft(found, printed).toEqual(listedFor(name, release, disk));
      }
    });
  });
});
