import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { etcdVersions, findBinary, oldestAndNewestNats, programMain } from '@etcd-ops/test-kit';
import { ETCD_IMAGE } from '../deploy/pinned-images.ts';
import { IMPORT_IMAGES, loadImage, type Image } from './load-image.ts';
import { ROOT, type NodeHost } from './node-host.ts';
import { findFetched, findOnMachine, kubernetesVersion, versionOf } from './node-programs.ts';

/** The names are those of the manual and the examples, so that their commands run unchanged. */
export const PRODUCT_IMAGE = imageNameOf(ROOT);
/** An image that only sleeps. It is the sandbox of each pod, and also a workload in tests. */
export const PAUSE_IMAGE = 'registry.k8s.io/pause:test';
const PRODUCT_USER = 1000;

/** kubeadm 1.34 runs etcd 3.6, which is there only where it was built. */
export function controlPlaneEtcdVersion(): string {
  return etcdVersions({ withBuilt: true }).findLast((one) => /^3\.[56]\./.test(one))!;
}

export function controlPlaneImages(): Image[] {
  return [
    {
      name: PAUSE_IMAGE,
      programs: inPath([findOnMachine('sleep')!]),
      config: { Entrypoint: ['sleep', 'infinity'] },
    },
    etcdImage(`registry.k8s.io/etcd:${controlPlaneEtcdVersion()}-0`, controlPlaneEtcdVersion()),
    ...['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'].map((name) => ({
      name: `registry.k8s.io/${name}:v${kubernetesVersion()}`,
      programs: inPath([findFetched(name)!]),
    })),
  ];
}

export async function loadKubernetesImages(host: NodeHost): Promise<void> {
  const images: Image[] = [
    ...controlPlaneImages(),
    {
      name: `registry.k8s.io/coredns/coredns:v${versionOf('coredns')}`,
      programs: inPath([findFetched('coredns')!]),
      config: { Entrypoint: ['coredns'] },
    },
    etcdImage(ETCD_IMAGE, '3.5'),
  ];
  for (const image of images) await loadImage(host, image);
}

/** `ETCD_OPS_TEST_IMAGE` names an archive of `docker save`, which then takes the place of the image from this checkout's bundle. */
export async function loadProductImage(host: NodeHost): Promise<void> {
  const archive = process.env['ETCD_OPS_TEST_IMAGE'];
  if (archive === undefined) return await loadImage(host, productImage(ROOT, dirname(dirname(programMain()))));
  const output = await host.shell(`${IMPORT_IMAGES} "$ARCHIVE"`, { variables: { ARCHIVE: archive } });
  if (!output.includes(PRODUCT_IMAGE)) throw new Error(`${archive} has no image ${PRODUCT_IMAGE}: ${output}`);
}

/** Loads the image of another version. The launcher in its checkout fetches the libraries and makes the bundle. */
export async function loadImageOfCheckout(host: NodeHost, checkout: string): Promise<void> {
  await promisify(execFile)(join(checkout, 'bin', 'etcd-ops'), ['--version']);
  const bundles = join(checkout, '.tools', 'program');
  const program = join(bundles, readFileSync(join(bundles, 'stamp'), 'utf8').trim());
  await loadImage(host, productImage(checkout, program));
}

function imageNameOf(checkout: string): string {
  const { version } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as { version: string };
  return `registry.example.com/etcd-ops:${version}`;
}

/** This is the last stage of deploy/Dockerfile, with a few programs in the place of Debian, so it needs neither Docker nor a registry. */
function productImage(checkout: string, program: string): Image {
  const lastStage = readFileSync(join(checkout, 'deploy', 'Dockerfile'), 'utf8')
    .split(/^FROM /m)
    .at(-1)!;
  const folders = /mkdir -p ([^\\]+)/.exec(lastStage)![1]!.trim().split(' ');
  return {
    name: imageNameOf(checkout),
    programs: {
      ...inPath([process.execPath, findBinary('nats-server', oldestAndNewestNats()[1])!]),
      ...Object.fromEntries(['sh', 'bash', 'cat', 'ls'].map((name) => [`/bin/${name}`, findOnMachine(name)!])),
    },
    copies: {
      '/app/program': program,
      '/usr/local/bin/etcd-ops': join(checkout, 'deploy', 'etcd-ops.sh'),
    },
    texts: {
      '/etc/passwd': `root:x:0:0::/:/bin/sh\nnode:x:${PRODUCT_USER}:${PRODUCT_USER}::/home/node:/bin/sh\n`,
      '/etc/group': `root:x:0:\nnode:x:${PRODUCT_USER}:\n`,
      '/etc/nsswitch.conf': 'hosts: files dns\n',
    },
    folders: Object.fromEntries([...folders, '/home/node', '/tmp'].map((path) => [path, PRODUCT_USER])),
    config: {
      Entrypoint: ['etcd-ops'],
      Env: lastStage.match(/\b[A-Z_]+=\S+/g)!,
      User: /^USER (.+)$/m.exec(lastStage)![1]!,
      WorkingDir: /^WORKDIR (.+)$/m.exec(lastStage)![1]!,
    },
  };
}

function etcdImage(name: string, etcdVersion: string): Image {
  const folder = dirname(findBinary('etcd', etcdVersion)!);
  const programs = ['etcd', 'etcdctl', 'etcdutl'].map((program) => join(folder, program));
  return { name, programs: inPath(programs.filter((path) => existsSync(path))) };
}

function inPath(programs: readonly string[]): Record<string, string> {
  return Object.fromEntries(programs.map((path) => [`/usr/local/bin/${basename(path)}`, path]));
}
