import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts, skipFor, tempDir, toolsDirectory, type TempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { ROOT } from '../compose/docker.ts';
import { beforeSuite } from '../fixture/before-suite.ts';

const { services } = parse(readFileSync(join(ROOT, 'deploy/compose.yaml'), 'utf8'), {
  merge: true,
  maxAliasCount: -1,
}) as {
  services: Record<string, { healthcheck?: { test?: string[]; retries: number } }>;
};
const busybox = findBusyBox();

function findBusyBox(): string | undefined {
  const fetched = ['bin', 'usr/bin'].map((folder) => join(toolsDirectory(), 'deb', 'busybox', folder));
  return [...fetched, ...(process.env['PATH'] ?? '').split(delimiter)]
    .map((folder) => join(folder, 'busybox'))
    .find((path) => existsSync(path));
}

describe(
  "Compose's shell lines, with only the tools of BusyBox",
  skipFor(busybox ? undefined : 'no busybox here'),
  () => {
    let scratch: TempDir;

    const sh = async (args: readonly string[], env: Record<string, string>): Promise<string> =>
      (await promisify(execFile)('sh', args, { cwd: scratch.path, env: { PATH: scratch.file('bin'), ...env } })).stdout;

    beforeSuite((owned) => {
      scratch = owned.use(tempDir());
      mkdirSync(scratch.file('bin'));
      execFileSync(busybox!, ['--install', '-s', scratch.file('bin')]);
    });

    test.for(['nats', 'prometheus', 'grafana'])(
      'the health check of %s follows its server, and ignores a proxy',
      async (name) => {
        let status = 503;
        await using server = createServer((_, response) => response.writeHead(status).end()).listen(0, '127.0.0.1');
        await once(server, 'listening');
        const { test: words, retries } = services[name]!.healthcheck!;
        expect(words!.slice(0, 2)).toEqual(['CMD', 'sh']);
        const args = words!.slice(2).map((word) =>
          word
            .replaceAll('$$', '$')
            .replaceAll('/dev/shm/', `${name}-`)
            .replace(/^http:\/\/[^/]+/, `http://127.0.0.1:${(server.address() as AddressInfo).port}`),
        );
        const proxy = { http_proxy: `http://127.0.0.1:${(await freePorts(1))[0]}` };

        await expect(sh(args, proxy)).rejects.toMatchObject({ code: 1 });
        expect(existsSync(scratch.file(`${name}-ok`))).toBe(false);
        status = 200;
        // The check gives up after three seconds, so it gets as many tries as from the engine.
        let check = sh(args, proxy);
        for (let tried = 1; tried < retries; tried++) check = check.catch(() => sh(args, proxy));
        await check;
        expect(existsSync(scratch.file(`${name}-ok`))).toBe(true);
      },
    );

    test('the S3 server of the examples gets its keys, and the same ones at the next start', async () => {
      const server = '#!/bin/sh\necho "$ROOT_ACCESS_KEY_ID $ROOT_SECRET_ACCESS_KEY"\n';
      writeFileSync(scratch.file('bin', 'versitygw'), server, { mode: 0o755 });
      mkdirSync(scratch.file('keys'));
      const paths = { S3_DATA: 'data', S3_KEYS: 'keys', S3_KEYS_OWNER: String(process.getuid!()) };
      const start = () => sh([join(ROOT, 'deploy/compose/start-s3.sh')], paths);
      const keys = await start();
      expect(keys).toMatch(/^[\da-f]{20} [\da-f]{40}\n$/);
      expect(await start()).toBe(keys);
    });
  },
);
