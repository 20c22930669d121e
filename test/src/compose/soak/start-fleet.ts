import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Bus } from '@etcd-ops/bus';
import { freePorts, tempDir } from '@etcd-ops/test-kit';
import { ETCD_IMAGE, pinnedImage } from '../../deploy/pinned-images.ts';
import { Keys } from '../../fixture/keys.ts';
import { composeProject, IMAGE, type ComposeProject } from '../compose-project.ts';
import { ROOT } from '../docker.ts';

export const CLUSTER = 'prod';
const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'maintainer', 'restorer'];
const UP_MS = 600_000;

/**
 * Accelerated schedules: each minute has an hour's full snapshots and two days' test restores. The cluster `down` exercises error handling.
 */
export const SPED_UP = `
  snapshots: { schedule: '@every 20s', deltaPeriodMs: 1000 }
  retention: { maxBackups: 3, gcPeriodMs: 5000, graceMs: 5000 }
  proof: { schedule: '@every 30s', witnessPeriodMs: 5000 }
  merging: { periodMs: 10000, windowsMs: [5000], settleMs: 5000 }
  defrag: { enabled: true, schedule: '@every 60s', minReclaimBytes: 1 }
  compaction: { keepRevisions: 200 }
clusters:
  - { name: ${CLUSTER}, endpoints: ['http://etcd:2379'] }
  - { name: down, endpoints: ['http://etcd:1'] }
`;

/**
 * Returns clusters that take no further full snapshots, so that a restore needs every change in the backlog. They all use the same etcd.
 */
export function withDeltasOnly(clusters: number, streamMib: number): string {
  const names = Array.from({ length: clusters }, (_, index) => (index === 0 ? CLUSTER : `twin-${index}`));
  return `
  snapshots: { schedule: '@yearly' }
  proof: { enabled: false }
  merging: { enabled: false }
  eventBytesMax: ${streamMib}MiB
clusters: ${JSON.stringify(names.map((name) => ({ name, endpoints: ['http://etcd:2379'] })))}
`;
}

const DEFAULTS = `defaults:
  store: { provider: Local, bucket: /backups }
  encryption: { recipientsFile: recipients.txt }`;
const OUTSIDE = `services:
  # A long chain would get a new full.
  scheduler: { environment: { ETCD_OPS_SCHEDULER_CHAIN_BYTES_MIN: '4000000000' } }
  etcd:
    image: ${ETCD_IMAGE}
    command: etcd --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://etcd:2379 --unsafe-no-fsync --snapshot-count=100 --quota-backend-bytes=4000000000
    environment: { NO_PROXY: '*', no_proxy: '*' }
    ports: ['127.0.0.1::2379']
  receiver:
    image: ${pinnedImage('node')}
    init: true
    entrypoint: [node, -e, "http.createServer((request, response) => request.resume().on('end', () => response.end())).listen(8080)"]
`;

export interface Fleet extends AsyncDisposable {
  project: ComposeProject;
  operator: Bus;
  keys: Keys;
  /** The container of NATS and of each service. */
  containers: ReadonlyMap<string, string>;
}

/** Sets up the archive of a release, with its limits, beside an etcd and a receiver of notifications. */
export async function startFleet(settings: string): Promise<Fleet> {
  await using opened = new AsyncDisposableStack();
  const folder = opened.use(tempDir());
  const archive = execFileSync(join(ROOT, 'tools/release/pack-compose.sh'), [IMAGE]);
  execFileSync('tar', ['-xz', '-C', folder.path], { input: archive });
  const replace = (name: string, before: string, after: string): void => {
    const text = readFileSync(folder.file(name), 'utf8');
    assert.ok(text.includes(before), `${name} lacks ${before}`);
    writeFileSync(folder.file(name), text.replaceAll(before, after));
  };
  if (settings === SPED_UP) replace('compose.yaml', 'sleep 60', 'sleep 3');
  writeFileSync(folder.file('outside.yaml'), OUTSIDE);
  const files = [folder.file('compose.yaml'), folder.file('outside.yaml')];
  // Use a fixed port, because a port that the container engine chooses would change after a restart.
  const variables = { ETCD_OPS_IMAGE: IMAGE, ETCD_OPS_NATS_PORT: String((await freePorts(1))[0]) };
  const project = opened.use(composeProject(`etcd-ops-soak-${process.pid}`, files, variables));
  await project.run(['run', '--rm', '-T', 'setup'], UP_MS);
  replace('.env', 'https://CHANGE-ME', 'http://receiver:8080');
  writeFileSync(folder.file('fleet/clusters.yaml'), DEFAULTS + settings);
  await project.explaining(() => project.run(['up', '--wait'], UP_MS));
  const keys = new Keys({ endpoint: `http://${(await project.run(['port', 'etcd', '2379'])).trim()}` });
  const operator = opened.use(await project.connect());
  const containers = new Map<string, string>();
  for (const name of ['nats', ...SERVICES]) containers.set(name, (await project.containers(name))[0]!);
  const owned = opened.move();
  return { project, operator, keys, containers, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
