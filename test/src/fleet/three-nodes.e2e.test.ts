import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import {
  bucketStream,
  callApi,
  connectBus,
  eventsStream,
  inboxPrefix,
  jobAnswerSchema,
  OWNERS_BUCKET,
  restoreAnswerSchema,
  TASKS_STREAM,
  type Bus,
} from '@etcd-ops/bus';
import { LocalStore, readInventory, restorableRanges } from '@etcd-ops/core';
import { hardLoad } from '@etcd-ops/etcd-client/testing';
import {
  QUIET_SCHEDULE,
  etcdVersions,
  eventually,
  findBinary,
  missingBinary,
  startEtcd,
  tempDir,
  useRealTimeouts,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { checkDeltas } from '../chaos/checks/repository-check.ts';
import { StreamAudit } from '../chaos/checks/stream-audit.ts';
import { clustersOf } from '../chaos/world/watchers.ts';
import { runCli } from '../fixture/index.ts';
import { startService, type ServiceProcess } from './run-services.ts';
import { leaderOf, NODES, startNodes, whenReplicasAreCurrent, whenStreamsAreLed } from './three-nodes.ts';

useRealTimeouts();

const VERSION = '2.10';
const WAIT = { timeoutMs: 90_000 };
const CLUSTER = 'prod';
/** Two watchers, so that one can take over. */
const SERVICES = ['scheduler', 'uploader', 'restorer', 'watcher', 'watcher'];

test('three nodes with two accounts: nodes are killed under load, and everything continues', async (context) => {
  if (etcdVersions().length === 0) return context.skip(missingBinary('etcd'));
  if (findBinary('nats-server', VERSION) === undefined) return context.skip(missingBinary('nats-server', VERSION));
  await using scratch = tempDir();
  const dir = scratch.file('nats');
  const made = await runCli(['nats-config', '--dir', dir, '--node', NODES.join(',')]);
  expect(made.exitCode, made.stderr).toBe(0);
  const nkey = (role: string): string => `${dir}/users/${role}/user.nk`;
  const nkeySeed = readFileSync(nkey('operator'), 'utf8').trim();
  await using nats = await startNodes(dir, { version: VERSION, nkeySeed });
  await using etcd = await startEtcd();
  const bucket = scratch.file('backups');
  const root = scratch.file('restored');
  mkdirSync(root);
  const spec = {
    name: CLUSTER,
    endpoints: [etcd.endpoint],
    snapshots: { schedule: QUIET_SCHEDULE, deltaPeriodMs: 500 },
    proof: { schedule: QUIET_SCHEDULE },
  };
  const file = scratch.file('clusters.yaml');
  writeFileSync(file, JSON.stringify({ defaults: { store: { provider: 'Local', bucket } }, clusters: [spec] }));
  const users = ['--nats-nkey', nkey('operator'), '--nats-ops-nkey', nkey('operator-ops')];
  const apply = () => runCli(['apply', '--config', file, '--nats', nats.urls.join(','), ...users, '--replicas', '3']);
  const applied = await apply();
  expect(applied.exitCode, applied.stderr).toBe(0);

  await using connections = new AsyncDisposableStack();
  const connect = async (role: string): Promise<Bus> =>
    connections.use(
      await connectBus({ url: nats.urls, name: role, inboxPrefix: inboxPrefix(role), nkeyFile: nkey(role) }),
    );
  const operator = await connect('operator');
  const people = await connect('operator-ops');
  for (const [bus, streams] of [
    [operator, 7],
    [people, 5],
  ] as const) {
    let seen = 0;
    for await (const { config } of (await bus.jsm()).streams.list()) {
      seen++;
      expect(config, config.name).toMatchObject({ num_replicas: 3 });
    }
    expect(seen).toBe(streams);
  }
  await using audit = new StreamAudit({ bus: operator, cluster: CLUSTER });
  audit.start();

  await using services = new AsyncDisposableStack();
  const running = SERVICES.map((name, index): ServiceProcess => {
    const environment = {
      ETCD_OPS_NATS_URL: nats.urls.join(','),
      ETCD_OPS_NATS_NKEY_FILE: nkey(name),
      ...(name === 'restorer'
        ? { ETCD_OPS_NATS_OPS_NKEY_FILE: nkey('restorer-ops'), ETCD_OPS_RESTORE_ROOTS: root }
        : {}),
      ETCD_OPS_STATE_DIR: scratch.file(`state-${index}`),
      ETCD_OPS_SPOOL_DIR: scratch.file(`spool-${index}`),
    };
    return services.use(startService(name, environment));
  });
  const logs = (): string => running.map((one) => `== ${one.name}\n${one.errors().slice(-3_000)}`).join('\n');
  const until = (probe: () => boolean | Promise<boolean>): Promise<unknown> =>
    eventually(probe, WAIT).catch((error: unknown) => Promise.reject(new Error(logs(), { cause: error })));

  const load = startLoad(etcd.endpoints);
  const store = new LocalStore(bucket);
  const durable = async (): Promise<number> =>
    (await readInventory(store, CLUSTER)).timelines[0]?.deltas.at(-1)?.last ?? 0;
  /** Waits until etcd's current state is stored as a delta. */
  const goesOn = async (): Promise<number> => {
    const revision = load.revision();
    await until(async () => (await durable()) >= revision);
    return revision;
  };
  await goesOn();
  // A restore needs the first full snapshot, which may be stored after the first deltas if the servers are slow.
  await until(async () => ((await readInventory(store, CLUSTER)).timelines[0]?.fulls.length ?? 0) > 0);
  await whenReplicasAreCurrent(operator);
  await whenReplicasAreCurrent(people);

  // The node that leads the event stream is killed. Everything has to continue without it, including restores that users request.
  const first = await leaderOf(nats, operator, eventsStream(CLUSTER));
  const events = audit.events;
  await first.kill();
  const revision = await goesOn();
  await until(() => audit.events > events);
  // Each stream elects its next leader by itself, some seconds sooner or later than that of the events.
  await Promise.all([operator, people].map(whenStreamsAreLed));
  const request = { cluster: CLUSTER, revision, dataDir: `${root}/m1` };
  const { id } = await callApi(people, 'restore', request, { answer: restoreAnswerSchema });
  const job = () => callApi(people, 'job', { id }, { answer: jobAnswerSchema });
  await until(async () => (await job()).state === 'done');
  expect(existsSync(`${root}/m1/member/snap/db`)).toBe(true);

  await first.start();
  await whenReplicasAreCurrent(operator);
  await whenReplicasAreCurrent(people);

  // The worst case of a takeover: the watcher is killed together with the node that leads the owners bucket.
  const owner = async (): Promise<ServiceProcess> => {
    for (const one of running.filter(({ name }) => name === 'watcher')) {
      if ((await clustersOf({ log: () => one.errors(), running: true, paused: false })) > 0) return one;
    }
    throw new Error('no watcher captures it');
  };
  const victim = await eventually(owner, WAIT);
  const second = await leaderOf(nats, operator, bucketStream(OWNERS_BUCKET));
  const epochs = audit.epochs.size;
  victim.child.kill('SIGKILL');
  await second.kill();
  await until(() => audit.epochs.size > epochs);
  await goesOn();
  await second.start();
  await whenReplicasAreCurrent(operator);
  await whenReplicasAreCurrent(people);

  await load.stop();
  await goesOn();
  expect(audit.violations).toEqual([]);
  for (const { timeline, revision: acknowledged } of audit.acknowledged) {
    expect(timeline).toBe(1);
    expect(await durable()).toBeGreaterThanOrEqual(acknowledged);
  }
  // A node may die between a delta and the record of its position, so that the next delta begins with the same rows.
  const inventory = await readInventory(store, CLUSTER);
  checkDeltas(inventory, [], { mayOverlap: true });
  expect(restorableRanges(inventory)).toHaveLength(1);
  // The configuration is already applied: a second run changes nothing.
  const again = await apply();
  expect(again.stdout, again.stderr).toContain('nothing to change');
  expect((await (await operator.jsm()).streams.info(TASKS_STREAM)).config.num_replicas).toBe(3);
  for (const server of nats.servers) expect(server.log().match(/.*Violation.*/g) ?? []).toEqual([]);
});

/** Writes of every kind until it is stopped, at a low rate: three NATS servers and one etcd share the disk of a test machine. */
function startLoad(endpoints: readonly string[]): { revision: () => number; stop: () => Promise<void> } {
  let revision = 1;
  const stop = new AbortController();
  const writing = (async () => {
    for (let seed = 1; !stop.signal.aborted; seed++) {
      const load = { endpoints, seed, operations: 8, writers: 2, valueBytesMax: 20_000, without: ['compact'] as const };
      ({ revision } = await hardLoad(load));
      await delay(50);
    }
  })();
  // When the test fails, etcd is already gone.
  writing.catch(() => stop.abort());
  return {
    revision: () => revision,
    async stop() {
      stop.abort();
      await writing;
    },
  };
}
