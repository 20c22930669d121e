import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Random } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { PATIENCE, type ClusterState } from './cluster-state.ts';
import type { DrillWorld } from './drill-world.ts';
import { CONFIG_MAP, DEFINITIONS, DEPLOYMENT, SECRET, WIDGET, type Shop } from './shop.ts';

/** Longer than the pauses within one deletion. */
const HOOK_MS = 5_000;

interface Scene {
  world: DrillWorld;
  shop: Shop;
  before: ClusterState;
  random: Random;
}

export interface Accident {
  /** Runs before the drill records the state that must be restored. */
  prepare?: (scene: Omit<Scene, 'before'>) => Promise<void>;
  /** @returns the flags with which an administrator undoes it. */
  happen: (scene: Scene) => Promise<string[]>;
  /** Reasons for which undelete may leave something out. */
  excuses?: readonly string[];
  /** The undo is `kubectl apply` of the manifests. */
  isApplied?: boolean;
}

async function deleteNamespace({ world, shop }: Scene): Promise<string[]> {
  await world.kubernetes.call('DELETE', `/api/v1/namespaces/${shop.namespace}`);
  return ['--namespace', shop.namespace];
}

async function installRelease({ world, shop, random }: Omit<Scene, 'before'>, hooks: readonly object[]): Promise<void> {
  const chart = world.scratch.file(`chart-${shop.namespace}`);
  const objects = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'news' }, data: { a: 'b' } },
    { apiVersion: 'v1', kind: 'Service', metadata: { name: 'news' }, spec: { ports: [{ port: 80 }] } },
    { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name: shop.namespace } },
  ].slice(0, random.integer(2, 3));
  const documents = [...objects, ...hooks].map((one) => JSON.stringify(one));
  await mkdir(join(chart, 'templates'), { recursive: true });
  await writeFile(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: news\nversion: 0.1.0\n');
  await writeFile(join(chart, 'templates', 'all.yaml'), documents.join('\n---\n'));
  await world.run('helm', 'install', 'news', chart, '--namespace', shop.namespace, '--disable-openapi-validation');
}

export const ACCIDENTS = {
  namespace: { happen: deleteNamespace },
  manifests: { happen: deleteNamespace, isApplied: true },
  /** GitOps makes the namespace again, with other content. */
  recreated: {
    excuses: ['volume', 'identity'],
    happen: async (scene) => {
      const { world, shop, before } = scene;
      const flags = await deleteNamespace(scene);
      await world.settle();
      await shop.open();
      await shop.make(CONFIG_MAP, 'settings', { data: { mode: 'new' } });
      await shop.make(SECRET, 'password', { stringData: { password: 'new' } });
      await shop.deploy('web');
      if (before.has(`/apis/apps/v1/namespaces/${shop.namespace}/statefulsets/db`)) await shop.statefulSet('db');
      return [...flags, '--overwrite'];
    },
  },
  /** One object, with all that it owns. */
  object: { happen: (scene) => deleteObject(scene, 'Background') },
  /** The API server sets a deletionTimestamp first, as for `kubectl delete --cascade=foreground`. */
  foreground: { happen: (scene) => deleteObject(scene, 'Foreground') },
  definition: {
    happen: async ({ world }) => {
      await world.kubernetes.call('DELETE', `${DEFINITIONS}/widgets.drill.example`);
      return ['--kind', 'crd', '--object-name', 'widgets.drill.example'];
    },
  },
  release: {
    prepare: (scene) => installRelease(scene, []),
    happen: async ({ world, shop }) => {
      await world.run('helm', 'uninstall', 'news', '--namespace', shop.namespace);
      return ['--namespace', shop.namespace];
    },
  },
  /** `helm uninstall` pauses for a hook, before or after it deletes the objects. */
  hook: {
    excuses: ['outside'],
    prepare: async (scene) => {
      const annotations = {
        'helm.sh/hook': scene.random.pick(['pre-delete', 'post-delete']),
        'helm.sh/hook-delete-policy': scene.random.pick(['hook-succeeded', 'before-hook-creation']),
      };
      const spec = { restartPolicy: 'Never', containers: [{ name: 'main', image: 'none' }] };
      await installRelease(scene, [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'hook', annotations }, spec }]);
    },
    happen: async ({ world, shop }) => {
      const { call } = world.kubernetes;
      const pod = `/api/v1/namespaces/${shop.namespace}/pods/hook`;
      const runHook = async (): Promise<void> => {
        await eventually(() => call('GET', pod), PATIENCE);
        await delay(HOOK_MS);
        await call('PUT', `${pod}/status`, { ...(await call('GET', pod)), status: { phase: 'Succeeded' } });
      };
      await Promise.all([world.run('helm', 'uninstall', 'news', '--namespace', shop.namespace), runHook()]);
      return ['--namespace', shop.namespace];
    },
  },
} as const satisfies Record<string, Accident>;

export type AccidentName = keyof typeof ACCIDENTS;

async function deleteObject(
  { world, shop, random }: Scene,
  propagationPolicy: 'Background' | 'Foreground',
): Promise<string[]> {
  const [kind, name] = random.pick([
    [DEPLOYMENT, 'web'],
    [DEPLOYMENT, 'web'],
    [SECRET, 'password'],
    [WIDGET, 'main'],
  ] as const);
  await world.kubernetes.call('DELETE', shop.pathOf(kind, name), { propagationPolicy });
  return ['--namespace', shop.namespace, '--kind', kind.plural, '--object-name', name];
}
