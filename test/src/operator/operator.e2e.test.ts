import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { openStore, type ObjectStore } from '@etcd-ops/core';
import {
  createAuthority,
  eventually,
  findBinary,
  NIGHTLY_ONLY,
  QUIET_SCHEDULE,
  skipFor,
  type CertificateFiles,
} from '@etcd-ops/test-kit';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { describe, expect, test } from 'vitest';
import { missingForChart } from '../deploy/helm-release.ts';
import { beforeSuite, runCli } from '../fixture/index.ts';
import { findSecrets, type Seen } from '../secrets/find-secrets.ts';
import { EtcdNode, MEMBER_HOSTS } from './etcd-node.ts';
import { expectHealthyBackup } from './expect-healthy-backup.ts';
import { ACCOUNT, manifest, InstalledChart, OWN_NAMESPACE, pathOf, secret, WAIT } from './installed-chart.ts';

const BACKUP = 'shop/etcdbackups/etcd';
const PASSWORDS = ['first-password-of-root', 'second-password-of-root', 'password-of-the-drill'] as const;
const ROTATED = { accessKeyId: 'AKIDAFTERROTATION', secretAccessKey: 'second/secret+of-the-platform' };
const READER = {
  accessKeyId: 'AKIDOFTHEDRILL',
  secretAccessKey: 'secret/of+the-drill',
  denied: ['PutObject', 'CreateMultipartUpload', 'DeleteObject', 'DeleteObjects'],
};
const SOURCE = { store: { name: 'production' }, repository: 'shop_etcd', identity: { secretName: 'backup-key' } };
const CREDENTIALS = { tls: { secretName: 'etcd-client' }, auth: { password: { secretName: 'etcd-root' } } };
const missing = missingForChart() ?? (findBinary('etcd', '3.5') === undefined ? 'no etcd 3.5' : undefined);

/** The tests follow one tenant through its life, so each needs those before it. */
describe('the operator, installed by the chart', skipFor(missing), () => {
  let started: AsyncDisposableStack;
  let chart: InstalledChart;
  let node: EtcdNode;
  let drill: EtcdNode;
  let client: CertificateFiles;
  let identity: string;
  let backup: object;

  const task = (name: string, spec: object) => manifest('EtcdTask', name, { backupName: 'etcd', ...spec });
  const taskAt = (name: string): string => `shop/etcdtasks/${name}`;
  const mayRead = (service: string, namespace: string, name: string) =>
    chart.may(`system:serviceaccount:${OWN_NAMESPACE}:etcd-ops-${service}`, {
      verb: 'get',
      resource: 'secrets',
      namespace,
      name,
    });
  const untilStored = (revision: number) =>
    chart.until(BACKUP, ({ restorable }) => (restorable?.toRevision ?? 0) >= revision);
  const storeFolder = (): string => chart.pods.secretFolder(OWN_NAMESPACE, 'store');
  const stored = async (): Promise<{ store: ObjectStore; keys: string[] }> => {
    const { endpoint, region } = chart.s3;
    const store = await openStore({
      provider: 'S3',
      bucket: 'backups',
      endpoint,
      region,
      credentials: { directory: storeFolder() },
    });
    started.defer(async () => await store.close?.());
    const keys: string[] = [];
    for await (const { key } of store.list('')) keys.push(key);
    return { store, keys };
  };

  beforeSuite(async (owned) => {
    started = owned;
    chart = started.use(await InstalledChart.start());
    await Promise.all(['shop', 'rival', 'drill'].map((name) => chart.addTenant(name)));
    await chart.clients.kubectl('label', 'namespace', 'shop', 'pod-security.kubernetes.io/enforce=restricted');
    const authority = createAuthority(chart.directory, 'shop');
    const subjectAltName = ['127.0.0.1', ...MEMBER_HOSTS].map((host) => `IP:${host}`).join(',');
    client = authority.issue('client');
    node = started.use(await EtcdNode.create(chart, 'shop', authority.issue('member', { subjectAltName })));
    await chart.apply('shop', node.statefulSet('Parallel'));
    await node.startMembers();
    // No pod becomes ready here, as without a quorum. So from now on, the controller alone would neither stop nor start all members.
    await chart.kubectl('shop', 'delete', 'statefulset', 'etcd', '--cascade=orphan');
    await chart.apply('shop', node.statefulSet('OrderedReady'));
    identity = await generateIdentity();
    backup = manifest('EtcdBackup', 'etcd', {
      etcd: {
        endpoints: node.endpoints,
        tls: { secretName: 'etcd-client' },
        auth: { password: { secretName: 'etcd-root' } },
      },
      store: { name: 'shared', namespace: OWN_NAMESPACE },
      schedule: QUIET_SCHEDULE,
      deltaPeriod: '1s',
      proof: { schedule: QUIET_SCHEDULE },
      encryption: { recipients: [await identityToRecipient(identity)], identity: { secretName: 'backup-key' } },
    });
  });

  test('a declared backup runs as soon as its Secrets are there', async () => {
    await node.etcdctl('user', 'add', `root:${PASSWORDS[0]}`);
    await node.etcdctl('auth', 'enable');
    node.password = PASSWORDS[0];
    const revision = await node.put('/shop/price', '42');
    const { endpoint, region } = chart.s3;
    await chart.kubernetes.call(
      'POST',
      pathOf(`${OWN_NAMESPACE}/etcdstores`),
      manifest('EtcdStore', 'shared', {
        provider: 'S3',
        bucket: 'backups',
        endpoint,
        region,
        credentials: { secretName: 'store' },
        allowedNamespaces: ['shop'],
      }),
    );
    await chart.apply('shop', backup, task('early', { pin: { reason: 'before the release' } }));
    expect(JSON.stringify(await chart.untilReady(BACKUP, 'SecretMissing'))).toContain('There is no Secret etcd-client');

    const files = { 'ca.crt': client.caFile, 'tls.crt': client.certFile, 'tls.key': client.keyFile };
    await chart.apply(
      'shop',
      secret('etcd-client', Object.fromEntries(Object.entries(files).map(([key, path]) => [key, readFileSync(path)]))),
      secret('etcd-root', { password: PASSWORDS[0] }),
      secret('backup-key', { identity }),
      secret('unrelated', { value: 'of the shop alone' }),
    );
    await chart.untilReady(BACKUP);
    await chart.kubectl('shop', 'wait', 'etcdbackup/etcd', '--for=condition=Ready', '--timeout=3m');
    await chart.untilReady(`${OWN_NAMESPACE}/etcdstores/shared`, 'Reachable');
    expect(await chart.untilPhase(taskAt('early'), 'Succeeded')).toMatchObject({ result: { revision, timeline: 1 } });
    await chart.until(
      BACKUP,
      ({ recoveryTime, lag, restorable }) =>
        recoveryTime !== undefined && lag === '0s' && restorable?.toRevision === revision,
    );
    const [head, line] = (await chart.kubectl('shop', 'get', 'etcdbackups')).split('\n');
    expect(head).toMatch(
      /^NAME +READY +REASON +FROM +TO +PROVEN +LAG +RECOVERY +OBSERVED +AGE +HEALTHY +FROM-TIME +TO-TIME$/,
    );
    expect(line).toMatch(/ (?:True|Unknown|False)(?: +[\d-]+T[\d:]+Z){2}$/);
    expect(line).toMatch(new RegExp(`^etcd +True +Current +\\d+ +${revision} .* 0s +[\\d.]+m?s `));
    const events = async (): Promise<string> =>
      JSON.stringify(await chart.kubernetes.call('GET', '/api/v1/namespaces/shop/events'));
    await eventually(async () => (await events()).includes('Backups are current.'), WAIT);
  });

  test('each service may read only the Secrets that it needs', async () => {
    const secrets = [
      ['shop', 'etcd-client'],
      ['shop', 'etcd-root'],
      [OWN_NAMESPACE, 'store'],
      ['shop', 'backup-key'],
      ['shop', 'unrelated'],
    ] as const;
    const readable: Record<string, string[]> = {};
    for (const service of ['scheduler', 'watcher', 'uploader', 'maintainer', 'garbage-collector', 'restorer']) {
      const allowed = await Promise.all(secrets.map(([namespace, name]) => mayRead(service, namespace, name)));
      readable[service] = secrets.filter((_, index) => allowed[index]).map(([, name]) => name);
    }
    const ofEtcd = ['etcd-client', 'etcd-root', 'store'];
    expect(readable).toEqual({
      scheduler: [],
      watcher: ofEtcd,
      uploader: ofEtcd,
      maintainer: ofEtcd,
      'garbage-collector': ['store'],
      restorer: ['store', 'backup-key'],
    });
  });

  test('a second tenant gets nothing of the first', async () => {
    const own = { name: 'own' };
    const { endpoint, region } = chart.s3;
    const location = { provider: 'S3', bucket: 'backups', endpoint, region };
    const etcd = { endpoints: node.endpoints };
    await chart.apply(
      'rival',
      secret('role', {
        roleARN: 'arn:aws:iam::1:role/any',
        tokenPath: '/var/run/secrets/kubernetes.io/serviceaccount/token',
      }),
      manifest('EtcdStore', 'own', { ...location, credentials: { secretName: 'role' } }),
      manifest('EtcdStore', 'identity', { ...location, credentials: { podIdentity: true } }),
      manifest('EtcdBackup', 'their-store', { etcd, store: { name: 'shared', namespace: OWN_NAMESPACE } }),
      manifest('EtcdBackup', 'their-secret', { etcd: { ...etcd, tls: { secretName: 'etcd-client' } }, store: own }),
      manifest('EtcdBackup', 'their-service', { etcd: { endpoints: ['etcd.shop.svc:2379'] }, store: own }),
      manifest('EtcdBackup', 'their-pod', { etcd: { endpoints: ['etcd-0.etcd.shop:2379'] }, store: own }),
      task('their-backup', { snapshot: {} }),
      ...Object.entries({ 'by-default': undefined, 'by-identity': { name: 'identity' } }).map(([name, store]) =>
        manifest('EtcdTask', name, {
          restore: { statefulSetName: 'etcd', source: { repository: 'shop_etcd', store } },
        }),
      ),
    );
    expect((await chart.untilPhase('rival/etcdtasks/by-default', 'Failed')).message).toContain('named rival_<name>');
    await chart.until('rival/etcdtasks/by-identity', ({ message = '' }) => message.includes('may use podIdentity'));
    await chart.untilReady('rival/etcdbackups/their-store', 'StoreUnavailable');
    await chart.untilReady('rival/etcdbackups/their-secret', 'SecretMissing');
    await chart.untilReady('rival/etcdbackups/their-service', 'EndpointNotAllowed');
    await chart.untilReady('rival/etcdbackups/their-pod', 'EndpointNotAllowed');
    await chart.untilReady('rival/etcdstores/identity', 'IdentityNotAllowed');
    expect(JSON.stringify(await chart.untilReady('rival/etcdstores/own', 'StoreCredentials'))).toContain(
      'has no value for secretAccessKey',
    );
    await chart.until(
      'rival/etcdtasks/their-backup',
      ({ message }) => message === 'There is no EtcdBackup etcd in this namespace.',
    );

    const create = (kind: 'EtcdStore' | 'EtcdBackup' | 'EtcdTask', spec: object) =>
      chart.kubernetes.call(
        'POST',
        `${pathOf(`rival/${kind.toLowerCase()}s`)}?fieldValidation=Strict`,
        manifest(kind, 'refused', spec),
      );
    await expect(
      create('EtcdStore', { ...location, provider: 'Local', credentials: { secretName: 'role' } }),
    ).rejects.toThrow('Unsupported value');
    await expect(
      create('EtcdStore', { ...location, prefix: '../shop_etcd', credentials: { secretName: 'role' } }),
    ).rejects.toThrow('spec.prefix');
    await expect(
      create('EtcdBackup', { etcd: { ...etcd, tls: { secretName: '../shop/etcd-client' } } }),
    ).rejects.toThrow('secretName');
    await expect(create('EtcdBackup', { etcd: { ...etcd, tls: { caFile: '/store/accessKeyID' } } })).rejects.toThrow(
      'unknown field',
    );
    await expect(create('EtcdTask', { backupName: 'a', snapshot: {}, prove: {} })).rejects.toThrow(
      'set exactly one of',
    );
    await expect(create('EtcdTask', { restore: { statefulSetName: 'etcd' } })).rejects.toThrow(
      'set backupName to an EtcdBackup',
    );
    await expect(create('EtcdBackup', { etcd, schedule: 'daily' })).rejects.toThrow('write five or six cron fields');
    const status = {
      namespace: 'rival',
      verb: 'update',
      group: 'etcd-ops.io',
      resource: 'etcdtasks',
      subresource: 'status',
    };
    expect(await chart.may('rival-team', status)).toBe(false);
  });

  test('rotated Secrets apply without a restart', async () => {
    await node.changePassword(PASSWORDS[1]);
    chart.s3.accounts = [ROTATED];
    await chart.apply('shop', secret('etcd-root', { password: PASSWORDS[1] }));
    const path = `/api/v1/namespaces/${OWN_NAMESPACE}/secrets/store`;
    await chart.kubernetes.call(
      'PUT',
      path,
      secret('store', { AWS_ACCESS_KEY_ID: ROTATED.accessKeyId, AWS_SECRET_ACCESS_KEY: ROTATED.secretAccessKey }),
    );
    await untilStored(await node.put('/shop/stock', '7'));
    // For the commands of this test.
    chart.s3.accounts = [ROTATED, ACCOUNT];
  });

  test('a task is immutable and runs once, also if the operator could not record its end', async () => {
    await eventually(
      () => chart.logs().some(([name, log]) => name.includes('restorer') && log.includes('A Secret has changed')),
      WAIT,
    );
    const tasks = [task('now', { snapshot: {} }), task('proof', { prove: {} })];
    const revision = await node.put('/shop/stock', '8');
    await chart.apply('shop', tasks[0]!);
    await chart.kubectl('shop', 'wait', 'etcdtask/now', '--for=condition=Complete', '--timeout=3m');
    await chart.apply('shop', ...tasks);
    expect(await chart.untilPhase(taskAt('proof'), 'Succeeded')).toMatchObject({ result: { revision } });
    await chart.until(BACKUP, ({ provenRevision }) => provenRevision === revision);
    const made = async () => (await stored()).keys.filter((key) => /\/(?:full|pin)\//.test(key));
    const before = await made();
    expect(before.filter((key) => key.includes('/pin/'))).toHaveLength(1);

    await node.put('/shop/stock', '6');
    await chart.killOperator(async () => {
      for (const name of ['now', 'early']) await chart.rewind(taskAt(name), { phase: 'Pending' });
    });
    expect(await chart.apply('shop', ...tasks)).toMatch(/now unchanged/);
    for (const name of ['now', 'early']) await chart.untilPhase(taskAt(name), 'Succeeded');
    expect(await made()).toEqual(before);
    await expect(chart.apply('shop', task('proof', { prove: { all: true } }))).rejects.toThrow(
      'a task cannot be changed',
    );
  });

  test('a rehearsal in another namespace needs no EtcdBackup, and only reads', async () => {
    const subjectAltName = ['127.0.0.1', ...MEMBER_HOSTS].map((host) => `IP:${host}`).join(',');
    const tls = createAuthority(chart.directory, 'drill').issue('drill-member', { subjectAltName });
    drill = started.use(await EtcdNode.create(chart, 'drill', tls));
    chart.s3.accounts.push(READER);
    const revision = await node.put('/shop/who', 'production');
    const { endpoint, region } = chart.s3;
    await chart.apply(
      'drill',
      drill.statefulSet('Parallel'),
      secret('etcd-client', {
        'ca.crt': readFileSync(tls.caFile),
        'tls.crt': readFileSync(tls.certFile),
        'tls.key': readFileSync(tls.keyFile),
      }),
      secret('etcd-root', { password: PASSWORDS[2] }),
      secret('backup-key', { identity }),
      secret('reader', { accessKeyID: READER.accessKeyId, secretAccessKey: READER.secretAccessKey }),
      manifest('EtcdStore', 'production', {
        provider: 'S3',
        bucket: 'backups',
        endpoint,
        region,
        credentials: { secretName: 'reader' },
      }),
    );
    await Promise.all([drill.startMembers(), untilStored(revision)]);
    const restore = { statefulSetName: 'etcd', source: SOURCE, etcd: CREDENTIALS, keepPassword: true };
    await chart.apply(
      'drill',
      manifest('EtcdTask', 'rehearsal', { restore }),
      // The fleet has the key of these backups, and must not use it for this namespace.
      manifest('EtcdTask', 'keyless', { restore: { ...restore, source: { ...SOURCE, identity: undefined } } }),
    );
    expect((await chart.untilPhase('drill/etcdtasks/keyless', 'Failed')).message).toContain('restore.source.identity');
    expect((await chart.approve('drill/etcdtasks/rehearsal')).plan).toMatchObject({
      revision,
      source: { repository: 'shop_etcd', newestRevision: revision },
      keptPasswords: ['root'],
    });
    drill.password = PASSWORDS[2];
    await drill.passRestore();
    expect((await chart.untilPhase('drill/etcdtasks/rehearsal', 'Succeeded')).message).toContain(
      'members hold the same data',
    );
    expect(await drill.get('/shop/who')).toBe('production');
    const requests = chart.s3.seen.filter(({ headers }) => headers['authorization']?.includes(READER.accessKeyId));
    expect(new Set(requests.map(({ method }) => method))).toEqual(new Set(['GET', 'HEAD']));
    expect(await mayRead('restorer', 'drill', 'reader')).toBe(false);
  });

  test('staging is refreshed from a pin of production, and its own backups go on', skipFor(NIGHTLY_ONLY), async () => {
    const own = 'drill/etcdbackups/etcd';
    const etcd = { endpoints: drill.endpoints, ...CREDENTIALS };
    await chart.apply('drill', manifest('EtcdBackup', 'etcd', { etcd, schedule: QUIET_SCHEDULE, deltaPeriod: '1s' }));
    await chart.untilReady(own);
    const last = await drill.put('/shop/price', 'of staging');
    const restoreAs = async (name: string, fields: object) => {
      await chart.apply('drill', task(name, { restore: { statefulSetName: 'etcd', keepPassword: true, ...fields } }));
      await chart.approve(`drill/etcdtasks/${name}`);
      await drill.passRestore();
      return await chart.untilPhase(`drill/etcdtasks/${name}`, 'Succeeded');
    };
    const { pin } = (await chart.untilPhase(taskAt('early'), 'Succeeded')).result!;
    const { result, raisedRevision } = await restoreAs('refresh', { source: SOURCE, to: { pin } });
    expect(await drill.get('/shop/price')).toBe('42');
    expect(raisedRevision).toBeGreaterThan(last);
    await expectHealthyBackup(chart, 'drill', await drill.put('/shop/who', 'staging'));

    await restoreAs('back', { to: { pin: result!['pin'] } });
    expect(await drill.get('/shop/price')).toBe('of staging');
    await expectHealthyBackup(chart, 'drill', await drill.put('/shop/who', 'staging'));
    await chart.kubectl('drill', 'delete', 'etcdbackup', 'etcd');
  });

  test('undelete writes only an approved plan, and only once', async () => {
    await node.put('/shop/routes/a', 'first');
    await node.put('/shop/routes/b', 'second');
    await node.etcdctl('del', '--prefix', '/shop/routes/');
    await chart.apply('shop', task('routes', { undelete: { prefix: '/shop/routes/' } }));
    const { plan } = await chart.untilPhase(taskAt('routes'), 'AwaitingApproval');
    expect(plan!.changes).toEqual(['create /shop/routes/a', 'create /shop/routes/b']);
    expect(await node.get('/shop/routes/a')).toBe('');
    await eventually(async () => !(await mayRead('restorer', 'shop', 'etcd-ops-writer-etcd')), WAIT);

    await node.put('/shop/routes/b', 'by hand');
    await chart.approve(taskAt('routes'));
    expect((await chart.until(taskAt('routes'), (status) => status.plan?.id !== plan!.id)).plan!.changes).toEqual([
      'create /shop/routes/a',
    ]);
    expect(await node.get('/shop/routes/a')).toBe('');
    await chart.approve(taskAt('routes'), plan!.id);
    expect(await chart.untilPhase(taskAt('routes'), 'Succeeded')).toMatchObject({ result: { keys: 1 } });
    expect([await node.get('/shop/routes/a'), await node.get('/shop/routes/b')]).toEqual(['first', 'by hand']);

    await node.etcdctl('del', '/shop/routes/a');
    await chart.rewind(taskAt('routes'), { phase: 'Running' });
    await chart.untilPhase(taskAt('routes'), 'Succeeded');
    expect(await node.get('/shop/routes/a')).toBe('');

    await chart.kubectl(
      'shop',
      'wait',
      'etcdtask/routes',
      '--for=jsonpath={.metadata.annotations.etcd-ops\\.io/outcome}',
      '--timeout=3m',
    );
    await chart.rewind(taskAt('routes'), undefined);
    expect((await chart.untilPhase(taskAt('routes'), 'Succeeded')).message).toContain('It is not repeated.');
    expect(await node.get('/shop/routes/a')).toBe('');
  });

  test('a rollback reverts and deletes, and plans again when etcd has changed', async () => {
    const revision = await node.put('/shop/flags/old', 'on');
    await node.put('/shop/flags/old', 'off');
    await node.put('/shop/flags/new', 'on');
    await chart.apply('shop', task('flags', { rollback: { prefix: '/shop/flags/', to: { revision } } }));
    // An equal plan has another id, so that no approval counts twice.
    const { plan: lost } = await chart.untilPhase(taskAt('flags'), 'AwaitingApproval');
    await chart.rewind(taskAt('flags'), undefined);
    const { plan: outdated } = await chart.until(taskAt('flags'), ({ plan }) => (plan?.id ?? lost!.id) !== lost!.id);
    await node.put('/shop/flags/newer', 'on');
    expect((await chart.approve(taskAt('flags'), lost!.id)).plan!.changes.toSorted()).toEqual([
      'delete /shop/flags/new',
      'revert /shop/flags/old',
    ]);
    expect((await chart.approve(taskAt('flags'), outdated!.id)).plan!.changes).toContain('delete /shop/flags/newer');
    expect((await chart.untilPhase(taskAt('flags'), 'Succeeded')).message).toContain(
      `To undo this task, roll back to revision ${revision + 3}.`,
    );
    expect([await node.get('/shop/flags/old'), await node.get('/shop/flags/new')]).toEqual(['on', '']);
  });

  test('a restore that cannot finish, or is for another etcd, stops nothing', async () => {
    const { kubectl } = chart.clients;
    const limits = {
      apiVersion: 'v1',
      kind: 'LimitRange',
      spec: { limits: [{ type: 'Container', max: { cpu: '4' } }] },
    };
    await chart.kubernetes.call('POST', '/api/v1/namespaces/shop/limitranges', {
      ...limits,
      metadata: { name: 'cpu' },
    });
    const template = {
      metadata: { labels: { app: 'locks' } },
      spec: {
        containers: [
          {
            name: 'etcd',
            image: 'etcd',
            args: ['--data-dir=/data'],
            volumeMounts: [{ name: 'data', mountPath: '/data' }],
          },
        ],
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-etcd-0' } }],
      },
    };
    const locks = { replicas: 0, selector: { matchLabels: { app: 'locks' } }, template };
    const jobs = { resources: { limits: { cpu: 8 } } };
    await chart.apply(
      'shop',
      { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'locks' }, spec: locks },
      task('other', { restore: { statefulSetName: 'locks', replicas: 1 } }),
      task('limited', { restore: { statefulSetName: 'etcd', jobs } }),
      task('late', { restore: { statefulSetName: 'typo' }, activeDeadlineSeconds: 1 }),
      task('brief', { restore: { statefulSetName: 'typo' }, activeDeadlineSeconds: 1, ttlSecondsAfterFinished: 0 }),
    );
    await chart.approve(taskAt('limited'));
    const failureOf = async (name: string) => (await chart.untilPhase(taskAt(name), 'Failed')).message;
    expect(await failureOf('limited')).toMatch(/has no pod: .*maximum cpu usage .* has not stopped etcd/);
    expect(await failureOf('other')).toContain('restore.allowOtherCluster');
    expect(await failureOf('late')).toContain('activeDeadlineSeconds');
    const listed = async () => JSON.stringify(await chart.kubernetes.call('GET', pathOf('shop/etcdtasks')));
    await eventually(async () => !(await listed()).includes('"brief"'), WAIT);
    expect(await kubectl('-n', 'shop', 'get', 'statefulset/etcd', '-ojsonpath={.metadata.generation}')).toBe('1');
  });

  test('a StatefulSet is restored although the operator is killed at each step', async () => {
    const restore = taskAt('back');
    const untilStep = (step: string) => chart.until(restore, (status) => status.step === step);
    const revision = await node.put('/shop/price', '43');
    // A task fails for a revision that the watcher has not captured yet.
    await untilStored(revision);
    const last = await node.put('/shop/price', 'a mistake');
    await chart.apply('shop', task('back', { restore: { statefulSetName: 'etcd', to: { revision } } }));
    expect((await chart.approve(restore)).plan).toMatchObject({
      revision,
      pauseFirst: [expect.stringContaining('Argo CD')],
      target: 'SameCluster',
    });
    await node.passProbe();

    await untilStep('Stop');
    await chart.killOperator(() => chart.rewind(restore, { step: 'Save' }));
    await node.stopMembers();

    const [first, ...others] = await node.jobPods('fill');
    const access = await chart.kubernetes.call(
      'GET',
      `/api/v1/namespaces/shop/secrets/${first!.spec.volumes!.find(({ name }) => name === 'access')!.secret!.secretName}`,
    );
    const token = Buffer.from((access['data'] as { token: string }).token, 'base64').toString();
    const statusOf = (key: string, bearer = token) =>
      new Promise((resolve, reject) => {
        const url = `https://${chart.operator.address}:9443/shop/back/list?key=${key}`;
        request(url, { rejectUnauthorized: false, headers: { authorization: `Bearer ${bearer}` } }, (answer) =>
          resolve(answer.resume().statusCode),
        )
          .on('error', reject)
          .end();
      });
    const asked = [
      statusOf('shop_etcd/'),
      statusOf('shop_etcd/', 'other'),
      statusOf(''),
      statusOf('shop_etcd2/'),
      statusOf('shop_etcd/../'),
    ];
    expect(await Promise.all(asked)).toEqual([200, 403, 403, 403, 403]);
    expect(JSON.stringify(first)).not.toContain(token);
    // This Job begins while no operator answers.
    let filling: Promise<void> | undefined;
    await chart.killOperator(async () => void (filling = node.complete(first!)));
    await Promise.all([filling, ...others.map((pod) => node.complete(pod))]);

    const [swapping, ...rest] = await node.jobPods('swap');
    await node.complete(swapping!);
    await chart.killOperator();
    await Promise.all(rest.map((pod) => node.complete(pod)));

    await untilStep('Check');
    await chart.killOperator(() => chart.rewind(restore, { step: 'Start' }));
    await node.startMembers();
    const { message, raisedRevision } = await chart.untilPhase(restore, 'Succeeded');
    expect(message).toContain('The cluster accepts writes, and its members hold the same data.');
    expect(await node.get('/shop/price')).toBe('43');
    expect(raisedRevision).toBeGreaterThan(last);
    expect(await node.etcdctl('get', '/shop/price', '-w', 'fields')).toMatch(/"RaftTerm" : \d{13}/);
    await expect(node.etcdctl('get', '/shop/price', `--rev=${last}`)).rejects.toThrow('compacted');
    const [aside, ...kept] = readdirSync(node.dataDirOf('etcd-2')).toSorted();
    expect(kept).toEqual(['member']);
    expect(existsSync(join(node.dataDirOf('etcd-2'), aside!, 'member', 'snap', 'db'))).toBe(true);
    const { restorable } = await untilStored(await node.put('/shop/price', '44'));
    expect(restorable!.fromRevision).toBeGreaterThanOrEqual(raisedRevision as number);
    await expectHealthyBackup(chart, 'shop', restorable!.toRevision);
  });

  test('a restore that is deleted before the swap starts the old etcd again', async () => {
    await node.put('/shop/price', '45');
    const { pin, revision } = (await chart.untilPhase(taskAt('early'), 'Succeeded')).result!;
    // The password was rotated after that pin.
    const restore = { statefulSetName: 'etcd', to: { pin } };
    await chart.apply(
      'shop',
      task('locked', { restore }),
      task('regret', { restore: { ...restore, keepPassword: true } }),
    );
    expect((await chart.untilPhase(taskAt('locked'), 'AwaitingApproval')).message).toMatch(
      /differs from the Secret.*keepPassword.*If you approve/,
    );
    await chart.kubectl('shop', 'delete', 'etcdtask', 'locked');
    expect((await chart.approve(taskAt('regret'))).plan).toMatchObject({
      timeline: 1,
      revision,
      keptPasswords: ['root'],
    });
    await node.passProbe();
    await node.stopMembers();
    await node.complete((await node.jobPods('fill'))[0]!);
    await chart.kubectl('shop', 'delete', 'etcdtask', 'regret', '--wait=false');
    await Promise.all((await node.jobPods('discard')).map((pod) => node.complete(pod)));
    expect(readdirSync(node.dataDirOf('etcd-0')).filter((name) => name.startsWith('restore-'))).toEqual([]);
    await node.startMembers();
    const events = async () => JSON.stringify(await chart.kubernetes.call('GET', '/api/v1/namespaces/shop/events'));
    await eventually(async () => (await events()).includes('unchanged, and all members are serving again'), WAIT);
    expect(await node.get('/shop/price')).toBe('45');
    await expectHealthyBackup(chart, 'shop', await node.put('/shop/stock', '5'));
  });

  test('no value of a Secret is in NATS, the store, a resource, an event or a log', async () => {
    const { store, keys } = await stored();
    const claims = join(chart.directory, 'pods', OWN_NAMESPACE, 'claims');
    // NATS removes files and folders while they are read.
    const ofNats = await eventually(() =>
      readdirSync(claims, { recursive: true, withFileTypes: true })
        .filter(({ name }) => name.endsWith('.blk'))
        .map(({ parentPath, name }): Seen => [parentPath, readFileSync(join(parentPath, name))]),
    );
    const seen: Seen[] = [
      ...chart.logs(),
      ...ofNats,
      ...(await Promise.all(keys.map(async (key): Promise<Seen> => [key, await store.get(key).catch(() => '')]))),
      ['resources', await chart.clients.kubectl('get', 'etcd-ops,events', '--all-namespaces', '--output=json')],
    ];
    const key = readFileSync(client.keyFile, 'utf8').split('\n')[1]!;
    const values = [
      ...PASSWORDS,
      ACCOUNT.secretAccessKey,
      ROTATED.secretAccessKey,
      READER.secretAccessKey,
      identity,
      key,
    ];
    expect(
      findSecrets(
        values.map((value, index) => ({ name: `value ${index}`, value })),
        seen,
      ),
    ).toEqual([]);
    // The search looks in the right places: the reference is there.
    expect(findSecrets([{ name: 'reference', value: 'secret://shop/etcd-root/password' }], seen).join()).toMatch(
      /KV_etcdops_clusters.*cluster\.json/,
    );
  });

  test('a backup moves to another bucket only by consent, and can be suspended', async () => {
    const patch = (namespace: string, resource: string, spec: object) =>
      chart.clients.kubectl('-n', namespace, 'patch', resource, '--type=merge', `-p=${JSON.stringify({ spec })}`);
    await patch(OWN_NAMESPACE, 'etcdstore/shared', { bucket: 'other' });
    expect(JSON.stringify(await chart.untilReady(BACKUP, 'StoreChanged'))).toMatch(
      /new-store=s3:..other.*stays in effect/,
    );
    await patch(OWN_NAMESPACE, 'etcdstore/shared', { bucket: 'backups' });
    await patch('shop', 'etcdbackup/etcd', { suspend: true });
    await chart.untilReady(BACKUP, 'Suspended');
    await eventually(async () => !(await mayRead('watcher', 'shop', 'etcd-root')), WAIT);
    await patch('shop', 'etcdbackup/etcd', { suspend: false });
    await chart.until(BACKUP, ({ restorable }) => restorable !== undefined);
    const owner = '-ojsonpath={.metadata.ownerReferences[0].name}';
    expect(await chart.clients.kubectl('-n', 'shop', 'get', 'role/etcd-ops-secrets-etcd', owner)).toBe(
      'etcd-ops-installation',
    );
  });

  test('the other replica takes over, and deleting the resources and the chart deletes no backup', async () => {
    await untilStored(await node.put('/shop/price', '46'));
    const second = await chart.startOperator(1);
    const log = () => second.containers.get('operator')!.log();
    expect(log()).not.toContain('operator-leads');
    await chart.operator.containers.get('operator')!.stop();
    const fulls = (await stored()).keys.filter((key) => key.includes('/full/'));
    await chart.kubectl('shop', 'delete', 'etcdbackups,etcdtasks', '--all');
    await eventually(
      async () =>
        !(await mayRead('watcher', 'shop', 'etcd-root')) && !(await mayRead('watcher', OWN_NAMESPACE, 'store')),
      WAIT,
    );
    expect(log()).toContain('operator-leads');
    await chart.clients.helm('uninstall', 'etcd-ops', '--namespace', OWN_NAMESPACE);
    await chart.pods[Symbol.asyncDispose]();

    expect((await stored()).keys).toEqual(expect.arrayContaining(fulls));
    const { exitCode, stderr } = await runCli([
      ...[
        'restore',
        '--bucket=s3://backups',
        `--store-endpoint=${chart.s3.endpoint}`,
        `--store-region=${chart.s3.region}`,
      ],
      ...[
        `--store-credentials-dir=${storeFolder()}`,
        '--cluster-name=shop_etcd',
        `--data-dir=${join(chart.directory, 'restored')}`,
      ],
      `--identity-file=${join(chart.pods.secretFolder('shop', 'backup-key'), 'identity')}`,
    ]);
    expect(exitCode, stderr).toBe(0);
  });
});
