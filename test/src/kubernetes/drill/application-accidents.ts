import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { eventually } from '@etcd-ops/test-kit';
import type { CliResult } from '../../fixture/index.ts';
import { runCli } from '../../fixture/run-cli.ts';
import type { KubernetesObject } from '../start-kubernetes.ts';
import { faultsOfAlarms, readAlarms, readDeletions, revisionNow } from './alarm-judge.ts';
import { CLAIM_NAME, type Application } from './application.ts';
import type { ApplicationCluster } from './application-cluster.ts';
import { PATIENCE } from './cluster-state.ts';
import { ImitatedGitOps } from './gitops.ts';
import { definitionOf, DEFINITIONS } from './shop.ts';
import { at, itemsOf, keepDoing } from './stand-ins.ts';

const KUSTOMIZATION = { apiVersion: 'kustomize.toolkit.fluxcd.io/v1', kind: 'Kustomization', plural: 'kustomizations' };

/** A running application, just before its accident. */
export interface Scene {
  cluster: ApplicationCluster;
  app: Application;
  /** The volume of its database. */
  volume: string;
  /** At this revision, a Job was running that has since finished. */
  moment: string;
  hasDisk: () => boolean;
  /** Collects the failures that are found before the final check. */
  faults: string[];
}

/** Each lets an accident happen, and returns the one command with which the administrator undoes it. */
export const APPLICATION_ACCIDENTS = {
  kustomization: pruneKustomization,

  /** The database is still stopping when the alarm arrives. */
  async namespace(scene) {
    await remove(scene, 'namespace', scene.app.name);
    return await followAlarm(scene);
  },

  /** One command deletes the namespace and the cluster-wide objects. */
  async folder(scene) {
    await remove(scene, '--filename', scene.app.folder);
    return await followAlarm(scene);
  },

  async uninstall(scene) {
    await uninstall(scene);
    return await followAlarm(scene);
  },

  /** A script cleans up with several commands. */
  async script(scene) {
    const { name } = scene.app;
    const since = new Date().toISOString();
    await uninstall(scene);
    await remove(scene, '--namespace', name, 'deployment/worker', 'configmap/worker', 'serviceaccount/app');
    await remove(scene, 'priorityclass,clusterrolebinding,clusterrole,storageclass', name);
    return await scene.cluster.etcdOps('undelete', '--since', since, '--yes');
  },

  /** An upgrade runs its hook, and drops the database. */
  async upgrade({ cluster, app, moment }) {
    await app.writeChart('bad', { hasDatabase: false });
    await cluster.run('helm', 'upgrade', 'shop', app.chart, '--namespace', app.name);
    return await cluster.etcdOps('rollback', '-n', app.name, '--revision', moment, '--yes');
  },

  async 'namespace-by-rollback'(scene) {
    const { cluster, app, moment } = scene;
    await remove(scene, 'namespace', app.name);
    return await cluster.etcdOps('rollback', '-n', app.name, '--revision', moment, '--yes');
  },

  async 'namespace-by-kubeconfig'(scene) {
    const { cluster, app, moment } = scene;
    await remove(scene, 'namespace', app.name);
    const through = ['--kubeconfig', cluster.kubeconfig];
    return await cluster.etcdOps('undelete', '-n', app.name, '--revision', moment, ...through, '--yes');
  },

  /** As `upgrade`, without access to etcd. */
  async 'upgrade-by-kubeconfig'({ cluster, app, moment }) {
    await app.writeChart('bad', { hasDatabase: false });
    await cluster.run('helm', 'upgrade', 'shop', app.chart, '--namespace', app.name);
    const through = ['--kubeconfig', cluster.kubeconfig];
    return await cluster.etcdOps('rollback', '-n', app.name, '--revision', moment, ...through, '--yes');
  },

  /** Deleting the StatefulSet also deletes its claim. */
  async all(scene) {
    await remove(scene, '--namespace', scene.app.name, 'all', '--all');
    return await followAlarm(scene);
  },

  /** By now, the earlier accidents have used up the alarms of the hour. */
  'late-kustomization': pruneKustomization,

  /** The claim and its volume are deleted while the database runs. They must stay when their pod and the controllers have restarted. */
  async pending(scene) {
    const { cluster, app, volume, faults } = scene;
    await remove(scene, '--namespace', app.name, `pvc/${CLAIM_NAME}`, `pv/${volume}`);
    const undelete = (...more: string[]) =>
      cluster.etcdOps('undelete', '-n', app.name, `pvc/${CLAIM_NAME}`, '--yes', ...more);
    const { exitCode } = await undelete();
    if (exitCode !== 8) faults.push(`--yes without --cancel-deletion ended with ${exitCode}`);
    const result = await undelete('--cancel-deletion');
    await cluster.restartControllers();
    await remove(scene, '--namespace', app.name, 'pod/db-0', '--force');
    return result;
  },

  /** Kubernetes hands the claim to the stopping pod. */
  async scale(scene) {
    const { cluster, app } = scene;
    await scaleAway(scene);
    if (cluster.hasPlainVolumes) return await followAlarm(scene);
    return await cluster.etcdOps('rollback', 'sts/db', '-n', app.name, '--last-change', '--yes');
  },

  async 'scale-by-kubeconfig'(scene) {
    const { cluster, app } = scene;
    await scaleAway(scene);
    const through = ['--kubeconfig', cluster.kubeconfig];
    return await cluster.etcdOps('rollback', 'sts/db', '-n', app.name, '--last-change', ...through, '--yes');
  },

  /** The database is removed from Git. The administrator pauses the controller only after it has pruned a second time. */
  async prune(scene) {
    const { cluster, app } = scene;
    const gitOps = await startGitOps(scene);
    const before = String(await revisionNow(cluster));
    gitOps.git.delete(databaseOf(app));
    const undoPrune = async (): Promise<CliResult> => {
      await eventually(
        async () =>
          (await itemsOf(cluster.call, claimsOf(app))).every(
            ({ metadata }) => metadata.deletionTimestamp !== undefined,
          ),
        PATIENCE,
      );
      return await cluster.etcdOps('undelete', '-n', app.name, 'sts/db', '--revision', before, '--yes');
    };
    await gitOps.sync();
    const first = await undoPrune();
    await gitOps.sync();
    await remove(scene, '--namespace', app.name, 'pod/db-0', '--force', '--ignore-not-found');
    await eventually(async () => (await itemsOf(cluster.call, claimsOf(app))).length === 0, PATIENCE);
    await followPrinted(scene, first, /^ {2}argocd .*/gm, gitOps);
    const second = await undoPrune();
    await gitOps.sync();
    return await followPrinted(scene, second, /^ {2}kubectl .*/gm, gitOps);
  },

  /**
   * The volume is set to Retain in time, but GitOps recreates the namespace with an empty database, and without the objects that are not in
   * Git.
   */
  async recreated(scene) {
    const { cluster, app, volume, moment, faults } = scene;
    const gitOps = await startGitOps(scene);
    await remove(scene, 'namespace', app.name);
    const keep = {
      metadata: { annotations: { 'etcd-ops.io/reclaim-policy': 'Delete' } },
      spec: { persistentVolumeReclaimPolicy: 'Retain' },
    };
    await cluster.run('kubectl', 'patch', 'pv', volume, '-p', JSON.stringify(keep));
    await remove(scene, '--namespace', app.name, 'pod/db-0', '--force');
    await using _controller = keepDoing(() => gitOps.sync());
    await eventually(
      async () =>
        (await itemsOf(cluster.call, claimsOf(app))).some(
          (claim) => (at(claim, 'spec.volumeName') ?? volume) !== volume,
        ),
      PATIENCE,
    );
    faults.push(...(await faultsOfAlarms(cluster, { from: Number(moment), isBack: false })));
    const first = await followAlarm(scene);
    if (first.exitCode !== 8) {
      faults.push(`with the database on an empty disk, the command ended with ${first.exitCode}`);
    }
    const second = await followPrinted(scene, first, /^ {2}(?:argocd|kubectl|etcd-ops) .*/gm, gitOps);
    return await followPrinted(scene, second, /^ {2}kubectl .*/gm, gitOps);
  },

  /** The provisioner deletes the volume before the administrator reacts. */
  async 'too-late'(scene) {
    const { cluster, app, hasDisk } = scene;
    await remove(scene, 'namespace', app.name);
    await remove(scene, '--namespace', app.name, 'pod/db-0', '--force');
    await eventually(() => !hasDisk(), PATIENCE);
    return await cluster.etcdOps('undelete', '-n', app.name, '--yes');
  },
} satisfies Record<string, (scene: Scene) => Promise<CliResult>>;

export type ApplicationAccident = keyof typeof APPLICATION_ACCIDENTS;

/** Flux prunes the part of the application that has no disk. */
async function pruneKustomization(scene: Scene): Promise<CliResult> {
  const { name } = scene.app;
  await makeResource(scene, KUSTOMIZATION);
  await remove(scene, '--namespace', name, `kustomizations.kustomize.toolkit.fluxcd.io/${name}`);
  await remove(scene, '--namespace', name, 'deployment/worker', 'configmap/worker');
  return await followAlarm(scene, { takesDisk: false });
}

async function remove({ cluster }: Scene, ...args: string[]): Promise<void> {
  await cluster.run('kubectl', 'delete', '--wait=false', ...args);
}

async function uninstall({ cluster, app }: Scene): Promise<void> {
  await cluster.run('helm', 'uninstall', 'shop', '--namespace', app.name);
}

async function scaleAway({ cluster, app }: Scene): Promise<void> {
  const policy = JSON.stringify({ spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } } });
  await cluster.run('kubectl', 'patch', 'sts/db', '-n', app.name, '-p', policy);
  await cluster.run('kubectl', 'scale', 'sts/db', '-n', app.name, '--replicas=0');
}

/** Creates a custom resource with the name of the application, and its definition if that is missing. */
async function makeResource(
  { cluster: { call }, app: { name } }: Scene,
  type: typeof KUSTOMIZATION,
): Promise<KubernetesObject> {
  const { apiVersion, kind, plural } = type;
  const definition = definitionOf(type);
  await call('GET', `${DEFINITIONS}/${definition.metadata.name}`).catch(() => call('POST', DEFINITIONS, definition));
  return await eventually(
    () => call('POST', `/apis/${apiVersion}/namespaces/${name}/${plural}`, { apiVersion, kind, metadata: { name } }),
    PATIENCE,
  );
}

/** Runs the command of the alarm, which must be the only one, and must name the volume. */
async function followAlarm({ cluster, volume, moment, faults }: Scene, { takesDisk = true } = {}): Promise<CliResult> {
  const namesVolume = takesDisk && cluster.hasPlainVolumes;
  const [alarm] = await readAlarms(cluster, Number(moment), (raised) =>
    namesVolume ? raised[0]?.volumes !== undefined : raised.length > 0,
  );
  if (alarm === undefined) {
    const { unreported = 0 } = await readDeletions(cluster);
    const claims = cluster.hasPlainVolumes ? 'plain' : 'encrypted';
    throw new Error(`no alarm was raised (${claims} claims, ${unreported} deletions beyond the hourly limit)`);
  }
  if (namesVolume && alarm.volumes?.some(({ name }) => name === volume) !== true) {
    faults.push(`the alarm does not name the volume: ${JSON.stringify(alarm)}`);
  }
  const [, command, ...args] = alarm.command.slice(0, alarm.command.indexOf('--cluster-name'));
  const result = await cluster.etcdOps(command!, ...args, '--yes');
  const alarms = await readAlarms(cluster, Number(moment));
  if (alarms.length > 1) faults.push(`one accident raised ${alarms.length} alarms: ${JSON.stringify(alarms)}`);
  return result;
}

const databaseOf = ({ name }: Application): string => `/apis/apps/v1/namespaces/${name}/statefulsets/db`;
const claimsOf = ({ name }: Application): string => `/api/v1/namespaces/${name}/persistentvolumeclaims`;

async function startGitOps({ cluster, app }: Scene): Promise<ImitatedGitOps> {
  const gitOps = new ImitatedGitOps(cluster.call, app.name);
  for (const path of [`/api/v1/namespaces/${app.name}`, databaseOf(app)]) await gitOps.adopt(path);
  return gitOps;
}

/** Runs the printed commands as a shell reads them, and returns the last result of etcd-ops. */
async function followPrinted(
  { cluster, app }: Scene,
  printed: CliResult,
  lines: RegExp,
  gitOps: ImitatedGitOps,
): Promise<CliResult> {
  let result = printed;
  for (const line of printed.stdout.match(lines) ?? []) {
    const { stdout } = await promisify(execFile)('sh', ['-c', `printf '%s\\n' ${line.replace(/ &&$/, '')}`]);
    const [program, ...args] = stdout.trimEnd().split('\n');
    if (program === 'argocd') gitOps.isPaused = args.includes(app.name);
    else if (program === 'kubectl') await cluster.run(program, ...args);
    else {
      result = await runCli([...args, '--yes'], {
        env: { XDG_CACHE_HOME: cluster.scratch.file('cache') },
        timeoutMs: PATIENCE.timeoutMs,
      });
    }
  }
  return result;
}
