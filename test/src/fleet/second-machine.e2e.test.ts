import { copyFileSync, cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { callApi, restoreAnswerSchema, type StatusAnswer } from '@etcd-ops/bus';
import { Identities } from '@etcd-ops/core';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import {
  COMMAND_VARIABLES,
  createAuthority,
  eventually,
  missingServers,
  QUIET_SCHEDULE,
  S3Server,
  skipFor,
  startEtcd,
  tempDir,
  type CertificateFiles,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { CHINESE, Keys, NEVER_MS, runCli, startCli, startWebhook, Tasks } from '../fixture/index.ts';

const SERVICES = ['garbage-collector', 'maintainer', 'restorer', 'scheduler', 'uploader', 'watcher'];
const TLS = { caFile: 'ca.crt', certFile: 'tls.crt', keyFile: 'tls.key' };
const WAIT = { timeoutMs: 240_000, intervalMs: 1_000 };

/** Each machine is a working folder, against which the relative paths of the settings are resolved, and a host name. */
function startMachine(name: string, folder: string, natsUrl: string): AsyncDisposableStack {
  const rename = `process.getBuiltinModule('os').hostname=()=>'${name}';process.getBuiltinModule('module').syncBuiltinESMExports()`;
  const running = new AsyncDisposableStack();
  for (const service of SERVICES) {
    const env = {
      NODE_OPTIONS: `${COMMAND_VARIABLES.NODE_OPTIONS} --import=data:text/javascript,${rename}`,
      ETCD_OPS_NATS_URL: natsUrl,
      ETCD_OPS_HTTP_HOST: '127.0.0.1',
      ETCD_OPS_STATE_DIR: `${folder}-state`,
      ETCD_OPS_SPOOL_DIR: `${folder}-spool`,
      ...(service === 'restorer' && {
        ETCD_OPS_RESTORE_ROOTS: folder,
        ETCD_OPS_IDENTITY_FILE: 'key.txt',
        ETCD_OPS_PROOF_ETCD: 'none',
      }),
      ...(service === 'scheduler' && { ETCD_OPS_SCHEDULER_NOTIFICATIONS: '{"webhook":{"urlFile":"hook"}}' }),
    };
    running.use(startCli(['service', service], { env, cwd: folder }));
  }
  return running;
}

test(
  'a machine with outdated and missing files leaves all work to another, until it has them',
  { ...skipFor(missingServers()), timeout: 900_000 },
  async () => {
    await using dir = tempDir();
    const tls = createAuthority(dir.path, 'current').issue('etcd');
    await using etcd = await startEtcd({ tls });
    const accounts = [{ accessKeyId: 'fleet', secretAccessKey: 'current' }];
    await using s3 = await S3Server.start({ accounts, buckets: ['backups'] });
    await using webhook = await startWebhook();
    const identities = await Identities.generate();
    const writeFiles = (machine: string, files: CertificateFiles, secretAccessKey: string): void => {
      mkdirSync(dir.file(machine));
      for (const file of ['caFile', 'certFile', 'keyFile'] as const) {
        copyFileSync(files[file], dir.file(machine, TLS[file]));
      }
      writeFileSync(dir.file(machine, 's3.json'), JSON.stringify({ accessKeyID: 'fleet', secretAccessKey }));
    };
    writeFiles('one', tls, 'current');
    writeFiles('two', createAuthority(dir.path, 'old').issue('etcd'), 'old');
    writeFileSync(dir.file('one', 'key.txt'), identities.keyFileText());
    writeFileSync(dir.file('one', 'hook'), webhook.url);
    await using fixture = await ServiceFixture.start({
      spec: {
        name: 'prod',
        endpoints: etcd.endpoints,
        tls: TLS,
        store: {
          provider: 'S3',
          bucket: 'backups',
          region: s3.region,
          endpoint: s3.endpoint,
          credentials: { file: 's3.json' },
        },
        encryption: { recipients: [...identities.recipients] },
        snapshots: { deltaPeriodMs: NEVER_MS, schedule: QUIET_SCHEDULE },
        proof: { schedule: QUIET_SCHEDULE },
      },
    });
    const { bus, nats } = fixture;
    const [keys, tasks] = [new Keys(etcd, tls), new Tasks(bus)];
    const until = (isMet: (status: StatusAnswer['clusters'][number]) => boolean) =>
      eventually(() => tasks.untilStatus(isMet), WAIT);
    const restore = async (request: object) => {
      const body = { cluster: 'prod', wait: true, ...request };
      return await callApi(bus, 'restore', body, { answer: restoreAnswerSchema, timeoutMs: WAIT.timeoutMs });
    };

    await using _two = startMachine('two', dir.file('two'), nats.url);
    const alone = await until(({ failures = [] }) => failures.some(({ of }) => of === 'capture'));
    expect(alone.owner?.capture?.failure?.message).toMatch(/^On two: .*not signed by a CA in ca\.crt/);
    expect(alone.unableMachines).toBeUndefined();

    await using one = startMachine('one', dir.file('one'), nats.url);
    const shared = await until(
      ({ unableMachines, last }) =>
        unableMachines?.[0]?.services.length === SERVICES.length && last['full']?.ok === true,
    );
    expect(shared.unableMachines).toMatchObject([{ host: 'two', services: SERVICES }]);
    // The queue deals tasks to both machines in turn.
    for (const round of ['a', 'b']) {
      await tasks.store(await keys.put(round, 'by one'));
      for (const kind of ['full', 'gc', 'defrag', 'verify'] as const) await tasks.runTask(kind);
      expect(await restore({ allMembers: true })).toMatchObject({ state: 'done', host: 'one' });
    }
    expect((await runCli(['status', '--nats', nats.url])).stdout).toContain(
      'The machine two cannot run its backup tasks',
    );
    expect((await runCli(['status', '--nats', nats.url], { env: CHINESE })).stdout).toContain(
      '机器 two 无法执行其任务',
    );
    await eventually(
      () => webhook.calls.some(({ body }) => body.includes('The machine two cannot run its backup tasks')),
      WAIT,
    );
    expect(webhook.calls.filter(({ body }) => body.includes('store-unreadable'))).toEqual([]);

    cpSync(dir.file('one'), dir.file('two'), { recursive: true });
    const mended = await until(({ unableMachines }) => unableMachines === undefined);
    expect(mended.owner?.watcher).toBe(shared.owner?.watcher);
    await one.disposeAsync();
    await tasks.store(await keys.put('c', 'by two'));
    const dataDir = dir.file('two', 'last');
    expect(await restore({ dataDir, bump: false })).toMatchObject({ state: 'done', host: 'two' });
    await using restored = await startEtcd({ dataDir });
    expect(await new Keys(restored).moment()).toEqual(await keys.moment());
  },
);
