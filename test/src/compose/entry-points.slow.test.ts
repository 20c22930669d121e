import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readDiskSpace } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from './docker.ts';

const isRoot = process.platform === 'linux' && process.getuid?.() === 0;

describe('the entry points of Compose', skipFor(isRoot ? undefined : 'they need root on Linux'), () => {
  /** Creates a project with files of the given mode, shares them, and returns the group and mode of some paths. */
  function share(project: string, mode: number): Record<string, string> {
    const files = [
      'prometheus/prometheus.yml',
      'prometheus/password',
      'grafana/dashboards/a.json',
      'keys/writers/prod/tls.key',
    ];
    for (const file of files) {
      mkdirSync(dirname(join(project, file)), { recursive: true, mode: mode | ((mode & 0o444) >> 2) });
      writeFileSync(join(project, file), '', { mode });
    }
    chmodSync(project, 0o755);
    execFileSync('sh', [join(ROOT, 'deploy/compose/image/share-files.sh'), project, join(project, 'keys')]);
    const paths = ['.', 'grafana/dashboards', 'keys/writers', ...files];
    const stats = paths.map((path) => [path, statSync(join(project, path))] as const);
    return Object.fromEntries(stats.map(([path, one]) => [path, `${one.gid} ${(one.mode & 0o777).toString(8)}`]));
  }

  test.for([0o640, 0o600])('make files readable, and keys only for the group of the services (%i)', async (mode) => {
    await using project = tempDir();
    expect(share(project.path, mode)).toEqual({
      '.': '0 700',
      'prometheus/prometheus.yml': '0 644',
      'prometheus/password': `0 ${mode.toString(8)}`,
      'grafana/dashboards': '0 755',
      'grafana/dashboards/a.json': '0 644',
      'keys/writers': '1000 750',
      'keys/writers/prod/tls.key': '1000 640',
    });
  });

  test('leave a project alone whose files are readable', async () => {
    await using project = tempDir();
    expect(share(project.path, 0o644)).toMatchObject({ '.': '0 755', 'keys/writers/prod/tls.key': '0 644' });
  });

  test('derive the storage limit of NATS from the total size of its volume, unless the user sets one', async () => {
    await using bin = tempDir();
    writeFileSync(bin.file('etcd-ops'), '#!/bin/sh\necho "$ETCD_OPS_MAX_FILE_STORE"', { mode: 0o755 });
    const text = readFileSync(join(ROOT, 'deploy/compose.yaml'), 'utf8');
    const { services } = parse(text, { merge: true, maxAliasCount: -1 }) as {
      services: { 'nats-config': { entrypoint: string[] } };
    };
    const [shell, ...words] = services['nats-config'].entrypoint.map((word) =>
      word.replaceAll('$$', () => '$').replace('/data', bin.path),
    );
    const limit = (given: string): string => {
      const env = { PATH: `${bin.path}:/usr/bin:/bin`, ETCD_OPS_MAX_FILE_STORE: given };
      return execFileSync(shell!, words, { env, encoding: 'utf8' }).trim();
    };
    expect(Number(limit(''))).toBe((await readDiskSpace(bin.path)).totalBytes * 0.75);
    expect(limit('9GiB')).toBe('9GiB');
  });
});
