import type { DeletionAlarm } from '@etcd-ops/bus';
import { eventually } from '@etcd-ops/test-kit';
import type { CliResult } from '../../fixture/index.ts';
import { CLAIM_NAME, type Application } from './application.ts';
import type { ApplicationCluster } from './application-cluster.ts';
import { PATIENCE } from './cluster-state.ts';

/** A running application, just before its accident. */
export interface Scene {
  cluster: ApplicationCluster;
  app: Application;
  /** The volume of its database. */
  volume: string;
  /** At this revision, a Job was running that has since finished. */
  moment: string;
  hasDisk: () => boolean;
  /** Takes what is wrong before the end. */
  faults: string[];
}

/** Each lets an accident happen, and returns the one command with which the administrator undoes it. */
export const APPLICATION_ACCIDENTS = {
  /** The database is still stopping when the alarm arrives. */
  async namespace(scene) {
    await remove(scene, 'namespace', scene.app.name);
    return await followAlarm(scene);
  },

  /** One command takes the namespace and the cluster-wide objects. */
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

  /** The provisioner is faster than the administrator. */
  async 'too-late'(scene) {
    const { cluster, app, hasDisk } = scene;
    await remove(scene, 'namespace', app.name);
    await remove(scene, '--namespace', app.name, 'pod/db-0', '--force');
    await eventually(() => !hasDisk(), PATIENCE);
    return await cluster.etcdOps('undelete', '-n', app.name, '--yes');
  },
} satisfies Record<string, (scene: Scene) => Promise<CliResult>>;

export type ApplicationAccident = keyof typeof APPLICATION_ACCIDENTS;

async function remove({ cluster }: Scene, ...args: string[]): Promise<void> {
  await cluster.run('kubectl', 'delete', '--wait=false', ...args);
}

async function uninstall({ cluster, app }: Scene): Promise<void> {
  await cluster.run('helm', 'uninstall', 'shop', '--namespace', app.name);
}

/** Runs the command of the alarm, which must be the only one, and must name the volume. */
async function followAlarm({ cluster, volume, moment, faults }: Scene): Promise<CliResult> {
  const readAlarms = async (): Promise<DeletionAlarm[]> => {
    const { metadata } = await cluster.call('GET', '/api/v1/namespaces?limit=1');
    await cluster.tasks.store(Number(metadata['resourceVersion']));
    const { stdout, stderr } = await cluster.etcdOps('status', '-o', 'json');
    if (stdout === '') throw new Error(stderr);
    const { clusters } = JSON.parse(stdout) as {
      clusters: [{ deletions?: { alarms: DeletionAlarm[] } }];
    };
    return (clusters[0].deletions?.alarms ?? []).filter(({ revision }) => revision > Number(moment));
  };
  // An alarm may wait some deltas for the end of its accident.
  let alarms = await readAlarms();
  for (const endsMs = Date.now() + 20_000; alarms.length === 0 && Date.now() < endsMs;) alarms = await readAlarms();
  const [alarm] = alarms;
  if (alarm === undefined) throw new Error('no alarm was raised');
  if (cluster.hasPlainVolumes && alarm.volumes?.some(({ name }) => name === volume) !== true) {
    faults.push(`the alarm does not name the volume: ${JSON.stringify(alarm)}`);
  }
  const [, command, ...args] = alarm.command.slice(0, alarm.command.indexOf('--cluster-name'));
  const result = await cluster.etcdOps(command!, ...args, '--yes');
  alarms = await readAlarms();
  if (alarms.length > 1) faults.push(`one accident raised ${alarms.length} alarms: ${JSON.stringify(alarms)}`);
  return result;
}
