import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '@etcd-ops/test-kit';
import type { KubernetesObject } from '../start-kubernetes.ts';
import { faultsOfAlarms, faultsOfOrdinaryWork, revisionNow, runPipelines } from './alarm-judge.ts';
import { Application, CLAIM_NAME } from './application.ts';
import { APPLICATION_ACCIDENTS, type ApplicationAccident, type Scene } from './application-accidents.ts';
import type { ApplicationCluster } from './application-cluster.ts';
import { PATIENCE, phaseOf } from './cluster-state.ts';
import { at, ImitatedNode, itemsOf, keepDoing, provision } from './stand-ins.ts';

export interface ApplicationRound {
  seed: number;
  application: ApplicationAccident;
}

/** The pause between the set-up and an accident. Deletions that are closer together would count as one accident. */
const QUIET_MS = 12_000;
const SETTLING_MS = 5_000;

/** Installs an application, causes an accident, and runs the one command that undoes it. Then checks the application as its owner would. */
export async function runApplicationRound(
  cluster: ApplicationCluster,
  { seed, application: accident }: ApplicationRound,
): Promise<{ faults: string[]; output: string; hasPlainVolumes: boolean }> {
  const { call, scratch } = cluster;
  const name = `app-${seed}`;
  const app = new Application(name, scratch.file(name));
  const disks = scratch.file('disks');
  const node = cluster.hasNode ? undefined : new ImitatedNode(call, name);
  /** The uid of every pod that a Job has had, with the work that it did. */
  const runs = new Map<string, string>();
  await using _provisioner = keepDoing(() => provision(call, { namespace: name, disks }));
  await using _node = keepDoing(async () => {
    for (const pod of await itemsOf(call, `/api/v1/namespaces/${name}/pods?labelSelector=job-name`)) {
      const [{ env }] = at(pod, 'spec.containers') as [{ env: [{ value: string }] }];
      runs.set(pod.metadata.uid!, `${String(at(pod, 'metadata.labels.job-name'))} (${env[0].value})`);
    }
    await node?.pass();
  });

  const began = await revisionNow(cluster);
  await runPipelines(cluster, seed);
  await deliver(cluster, app, 'first');
  const volume = String(at(await claimOf(cluster, app), 'spec.volumeName'));
  const data = join(disks, volume, 'orders');
  await writeFile(data, 'paid');
  const moment = await chargeOnce(cluster, app);
  await delay(QUIET_MS);
  const scene: Scene = {
    cluster,
    app,
    volume,
    moment,
    hasDisk: () => existsSync(data),
    faults: await faultsOfOrdinaryWork(cluster, began),
  };
  const { faults } = scene;
  const { exitCode, stdout, stderr } = await APPLICATION_ACCIDENTS[accident](scene);
  if (exitCode !== (accident === 'too-late' ? 8 : 0)) faults.push(`the command ended with ${exitCode}`);
  // The controller that recreated an object owns its fields, whatever etcd-ops did afterwards.
  const applyFlags = accident === 'recreated' ? ['--force-conflicts'] : [];
  if (accident !== 'too-late') faults.push(...(await faultsOfApplication(scene, applyFlags)));
  else if (!stderr.includes(CLAIM_NAME)) faults.push('the failure does not name the claim that lost its disk');
  faults.push(...(await faultsOfAlarms(cluster, { from: Number(moment), isBack: accident !== 'too-late' })));
  for (const [work, pods] of Map.groupBy(runs.values(), (one) => one)) {
    if (pods.length > 1) faults.push(`the Job ${work} ran ${pods.length} times`);
  }
  // The application stays, because its removal would use up the alarms of the hour.
  return { faults, output: `${stdout}\n${stderr}`, hasPlainVolumes: cluster.hasPlainVolumes };
}

/** Does what a pipeline does, and waits until the application runs. */
async function deliver(
  cluster: ApplicationCluster,
  app: Application,
  mode: string,
  applyFlags: string[] = [],
): Promise<void> {
  await Promise.all([app.writeFolder(mode), app.writeChart(mode)]);
  await cluster.run('kubectl', 'apply', '--server-side', '--validate=false', '--filename', app.folder, ...applyFlags);
  const flags = ['--install', '--disable-openapi-validation', '--namespace', app.name];
  await cluster.run('helm', 'upgrade', 'shop', app.chart, ...flags);
  await untilAvailable(cluster, app);
}

/** Runs a Job to its end. Returns a revision at which it was running. */
async function chargeOnce(cluster: ApplicationCluster, app: Application): Promise<string> {
  await cluster.run('kubectl', 'create', '--validate=false', '--filename', await app.writeCharge());
  const path = `/apis/batch/v1/namespaces/${app.name}/jobs/charge`;
  const running = await eventually(async () => {
    const job = await cluster.call('GET', path);
    return at(job, 'status.active') === 1 && job;
  }, PATIENCE);
  await eventually(async () => (await find(cluster, path)) === undefined, PATIENCE);
  return String(running.metadata['resourceVersion']);
}

async function faultsOfApplication({ cluster, app, volume, hasDisk }: Scene, applyFlags: string[]): Promise<string[]> {
  const { name } = app;
  const faults: string[] = [];
  const attempt = async (what: string, work: () => Promise<unknown>): Promise<void> =>
    void (await work().catch((error: unknown) => faults.push(`${what}: ${String(error)}`)));
  await attempt('the workloads are not available', () => untilAvailable(cluster, app));
  // A claim goes only after its last pod, so a disk counts as saved when nothing is stopping any more.
  await attempt('the controllers do not settle', () => untilSettled(cluster, app));
  if (!hasDisk()) faults.push('the disk has lost its data');
  const [claim, bound] = [await claimOf(cluster, app), await find(cluster, `/api/v1/persistentvolumes/${volume}`)];
  const isSound = (one: KubernetesObject | undefined): boolean =>
    one !== undefined && phaseOf(one) === 'Bound' && one.metadata.deletionTimestamp === undefined;
  if (!isSound(claim) || at(claim, 'spec.volumeName') !== volume) faults.push(`the claim is ${JSON.stringify(claim)}`);
  if (!isSound(bound) || at(bound, 'spec.persistentVolumeReclaimPolicy') !== 'Delete') {
    faults.push(`the volume is ${JSON.stringify(bound)}`);
  }
  const secret = await find(cluster, `/api/v1/namespaces/${name}/secrets/web`);
  if (at(secret, 'data.mode') !== btoa('first')) faults.push('the release does not have its old values');
  const account = `--as=system:serviceaccount:${name}:app`;
  await attempt('its account has lost its rights', () => cluster.run('kubectl', 'get', 'nodes', account));
  // Without its records, Helm would install the release anew.
  await attempt('Helm has lost the release', () => cluster.run('helm', 'status', 'shop', '--namespace', name));
  if (faults.length === 0) await attempt('the next delivery fails', () => deliver(cluster, app, 'second', applyFlags));
  return faults;
}

/** Waits for pods that are ready and stay ready, because a restored status is not reliable. */
async function untilAvailable({ call }: ApplicationCluster, { name }: Application): Promise<void> {
  await eventually(async () => {
    const ready = (await itemsOf(call, `/api/v1/namespaces/${name}/pods`)).filter(
      (pod) => phaseOf(pod) === 'Running' && pod.metadata.deletionTimestamp === undefined,
    );
    const workloads = [
      ...(await itemsOf(call, `/apis/apps/v1/namespaces/${name}/deployments`)),
      ...(await itemsOf(call, `/apis/apps/v1/namespaces/${name}/statefulsets`)),
    ].filter((one) => at(one, 'status.availableReplicas') === 1 && at(one, 'status.replicas') === 1);
    const missing = ['web', 'worker', 'db'].filter(
      (app) =>
        !ready.some((pod) => at(pod, 'metadata.labels.app') === app) ||
        !workloads.some(({ metadata }) => metadata.name === app),
    );
    if (missing.length > 0) throw new Error(`not ready: ${missing.join(', ')}`);
  }, PATIENCE);
}

async function untilSettled({ call }: ApplicationCluster, { name }: Application): Promise<void> {
  await eventually(
    async () =>
      (await itemsOf(call, `/api/v1/namespaces/${name}/pods`)).every(
        ({ metadata }) => metadata.deletionTimestamp === undefined,
      ),
    PATIENCE,
  );
  await delay(SETTLING_MS);
}

function claimOf(cluster: ApplicationCluster, { name }: Application): Promise<KubernetesObject | undefined> {
  return find(cluster, `/api/v1/namespaces/${name}/persistentvolumeclaims/${CLAIM_NAME}`);
}

async function find({ call }: ApplicationCluster, path: string): Promise<KubernetesObject | undefined> {
  try {
    return await call('GET', path);
  } catch (error) {
    if (!String(error).includes(': 404 ')) throw error;
    return undefined;
  }
}
