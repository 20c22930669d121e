import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { restorableRanges } from '@etcd-ops/core';
import {
  eventually,
  missingServers,
  programMain,
  QUIET_SCHEDULE,
  skipFor,
  startEtcd,
  startNats,
  tempDir,
  type TempDir,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  Keys,
  NEVER_MS,
  Repository,
  runCliOk,
  startCli,
  startDaemon,
  type RunningCli,
} from '../fixture/index.ts';
import { metricsPortIn } from '../fixture/metrics-port.ts';
import { buildPreviousRelease, missingPreviousRelease, PREVIOUS_RELEASE } from './previous-release.ts';

/** The order of "Upgrading a fleet" in docs/operations/fleet.md. */
const WORKERS = ['uploader', 'restorer', 'garbage-collector', 'maintainer'];
const SERVICES = [...WORKERS, 'scheduler', 'watcher'];
const WAIT = { timeoutMs: 120_000 };

describe(`an upgrade from ${PREVIOUS_RELEASE.version}`, skipFor(missingServers() ?? missingPreviousRelease()), () => {
  let previous: string;

  beforeSuite(async (owned) => {
    previous = await buildPreviousRelease(owned.use(tempDir()).path);
  });

  test('replaces the services of a fleet one by one, and loses no write', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const keys = new Keys(etcd);
    const repository = new Repository(scratch.file('backups'));
    await using fleet = await startFleet(previous, { scratch, repository, endpoints: etcd.endpoints });
    await eventually(async () => (await repository.fulls()).length > 0, WAIT);
    await using load = keepWriting(keys);
    // The write is newer than the step before it, so only the services that run after that step can have stored it.
    const storeWrite = async (step: string): Promise<void> => {
      const revision = await keys.put('/step', step);
      await eventually(async () => (await repository.head()) >= revision, WAIT).catch((cause: unknown) => {
        throw new Error(`Nothing was stored after the step ${step}.\n${fleet.logs()}`, { cause });
      });
    };
    const replace = async (names: readonly string[]): Promise<void> => {
      for (const name of names) {
        await fleet.replace(name, programMain());
        await storeWrite(name);
      }
    };
    await storeWrite('install');

    await fleet.configure(programMain());
    await storeWrite('apply');
    await replace(WORKERS);
    // Here the previous command, scheduler and watcher work with the current restorer and uploader.
    await fleet.run(['backup', '--cluster-name', repository.cluster], previous);
    await replace(['scheduler', 'watcher']);
    await load[Symbol.asyncDispose]();
    await storeWrite('end');

    const [first, second, ...more] = (await repository.fulls()).map(({ revision }) => revision);
    expect(more).toEqual([]);
    const last = await keys.moment();
    expect(restorableRanges(await repository.inventory())).toMatchObject([{ to: last.revision, timeline: 1 }]);
    await fleet.run(['status'], programMain());
    expect(fleet.violations()).toEqual([]);

    // etcd's hash covers every revision, so it differs if a single write is missing. Each restore replays the deltas of one chain.
    expect(second! - 1).toBeGreaterThan(first!);
    await using early = await repository.boot(['--revision', String(second! - 1)]);
    expect((await new Keys(early).hashKV()).hash).toBe((await keys.hashKV(second! - 1)).hash);
    await using newest = await repository.boot();
    expect(await new Keys(newest).moment()).toEqual(last);
  });

  test('uploads the backlog that a killed daemon has left in its default state directory', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const keys = new Keys(etcd);
    const repository = new Repository(scratch.file('backups'));
    const flags = [...repository.flags, '--endpoints', etcd.endpoint];
    const formerStateDir = join(repository.bucket, '.etcd-ops', repository.cluster);
    await using old = await startDaemon(flags, { stateDir: formerStateDir, main: previous });
    const stored = await keys.put('/in', 'a delta');
    await old.tasks.store(stored);
    const overwritten = await keys.put('/only/in', 'the backlog');
    const last = await keys.put('/only/in', 'etcd too', { lease: await keys.grantLease(3_600) });
    await old.tasks.captured(last);
    await old.stop('SIGKILL');
    // After this compaction, only the backlog has the overwritten value.
    await keys.compact(last);
    await keys.put('/during', 'the upgrade');
    expect(await repository.head()).toBe(stored);

    await using daemon = await startDaemon(flags, { stateDir: repository.stateDir });
    await daemon.tasks.store(await keys.put('/after', 'the upgrade'));
    expect(existsSync(join(formerStateDir, 'nats'))).toBe(false);
    expect(await repository.fulls()).toHaveLength(1);
    const { stdout } = await repository.run(['get', '/only/in', '--revision', String(overwritten)]);
    expect(stdout).toContain('the backlog');
    await using restored = await repository.boot();
    const { revision, keys: pairs, leases } = await keys.moment();
    expect(await new Keys(restored).moment()).toMatchObject({ revision, keys: pairs, leases });
  });
});

/** Starts NATS and the six services of a program, each with the user and the permissions that its `nats-config` creates. */
async function startFleet(
  program: string,
  { scratch, repository, endpoints }: { scratch: TempDir; repository: Repository; endpoints: readonly string[] },
) {
  await using owned = new AsyncDisposableStack();
  const passwordFile = (role: string): string => scratch.file('nats', 'users', role, 'password');
  const writeAccounts = async (main: string): Promise<string> => {
    await runCliOk(['nats-config', '--dir', scratch.file('nats'), '--auth', 'password'], { main });
    return readFileSync(scratch.file('nats', 'accounts.conf'), 'utf8');
  };
  const accounts = await writeAccounts(program);
  const access = { user: 'operator', pass: readFileSync(passwordFile('operator'), 'utf8').trim() };
  const nats = owned.use(await startNats({ config: accounts, access }));

  const login = [
    ...['--nats', nats.url, '--nats-user', 'operator', '--nats-password-file', passwordFile('operator')],
    ...['--nats-ops-user', 'operator-ops', '--nats-ops-password-file', passwordFile('operator-ops')],
  ];
  const run = (words: readonly string[], main: string) => runCliOk([...words, ...login], { main });
  const cluster = {
    name: repository.cluster,
    endpoints,
    store: { provider: 'Local', bucket: repository.bucket },
    snapshots: { deltaPeriodMs: 500, schedule: QUIET_SCHEDULE },
    proof: { schedule: QUIET_SCHEDULE },
    retention: { gcPeriodMs: NEVER_MS },
  };
  writeFileSync(scratch.file('fleet.json'), JSON.stringify({ clusters: [cluster] }));
  const apply = (main: string) => run(['apply', '--config', scratch.file('fleet.json')], main);
  await apply(program);

  mkdirSync(scratch.file('restored'));
  const running = new Map<string, RunningCli>();
  owned.defer(async () => void (await Promise.all([...running.values()].map((service) => service.stop('SIGKILL')))));
  const start = async (name: string, main: string): Promise<void> => {
    const env = {
      ETCD_OPS_NATS_URL: nats.url,
      ETCD_OPS_NATS_USER: name,
      ETCD_OPS_NATS_PASSWORD_FILE: passwordFile(name),
      ETCD_OPS_HTTP_HOST: '127.0.0.1',
      ETCD_OPS_SCHEDULER_JITTER_MS_MAX: '0',
      ETCD_OPS_STATE_DIR: scratch.file(`state-${name}`),
      ETCD_OPS_SPOOL_DIR: scratch.file(`spool-${name}`),
      ...(name === 'restorer' && {
        ETCD_OPS_NATS_OPS_USER: 'restorer-ops',
        ETCD_OPS_NATS_OPS_PASSWORD_FILE: passwordFile('restorer-ops'),
        ETCD_OPS_RESTORE_ROOTS: scratch.file('restored'),
      }),
    };
    const service = startCli(['service', name], { env, main });
    running.set(name, service);
    const port = await service.until(() => metricsPortIn(service.errors()) ?? false);
    await service.until(async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok);
  };
  await Promise.all(SERVICES.map((name) => start(name, program)));

  const kept = owned.move();
  return {
    run,
    /** Reloads NATS with the permissions of another program, and runs its `apply`. */
    async configure(main: string): Promise<void> {
      await nats.reload(accounts, await writeAccounts(main));
      await apply(main);
    },
    async replace(name: string, main: string): Promise<void> {
      const { exitCode, stderr } = await running.get(name)!.stop();
      expect(exitCode, stderr).toBe(0);
      await start(name, main);
    },
    violations: () => nats.log().match(/.*Violation.*/g) ?? [],
    logs: () => [...running].map(([name, service]) => `${name}:\n${service.errors().slice(-2_000)}`).join('\n'),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** Puts and deletes keys, some with a lease, until it is disposed. A write that fails is thrown then. */
function keepWriting(keys: Keys): AsyncDisposable {
  const stop = new AbortController();
  const write = async (): Promise<void> => {
    const lease = await keys.grantLease(3_600);
    for (let n = 0; !stop.signal.aborted; n++) {
      await keys.put(`/load/${n % 50}`, String(n), n % 3 === 0 ? { lease } : {});
      if (n % 7 === 6) await keys.delete(`/load/${(n - 1) % 50}`);
      await delay(50);
    }
  };
  const writing = write();
  writing.catch(() => undefined);
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await writing;
    },
  };
}
