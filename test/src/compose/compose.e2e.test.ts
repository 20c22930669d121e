import { callApi, listAnswerSchema, restoreAnswerSchema, type Bus } from '@etcd-ops/bus';
import { eventually } from '@etcd-ops/test-kit';
import { beforeAll, expect, test } from 'vitest';
import { pinnedImage } from '../deploy/pinned-images.ts';
import { buildImage, buildS3Image, composeProject, IMAGE, type ComposeProject } from './compose-project.ts';
import { missingImage, whyNoCompose } from './docker.ts';
import { isDone, WAIT } from './is-done.ts';
import { isObserved } from './observed.ts';
import { dockerOk } from './outside-servers.ts';

const SERVICES = ['scheduler', 'watcher', 'uploader', 'garbage-collector', 'maintainer', 'restorer'];
/** One member of each cluster. */
const MEMBERS = ['etcd-lone', 'etcd-2'];
const SCALED_UP = 'up --wait --wait-timeout 120 --no-recreate --scale watcher=3 --scale uploader=3'.split(' ');
const PROMETHEUS_IMAGE = pinnedImage('prom/prometheus');
const BUILD_LIMIT_MS = 400_000;
const LIMIT_MS = 600_000;

let reason: string | undefined;
beforeAll(async () => {
  reason = (await whyNoCompose()) ?? (await buildImage());
}, BUILD_LIMIT_MS);

test(
  'a fleet of containers backs up, is scaled, loses a watcher, an uploader and NATS, and restores',
  { timeout: LIMIT_MS },
  async (context) => {
    if (reason !== undefined) return context.skip(reason);
    await using project = composeProject(`etcd-ops-test-${process.pid}`);
    const notObserved = await missingImage(PROMETHEUS_IMAGE);
    if (notObserved !== undefined) await context.annotate(`not looked at by Prometheus: ${notObserved}`);
    const withoutS3 = await buildS3Image();
    if (withoutS3 !== undefined) await context.annotate(`not backed up to S3: ${withoutS3}`);
    await project.explaining(async () => {
      await liveThrough(project, { observed: notObserved === undefined, withS3: withoutS3 === undefined });
    });
  },
);

test('the image brings its own init, as a pod has none', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  const script = "console.log(process.getBuiltinModule('fs').readFileSync('/proc/1/comm','utf8'));process.exit()";
  const options = `--env=NODE_OPTIONS=--import=data:text/javascript,${script}`;
  expect(await dockerOk('run', '--rm', '--network=none', options, IMAGE, 'help')).toBe('tini');
});

interface Extras {
  observed: boolean;
  withS3: boolean;
}

async function liveThrough(project: ComposeProject, { observed, withS3 }: Extras): Promise<void> {
  await project.run(['up', '--wait', '--wait-timeout', '180'], 200_000);
  await everyServiceIsRestricted(project);
  await bothAreStored(project, 'k1');
  // Commands from the manual begin with the name of the program.
  const status = await project.run(['run', '--rm', '-T', '--no-deps', 'cli', 'etcd-ops', 'status', '-o', 'json']);
  expect(JSON.parse(status)).toMatchObject({
    daemon: { running: true },
    clusters: [{ cluster: 'lone' }, { cluster: 'three' }],
  });

  if (withS3) await isStoredInS3(project);
  await consoleIsServed(project);

  await project.run(SCALED_UP, 150_000);
  expect(await project.containers('watcher')).toHaveLength(3);
  expect(await project.containers('uploader')).toHaveLength(3);
  if (observed) await isObserved(project, SERVICES);

  // Killed without a shutdown: the others take over their work. Two of each are killed, so that the owners of the clusters are likely to be
  // among them.
  for (const service of ['watcher', 'uploader']) {
    for (const container of (await project.containers(service)).slice(0, 2)) await project.kill(container);
  }
  await bothAreStored(project, 'k2');

  // Events written while NATS is down are captured when it is back.
  for (const container of await project.containers('nats')) await project.kill(container);
  for (const member of MEMBERS) await put(project, member, 'k3');
  await project.run(SCALED_UP, 150_000);
  const revision = await bothAreStored(project, 'k4');

  // Runs a restore, and checks it with etcd's own hash of the running cluster.
  await restoredMeanwhile(project, { cluster: 'lone', revision, bump: false, dataDir: '/restored/lone' });
  const live = await hashOfLive(project, 'etcd-lone', revision);
  const rebuilt = await project.exec('restorer', 'etcd-ops', 'hash', '/restored/lone', '-o', 'json');
  expect(JSON.parse(rebuilt)).toMatchObject({ hash: live.hash, revision });

  await everyServiceStopsByItself(project);
}

/** Writes a key to each cluster and waits until the backups contain it; returns the revision of `lone`. */
async function bothAreStored(project: ComposeProject, key: string): Promise<number> {
  const revisions: number[] = [];
  for (const member of MEMBERS) revisions.push(await put(project, member, key));
  await using operator = await project.connect();
  for (const [index, cluster] of ['lone', 'three'].entries()) {
    await eventually(() => isStored(operator, cluster, revisions[index]!), WAIT);
  }
  return revisions[0]!;
}

/** The profile `s3` registers one more cluster. */
async function isStoredInS3(project: ComposeProject): Promise<void> {
  await project.run(['--profile', 's3', 'up', '--wait', '--wait-timeout', '120', '--no-recreate'], 150_000);
  await using operator = await project.connect();
  await eventually(async () => {
    const { ranges } = await callApi(operator, 'list', { cluster: 'three-in-s3' }, { answer: listAnswerSchema });
    return ranges.length > 0;
  }, WAIT);
}

/** The profile `console` serves its pages, and its API to users alone. */
async function consoleIsServed(project: ComposeProject): Promise<void> {
  const profile = ['--profile', 'console'];
  await project.run([...profile, 'up', '--wait', '--wait-timeout', '120', '--no-deps', 'gateway'], 150_000);
  const address = `http://${(await project.run([...profile, 'port', 'gateway', '8080'])).trim()}`;
  expect(await (await fetch(address)).text()).toContain('<script');
  expect((await fetch(`${address}/api/v1/fleet`)).status).toBe(401);
  await project.run([...profile, 'stop', 'gateway']);
}

async function put(project: ComposeProject, member: string, key: string): Promise<number> {
  const answer = await project.exec(member, 'etcdctl', 'put', key, `value of ${key}`, '-w', 'json');
  return (JSON.parse(answer) as { header: { revision: number } }).header.revision;
}

async function isStored(operator: Bus, cluster: string, revision: number): Promise<boolean> {
  const { ranges } = await callApi(operator, 'list', { cluster }, { answer: listAnswerSchema });
  return ranges.some(({ from, to }) => from <= revision && revision <= to);
}

/** Sends the request as `nats req` does, and kills a watcher, an uploader and NATS at the same time. */
async function restoredMeanwhile(project: ComposeProject, request: object): Promise<void> {
  const id = await askForRestore(project, request);
  for (const service of ['watcher', 'uploader', 'nats']) {
    const [container] = await project.containers(service);
    await project.kill(container!);
  }
  await project.run(SCALED_UP, 150_000);
  await using operator = await project.connect();
  await isDone(operator, id);
}

async function askForRestore(project: ComposeProject, request: object): Promise<string> {
  const answer = await project.natsRequest('etcdops.restore', request);
  if (answer !== undefined) return restoreAnswerSchema.parse(answer).id;
  await using operator = await project.connect();
  return (await callApi(operator, 'restore', request, { answer: restoreAnswerSchema })).id;
}

async function hashOfLive(project: ComposeProject, member: string, revision: number): Promise<{ hash: number }> {
  const answer = await project.exec(member, 'etcdctl', 'endpoint', 'hashkv', '--rev', String(revision), '-w', 'json');
  return (JSON.parse(answer) as [{ HashKV: { hash: number } }])[0].HashKV;
}

async function everyServiceIsRestricted(project: ComposeProject): Promise<void> {
  for (const service of [...SERVICES, 'nats', ...MEMBERS]) {
    const [container] = await project.containers(service);
    const { Config, HostConfig } = await project.inspect(container!);
    const { ReadonlyRootfs: readOnly, CapDrop: dropped } = HostConfig;
    expect({ service, readOnly, dropped }).toEqual({ service, readOnly: true, dropped: ['ALL'] });
    if (!MEMBERS.includes(service)) expect(Config.User, service).toBe('1000:1000');
    expect(HostConfig.Memory, service).toBeGreaterThan(0);
  }
}

/** Expects that SIGTERM is enough, no service ran out of memory, and NATS reported no permission violations. */
async function everyServiceStopsByItself(project: ComposeProject): Promise<void> {
  const containers = await Promise.all(SERVICES.map((service) => project.containers(service)));
  await project.run(['stop', ...SERVICES], 120_000);
  for (const container of containers.flat()) {
    const { State } = await project.inspect(container);
    expect([State.Status, State.ExitCode, State.OOMKilled]).toEqual(['exited', 0, false]);
  }
  const log = await project.run(['logs', '--no-color', 'nats']);
  expect(log.split('\n').filter((line) => line.includes('Violation'))).toEqual([]);
}
