import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { inspect, isDeepStrictEqual } from 'node:util';
import type { RollbackResult } from '@etcd-ops/actions/rollback';
import { Random } from '@etcd-ops/core';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { eventually } from '@etcd-ops/test-kit';
import type { CliResult } from '../../fixture/index.ts';
import { killedAtFirstWrite, undoArguments } from '../../rollback/run-rollback.ts';
import type { KubernetesObject } from '../start-kubernetes.ts';
import { isTracked, lasting, PATIENCE, type ClusterState, type Listed } from './cluster-state.ts';
import type { DrillWorld } from './drill-world.ts';
import { CONFIG_MAP, CUSTOM_KINDS, definitionOf, DEFINITIONS, DEPLOYMENT, FINALIZER, SECRET, Shop } from './shop.ts';

export const ROLLBACK_SCOPES = ['tenant', 'namespace', 'release'] as const;

export interface RollbackRound {
  seed: number;
  scope: (typeof ROLLBACK_SCOPES)[number];
  /** The first run is killed at its first write. */
  isKilled: boolean;
}

const CLAIM = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', plural: 'persistentvolumeclaims' };
/** If a difference persists for this long, a slow controller cannot explain it. */
const VERDICT_MS = 45_000;
const ALLOW_ALL = ['--allow-delete', 'claims,volumes,namespaces,definitions'];

/**
 * Fills a namespace, lets a bad release change it, rolls that back, and undoes the rollback with the printed command. The API server's
 * listings before and after are the judge.
 * @returns what is wrong.
 */
export async function runRollbackRound(world: DrillWorld, { seed, scope, isKilled }: RollbackRound): Promise<string[]> {
  const { call, etcd } = world.kubernetes;
  using keys = new EtcdKeys({ endpoints: etcd.endpoints });
  const shop = new Shop(`back-${seed}`, world.kubernetes, new Random(seed));
  const { namespace } = shop;
  await world.defineKinds();
  await shop.open();
  await shop.fill();
  await shop.make(CONFIG_MAP, 'dropped', { data: { a: 'b' } });
  await installChart(world, namespace, 1);
  const then = await world.settle();
  const { revision } = await keys.readTogether([]);
  await badRelease(world, shop);
  const now = await world.settle();

  const root = `${world.options.registryPrefix}/`;
  const selection = {
    tenant: ['--prefix', root],
    namespace: ['-n', namespace],
    release: ['-n', namespace, '--release', 'news'],
  }[scope];
  const keyFlags = world.options.encrypted.length === 0 ? [] : ['--encryption-config', world.encryptionConfig];
  // No file has the keys of a KMS, so the finalizers of what it encrypts stay unseen.
  if (world.options.kms === true) keyFlags.push('--allow-delete', 'encrypted');
  const args = [...selection, '--revision', String(revision), ...keyFlags, ...world.repository()];
  const isSelected = ({ object: { metadata } }: Listed): boolean => {
    const release = (metadata['annotations'] as Record<string, string> | undefined)?.['meta.helm.sh/release-namespace'];
    const isOfRelease =
      release === namespace || (metadata.namespace === namespace && metadata.name.startsWith('sh.helm.'));
    return scope === 'tenant' || isOfRelease || (scope === 'namespace' && metadata.namespace === namespace);
  };
  const faults: string[] = [];
  const judge = async (what: string, { exitCode, stdout, stderr }: CliResult, wanted: ClusterState): Promise<void> => {
    let wrong: string[] = [];
    const isEqual = async (): Promise<boolean> => (wrong = differences(wanted, await world.settle())).length === 0;
    await eventually(isEqual, { timeoutMs: VERDICT_MS }).catch((error: unknown) => wrong.push(String(error)));
    // With KMS encryption, the release of a changed Secret is unknown, so the command cannot confirm that everything was restored.
    const isUnsure = exitCode === 8 && world.options.kms === true && scope === 'release';
    if ((exitCode !== 0 && !isUnsure) || wrong.length > 0) {
      faults.push(`${what} ended with ${exitCode}: ${stderr}\n${stdout.replaceAll(/\s+/g, ' ')}`, ...wrong);
    }
  };
  const run = world.rollback.bind(world);

  if (scope !== 'release') {
    const unconfirmed = await run(args);
    if (unconfirmed.exitCode !== 2) {
      faults.push(
        `a claim was to be deleted, and --yes alone ended with ${unconfirmed.exitCode}: ${unconfirmed.stderr}`,
      );
    }
  }
  if (isKilled) {
    await killedAtFirstWrite([...args, ...ALLOW_ALL], { keys, prefix: `${root}configmaps/${namespace}/`, run });
  }
  const blocked = shop.pathOf(CONFIG_MAP, 'news-2');
  const finalizing = async (running: Promise<CliResult>): Promise<{ result: CliResult; hasRun: boolean }> => {
    const state = { hasEnded: false, hasRun: false };
    const ended = running.finally(() => (state.hasEnded = true));
    for (; !state.hasEnded; await delay(300)) {
      const object = await call('GET', blocked).catch(() => undefined);
      if (object?.metadata.deletionTimestamp === undefined) continue;
      state.hasRun = true;
      // After a conflict with another writer, the next turn reads it again.
      await call('PUT', blocked, { ...object, metadata: { ...object.metadata, finalizers: [] } }).catch(
        () => undefined,
      );
    }
    return { result: await ended, hasRun: state.hasRun };
  };
  const { result, hasRun } = await finalizing(run([...args, ...ALLOW_ALL]));
  if (!hasRun) faults.push(`${blocked} went without its finalizer`);
  const entriesOf = (state: ClusterState, isWanted: boolean) =>
    [...state].filter(([, one]) => isSelected(one) === isWanted);
  await judge('rollback', result, new Map([...entriesOf(then, true), ...entriesOf(now, false)]));
  if (faults.length > 0) return faults;
  await judge('its undo', await run(undoArguments(JSON.parse(result.stdout) as RollbackResult)), now);
  return faults;
}

/** The second version changes a ClusterRole, and adds another one and a ConfigMap with a finalizer. */
async function installChart(world: DrillWorld, namespace: string, version: 1 | 2): Promise<void> {
  const chart = world.scratch.file(`chart-${namespace}`);
  const role = (name: string) => ({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name },
    rules: [{ apiGroups: [''], resources: ['pods'], verbs: [version === 1 ? 'get' : 'delete'] }],
  });
  const objects = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'news' }, data: { version: String(version) } },
    { apiVersion: 'v1', kind: 'Service', metadata: { name: `news-${version}` }, spec: { ports: [{ port: 80 }] } },
    role(namespace),
    ...(version === 1
      ? []
      : [
          role(`${namespace}-2`),
          { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'news-2', finalizers: [FINALIZER] } },
        ]),
  ];
  await mkdir(join(chart, 'templates'), { recursive: true });
  await writeFile(join(chart, 'Chart.yaml'), `apiVersion: v2\nname: news\nversion: 0.${version}.0\n`);
  await writeFile(join(chart, 'templates', 'all.yaml'), objects.map((one) => JSON.stringify(one)).join('\n---\n'));
  await world.run(
    'helm',
    'upgrade',
    '--install',
    'news',
    chart,
    '--namespace',
    namespace,
    '--disable-openapi-validation',
  );
}

async function badRelease(world: DrillWorld, shop: Shop): Promise<void> {
  const { call } = world.kubernetes;
  const edit = (path: string, change: (object: KubernetesObject) => object): Promise<unknown> =>
    eventually(async () => {
      const object = await call('GET', path);
      return await call('PUT', path, { ...object, ...change(object) });
    }, PATIENCE);
  await installChart(world, shop.namespace, 2);
  await edit(shop.pathOf(CONFIG_MAP, 'settings'), ({ metadata }) => ({
    data: { mode: 'bad' },
    metadata: { ...metadata, labels: { bad: 'yes' } },
  }));
  await edit(shop.pathOf(SECRET, 'password'), () => ({ stringData: { password: 'bad' } }));
  await edit(shop.pathOf(CUSTOM_KINDS[0], 'main'), () => ({ spec: { size: 99 } }));
  const template = {
    metadata: { labels: { app: 'web' } },
    spec: { containers: [{ name: 'web', image: 'example.invalid/web:bad' }] },
  };
  await edit(shop.pathOf(DEPLOYMENT, 'web'), ({ spec }) => ({ spec: { ...(spec as object), template, replicas: 2 } }));
  await call('DELETE', shop.pathOf(CONFIG_MAP, 'dropped'));
  await shop.deploy('canary');
  await shop.make(CLAIM, 'scratch', {
    spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'none', resources: { requests: { storage: '1Gi' } } },
  });

  const extra = new Shop(`${shop.namespace}-extra`, world.kubernetes, new Random(1));
  const gadget = {
    apiVersion: 'drill.example/v1',
    kind: `Gadget${shop.namespace.replaceAll(/\D/g, '')}`,
    plural: `gadgets-${shop.namespace}`,
  };
  await extra.open();
  await extra.make(CONFIG_MAP, 'settings', { data: { a: 'b' } });
  await call('POST', DEFINITIONS, definitionOf(gadget));
  await eventually(() => extra.make(gadget, 'first', { spec: { size: 1 } }), PATIENCE);
}

/** A workload keeps the history of its revisions, and counts on. */
function differences(wanted: ClusterState, found: ClusterState): string[] {
  const contentOf = (one: Listed | undefined): unknown => {
    if (one === undefined || !isTracked(one) || ['ReplicaSet', 'ControllerRevision'].includes(one.object.kind)) {
      return undefined;
    }
    const content = structuredClone(lasting(one.object)) as { metadata: { annotations?: Record<string, string> } };
    delete content.metadata.annotations?.['deployment.kubernetes.io/revision'];
    return content;
  };
  const show = (value: unknown): string => inspect(value, { depth: 8, breakLength: Infinity, compact: true });
  return [...new Set([...wanted.keys(), ...found.keys()])].flatMap((path) => {
    const [left, right] = [contentOf(wanted.get(path)), contentOf(found.get(path))];
    return isDeepStrictEqual(left, right) ? [] : [`${path} should be\n    ${show(left)}\n  and is\n    ${show(right)}`];
  });
}
