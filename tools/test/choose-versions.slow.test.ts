import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { tempDir } from '../../packages/local-servers/src/temp-dir.ts';

const SCRIPT = `root=$PWD PATH=$PWD/own:$PATH
  for file in launch/bootstrap test/build-with-go test/choose-versions; do . "$root/tools/$file.sh"; done
  choose_programs "$1" "$2"
  "$0" --eval 'import("./tools/test/used-versions.ts").then((used) => console.log(used.describeVersions([])))'`;

/** The programs that were left behind by the demo on a newer Debian, by a nightly run and by the machine's owner. */
const PROGRAMS = {
  '.tools/deb/bookworm/usr/bin/etcd': '3.4.23',
  '.tools/deb/bookworm/usr/sbin/nats-server': '2.9.10',
  '.tools/deb/trixie/usr/bin/etcd': '3.5.16',
  '.tools/deb/trixie/usr/sbin/nats-server': '2.10.27',
  '.tools/deb/forky/usr/bin/etcd': '3.6.1',
  '.tools/servers/nats-server': '2.15.3',
  '.tools/built/etcd-3.7.3/bin/etcd': '3.7.3',
  'own/etcd': '3.8.0',
};

test.for([
  ['usual', 'server', '', 'etcd 3.5.16, nats-server 2.10.27'],
  ['usual', 'servers', '', 'etcd 3.5.16, nats-server 2.10.27; also etcd 3.4.23, nats-server 2.9.10'],
  ['usual', 'servers', '1', 'etcd 3.5.16, nats-server 2.10.27; also etcd 3.4.23, nats-server 2.9.10, etcd 3.7.3'],
  ['oldest', 'servers', '', 'etcd 3.4.23, nats-server 2.9.10'],
] as const)('a run with the %s %s (nightly: %j) sees only %s', async ([versions, needs, nightly, seen]) => {
  await using clone = tempDir('etcd-ops versions-');
  symlinkSync(dirname(import.meta.dirname), join(clone.path, 'tools'));
  for (const [path, version] of Object.entries(PROGRAMS)) {
    mkdirSync(join(clone.path, dirname(path)), { recursive: true });
    writeFileSync(join(clone.path, path), `#!/bin/sh\necho ${basename(path)} Version: ${version}\n`, { mode: 0o755 });
  }
  const env = { PATH: process.env['PATH'], ETCD_OPS_TEST_NIGHTLY: nightly };
  const line = execFileSync('sh', ['-euc', SCRIPT, process.execPath, versions, needs], {
    cwd: clone.path,
    env,
    encoding: 'utf8',
  });
  expect(line.replace(/, Node [\d.]+/, '')).toBe(`versions in bin/test: ${seen}\n`);
});
