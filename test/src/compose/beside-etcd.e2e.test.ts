import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, NIGHTLY_ONLY, skipFor, tempDir } from '@etcd-ops/test-kit';
import { beforeAll, describe, expect, test } from 'vitest';
import { ETCD_IMAGE } from '../deploy/pinned-images.ts';
import { buildImage, IMAGE } from './compose-project.ts';
import { docker, ROOT, whyNoCompose } from './docker.ts';

const LIMIT_MS = 600_000;
const WAIT = { timeoutMs: 120_000, intervalMs: 1_000 };
const ETCD = 'etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379';

/** Like an application, it lists the keys and then watches them. etcd's own client resumes the watch, and ends it only at a compaction. */
const CLIENT = `while sleep 1; do
  revision=$(etcdctl get / -w fields | sed -n 's/"Revision" : //p'); [ -n "$revision" ] || continue
  echo listed $(etcdctl get /routes/ --prefix --rev $revision --print-value-only).
  etcdctl watch /routes/ --prefix --rev $((revision + 1))
done`;

const LAYOUTS = [
  {
    name: 'root in a folder',
    variables: ['ETCD_VOLUME=./volumes/etcd'],
    etcd: { command: `${ETCD} --data-dir /etcd`, volumes: ['./volumes/etcd:/etcd'], networks: ['default'] },
    owner: '0:0',
  },
  {
    name: 'another user in a volume',
    variables: ['ETCD_VOLUME=data', 'ETCD_SUBFOLDER=data', 'ETCD_NETWORK=own'],
    etcd: {
      command: `${ETCD} --data-dir /volume/data --name shop --initial-cluster-token own --initial-advertise-peer-urls http://etcd:2380`,
      user: '1001',
      volumes: ['data:/volume'],
      networks: ['own'],
    },
    owner: '1001:0',
  },
];

/** Writes the project of an application, with the shipped file beside it. */
function application({ etcd, variables }: (typeof LAYOUTS)[number]) {
  const folder = tempDir('etcd-ops-beside-');
  const client = {
    image: IMAGE,
    init: true,
    entrypoint: ['sh', '-c', CLIENT.replaceAll('$', () => '$$')],
    environment: { ETCDCTL_ENDPOINTS: 'etcd:2379', PATH: '/opt/etcd:/usr/bin' },
    healthcheck: { test: ['CMD', 'true'] },
    networks: etcd.networks,
  };
  const services = { etcd: { image: ETCD_IMAGE, ...etcd }, client };
  writeFileSync(
    folder.file('docker-compose.yml'),
    JSON.stringify({ services, volumes: { data: {} }, networks: { own: {} } }),
  );
  writeFileSync(folder.file('.env'), [`ETCD_OPS_IMAGE=${IMAGE}`, ...variables].join('\n'));
  copyFileSync(join(ROOT, 'deploy/beside-etcd/compose.override.yaml'), folder.file('compose.override.yaml'));
  const attempt = (line: string, ...words: string[]) =>
    docker(['compose', '--project-directory', folder.path, ...line.split(' '), ...words], {
      timeoutMs: LIMIT_MS,
      environment: { TZ: 'Asia/Shanghai' },
    });
  const compose = async (line: string, ...words: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await attempt(line, ...words);
    expect(exitCode, `${line}: ${stdout}${stderr}`).toBe(0);
    return stdout;
  };
  return {
    keys: folder.file('keys'),
    attempt,
    compose,
    async [Symbol.asyncDispose]() {
      await attempt('down --volumes --timeout 1');
      // The containers have left files of root.
      await docker([
        'run',
        '--rm',
        '-u',
        '0',
        '-v',
        `${folder.path}:/p`,
        'debian:bookworm-slim',
        'sh',
        '-c',
        'rm -rf /p/*',
      ]);
      await folder.remove();
    },
  };
}

describe('beside the etcd of an application', { ...skipFor(NIGHTLY_ONLY), timeout: LIMIT_MS }, () => {
  let reason: string | undefined;
  beforeAll(async () => {
    reason = (await whyNoCompose()) ?? (await buildImage());
  }, LIMIT_MS);

  test.concurrent.for(LAYOUTS)('etcd as $name goes back, and a watching client follows', async (layout, context) => {
    context.skip(reason !== undefined, reason);
    await using project = application(layout);
    const { compose, attempt } = project;
    const shows = (line: string, text: string) =>
      eventually(async () => expect(await compose(line)).toContain(text), WAIT);
    const put = async (name: string): Promise<void> => {
      await compose(`exec -T etcd etcdctl put /routes/${name} ${name}`);
      await shows('logs client', `/routes/${name}`);
      await shows(`exec -T backup etcd-ops get /routes/${name}`, name);
    };
    await compose(`run --rm --entrypoint chown restore ${layout.owner} /etcd`);
    // This waits for the health check of the image.
    await compose('up --wait --wait-timeout 180');
    await shows('logs client', 'listed');
    const members = await compose('exec -T etcd etcdctl member list');
    await put('good');
    const moment = new Date(Math.ceil(Date.now() / 1000) * 1000);
    await eventually(() => expect(Date.now()).toBeGreaterThan(moment.getTime()), WAIT);
    await compose('exec -T etcd etcdctl del /routes/good');
    await put('bad');
    const time = moment.toLocaleString('sv', { timeZone: 'Asia/Shanghai' });

    expect((await attempt('run --rm restore --time', time)).stderr).toContain('DATA_DIR_IN_USE');
    await compose('stop etcd');
    await compose('run --rm restore --time', time);
    await compose('start etcd');

    await shows('logs client', 'listed good.');
    await put('later');
    expect(await compose('exec -T etcd etcdctl member list')).toBe(members);
    const databases = await compose('run --rm --entrypoint find restore /etcd -name db -printf', '%U:%G ');
    expect(databases.trim().split(' ')).toEqual([layout.owner, layout.owner]);
  });

  test('init writes its keys only where they outlast its container', async (context) => {
    context.skip(reason !== undefined, reason);
    await using project = application(LAYOUTS[0]!);
    await project.compose('up --detach etcd');
    // The recovery key goes into the working directory, which is a named volume by default.
    const refused = await project.attempt('run --rm --workdir /tmp backup init --yes');
    expect(refused.stderr).toContain('would be lost with this container');
    expect(refused.exitCode).toBe(2);
    const run = `run --rm --volume ${project.keys}:/keys`;
    await project.compose(
      `${run} backup init --yes --config /keys/config.yaml --recovery-key-file /keys/recovery-key.txt`,
    );
    await project.compose('stop etcd');
    await project.compose(`${run} restore --identity-file /keys/recovery-key.txt`);
  });
});
