import { setTimeout as delay } from 'node:timers/promises';
import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { eventually, Random } from '@etcd-ops/test-kit';
import type { CliResult } from '../../fixture/index.ts';
import type { KubernetesObject } from '../start-kubernetes.ts';
import { PATIENCE, phaseOf } from './cluster-state.ts';
import type { DrillWorld } from './drill-world.ts';
import { CONFIG_MAP, Shop } from './shop.ts';

/**
 * - `undelete`, `rollback`, `kubeconfig`: a namespace is deleted while its database pod is still stopping, and is undone in that way.
 * - `pending`: a claim and its volume are deleted while the pod runs.
 * - `too-late`: the provisioner has erased the disk.
 */
export const VOLUME_ACCIDENTS = ['undelete', 'rollback', 'kubeconfig', 'pending', 'too-late'] as const;

export interface VolumeRound {
  seed: number;
  volumes: (typeof VOLUME_ACCIDENTS)[number];
}

const CLAIM = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', plural: 'persistentvolumeclaims' };
const POD = { apiVersion: 'v1', kind: 'Pod', plural: 'pods' };
const JOB = { apiVersion: 'batch/v1', kind: 'Job', plural: 'jobs' };
const CONTAINERS = [{ name: 'main', image: 'example.invalid/main' }];

/**
 * Lets an accident threaten a disk under real controllers, beside a provisioner that erases released volumes. The judge asks whether the
 * disk holds its data, whether a finished Job ran again, and whether the next server-side apply succeeds.
 * @returns what is wrong.
 */
export async function runVolumeRound(world: DrillWorld, { seed, volumes: accident }: VolumeRound): Promise<string[]> {
  const { call, etcd, kubeconfig } = world.kubernetes;
  using keys = new EtcdKeys({ endpoints: etcd.endpoints });
  const shop = new Shop(`disk-${accident}-${seed}`, world.kubernetes, new Random(seed));
  const { namespace } = shop;
  const [volume, claim, pod] = [
    `/api/v1/persistentvolumes/${namespace}`,
    shop.pathOf(CLAIM, 'data'),
    shop.pathOf(POD, 'db'),
  ];
  const find = (path: string): Promise<KubernetesObject | undefined> =>
    call('GET', path).catch((error: unknown) =>
      String(error).includes(': 404 ') ? undefined : Promise.reject(error as Error),
    );
  const apply = async (mode: string): Promise<void> => {
    const file = await world.writeManifest({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'applied', namespace },
      data: { mode },
    });
    await world.run('kubectl', 'apply', '--server-side', '--validate=false', '--filename', file);
  };
  await openDatabase(world, shop);
  await apply('first');
  await shop.make(JOB, 'charge', {
    spec: { ttlSecondsAfterFinished: 0, template: { spec: { restartPolicy: 'Never', containers: CONTAINERS } } },
  });
  const jobPod = await eventually(
    async () =>
      ((await call('GET', `${shop.pathOf(POD)}?labelSelector=job-name%3Dcharge`))['items'] as KubernetesObject[]).at(
        0,
      ) ?? false,
    PATIENCE,
  );
  const moment = ['--revision', String((await keys.readTogether([])).revision)];
  await call('PUT', `${shop.pathOf(POD, jobPod.metadata.name)}/status`, { ...jobPod, status: { phase: 'Succeeded' } });
  await eventually(async () => (await find(shop.pathOf(JOB, 'charge'))) === undefined, PATIENCE);

  const disk = { isErased: false, isWatched: true };
  const provisioning = (async () => {
    for (; disk.isWatched && !disk.isErased; await delay(100)) {
      const today = await find(volume).catch(() => undefined);
      disk.isErased = today !== undefined && phaseOf(today) === 'Released' && policyOf(today) === 'Delete';
    }
    if (disk.isErased) await call('DELETE', volume);
  })();
  const stopPod = (): Promise<unknown> => call('DELETE', pod, { gracePeriodSeconds: 0 });
  const keyFlags = world.options.encrypted.length === 0 ? [] : ['--encryption-config', world.encryptionConfig];
  const undelete = (...args: string[]): Promise<CliResult> =>
    world.undelete([...args, ...keyFlags, '--yes', '-o', 'json']);
  const faults: string[] = [];
  let result: CliResult;
  try {
    if (accident === 'pending') {
      await call('DELETE', claim);
      await call('DELETE', volume);
      const unconfirmed = await undelete('-n', namespace, 'pvc/data');
      if (unconfirmed.exitCode !== 8) {
        faults.push(`--yes alone ended with ${unconfirmed.exitCode}: ${unconfirmed.stderr}`);
      }
      result = await undelete('-n', namespace, 'pvc/data', '--cancel-deletion');
      await stopPod();
      await world.kubernetes.restartApiServer();
      await world.kubernetes.startControllers();
    } else {
      await call('DELETE', `/api/v1/namespaces/${namespace}`);
      if (accident === 'too-late') {
        await stopPod();
        await eventually(async () => (await find(volume)) === undefined, PATIENCE);
      }
      const root = world.options.registryPrefix;
      const state = { hasEnded: false };
      const commands = {
        undelete: () => undelete('-n', namespace),
        rollback: () => world.rollback(['-n', namespace, ...moment, ...keyFlags, ...world.repository()]),
        kubeconfig: () => undelete('-n', namespace, '--kubeconfig', kubeconfig),
        'too-late': () =>
          undelete(
            `${root}/persistentvolumes/${namespace}`,
            `${root}/persistentvolumeclaims/${namespace}/data`,
            ...moment,
          ),
      };
      const running = commands[accident]().finally(() => (state.hasEnded = true));
      if (accident !== 'too-late') {
        await eventually(async () => state.hasEnded || policyOf(await call('GET', volume)) === 'Retain', PATIENCE);
        await stopPod();
      }
      result = await running;
    }
    if (accident === 'too-late') {
      const { claims = [] } = JSON.parse(result.stdout) as UndeleteResult;
      if (result.exitCode !== 8 || claims[0]?.data !== 'gone') faults.push('the loss of the disk is not reported');
    } else {
      if (result.exitCode !== 0) faults.push(`the command ended with ${result.exitCode}`);
      if (disk.isErased) faults.push('the disk is erased');
      const [bound, holder] = [await find(volume), await find(claim)];
      const isSound = (one: KubernetesObject | undefined): boolean =>
        one !== undefined && phaseOf(one) === 'Bound' && one.metadata.deletionTimestamp === undefined;
      if (!isSound(bound) || policyOf(bound!) !== 'Delete') faults.push(`the volume is ${JSON.stringify(bound)}`);
      // The controller writes the phase of a claim after that of its volume.
      if (holder === undefined) faults.push('the claim is missing');
      else await eventually(async () => isSound(await find(claim)), PATIENCE);
      if ((await find(shop.pathOf(JOB, 'charge'))) !== undefined) faults.push('the finished Job runs again');
      await call('GET', shop.pathOf(CONFIG_MAP, 'applied'))
        .then(() => apply('second'))
        .catch((error: unknown) => faults.push(String(error)));
    }
  } finally {
    disk.isWatched = false;
    await provisioning;
    await stopPod().catch(() => undefined);
    await call('DELETE', `/api/v1/nodes/${namespace}`);
  }
  return faults.length === 0 ? [] : [...faults, `${result.stdout.replaceAll(/\s+/g, ' ')}\n${result.stderr}`];
}

/** No kubelet runs on the node, so its pod is stopping until the round ends it. */
async function openDatabase({ kubernetes: { call } }: DrillWorld, shop: Shop): Promise<void> {
  const { namespace: name } = shop;
  const access = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
  await shop.open();
  await call('POST', '/api/v1/nodes', { metadata: { name } });
  await call('POST', '/api/v1/persistentvolumes', {
    metadata: { name, annotations: { 'pv.kubernetes.io/provisioned-by': 'disk.drill.example' } },
    spec: {
      ...access,
      capacity: { storage: '1Gi' },
      persistentVolumeReclaimPolicy: 'Delete',
      csi: { driver: 'disk.drill.example', volumeHandle: name },
    },
  });
  await shop.make(CLAIM, 'data', {
    spec: { ...access, volumeName: name, resources: { requests: { storage: '1Gi' } } },
  });
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  // The namespace controller looks again after half of the longest grace period.
  await shop.make(POD, 'db', {
    spec: { nodeName: name, containers: CONTAINERS, volumes, terminationGracePeriodSeconds: 2 },
  });
  await eventually(async () => phaseOf(await call('GET', shop.pathOf(CLAIM, 'data'))) === 'Bound', PATIENCE);
}

function policyOf({ spec }: KubernetesObject): string | undefined {
  return (spec as { persistentVolumeReclaimPolicy?: string }).persistentVolumeReclaimPolicy;
}
