import { cp, readFile, writeFile } from 'node:fs/promises';
import type { RollbackResult } from '@etcd-ops/actions/rollback';
import { Random } from '@etcd-ops/core';
import { eventually, skipFor } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Keys, runCli, startCli, type CliResult } from '../../fixture/index.ts';
import type { KubernetesObject } from '../start-kubernetes.ts';
import { revisionNow } from './alarm-judge.ts';
import { PATIENCE, phaseOf } from './cluster-state.ts';
import { DrillWorld } from './drill-world.ts';
import { missingForDrill } from './drill.ts';
import { CONFIG_MAP, CUSTOM_KINDS, definitionOf, DEFINITIONS, DEPLOYMENT, SECRET, Shop } from './shop.ts';
import { at } from './stand-ins.ts';

const TIMEOUT_MS = 900_000;
const SERVICE = { apiVersion: 'v1', kind: 'Service', plural: 'services' };
const CLAIM = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', plural: 'persistentvolumeclaims' };
const STORAGE = { storageClassName: '', accessModes: ['ReadWriteOnce'] };

describe('diff and rollback with only a kubeconfig', { ...skipFor(missingForDrill()), timeout: TIMEOUT_MS }, () => {
  const opened = new AsyncDisposableStack();
  let world: DrillWorld;
  let shop: Shop;
  let [file, backups, keys]: [string[], string[], string[]] = [[], [], []];

  const run = (words: string[], kubeconfig = world.kubernetes.kubeconfig): Promise<CliResult> =>
    runCli([...words, '--kubeconfig', kubeconfig], {
      env: { XDG_CACHE_HOME: world.scratch.file('cache') },
      timeoutMs: PATIENCE.timeoutMs,
    });
  const succeed = async (...words: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await run(words);
    expect(exitCode, stdout + stderr).toBe(0);
    return stdout;
  };
  const kubectl = (...words: string[]): Promise<void> => world.run('kubectl', '-n', 'shop', ...words);
  const patch = (name: string, fields: object) => kubectl('patch', name, '--type=merge', '-p', JSON.stringify(fields));
  const read = (kind: typeof SERVICE, name: string): Promise<KubernetesObject | undefined> =>
    world.kubernetes.call('GET', shop.pathOf(kind, name)).catch(() => undefined);
  const makeClaim = async (name: string, metadata: object = {}): Promise<void> => {
    const spec = { ...STORAGE, capacity: { storage: '1Gi' }, hostPath: { path: `/disks/${name}` } };
    await world.kubernetes.call('POST', '/api/v1/persistentvolumes', { metadata: { name }, spec });
    const resources = { requests: { storage: '1Gi' } };
    await shop.make(CLAIM, name, { metadata, spec: { ...STORAGE, volumeName: name, resources } });
    await eventually(async () => phaseOf((await read(CLAIM, name))!) === 'Bound', PATIENCE);
  };

  beforeAll(async () => {
    world = opened.use(
      await DrillWorld.start({ encrypted: ['secrets'], cbor: false, registryPrefix: '/registry' }, new Random(1)),
    );
    shop = new Shop('shop', world.kubernetes, new Random(1));
    await shop.open();
    await shop.deploy('web', await shop.make(CUSTOM_KINDS[0], 'main', { spec: { size: 1 }, status: { step: 'old' } }));
    await shop.make(CONFIG_MAP, 'settings', { data: { mode: 'old' } });
    await shop.make(CONFIG_MAP, 'same', { data: { mode: 'old' } });
    await shop.make(SECRET, 'password', { stringData: { password: 'old' } });
    await shop.make(SERVICE, 'web', { spec: { type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] } });
    await makeClaim('data', { labels: { chart: 'old' } });
    await world.kubernetes.etcd.etcdctl('snapshot', 'save', world.scratch.file('nightly.db'));
    file = ['--from-file', world.scratch.file('nightly.db')];
    backups = ['--bucket', world.scratch.file('backups'), '--cluster-name', 'drill'];
    keys = ['--encryption-config', world.encryptionConfig];
  }, TIMEOUT_MS);
  afterAll(() => opened.disposeAsync());

  test('a namespace goes back to a snapshot file, and a new claim only with its own confirmation', async () => {
    const changed = ['configmaps', 'drill.example/widgets', 'persistentvolumeclaims', 'services/specs'];
    const differences = async (): Promise<string[]> => {
      const { changes } = JSON.parse(await succeed('diff', ...file, '-n', 'shop', '-o', 'json')) as {
        changes: { key: string; change: string }[];
      };
      return changes
        .filter(({ key }) => [...changed, 'secrets'].some((path) => key.startsWith(`/registry/${path}/`)))
        .map(({ key, change }) => `${change} ${key.replace(/^.*\/(\w+)\/shop/, '$1')}`);
    };
    await kubectl('delete', 'configmap/settings');
    await patch('widgets/main', { status: { step: 'new' } });
    await patch('service/web', { spec: { ports: [{ port: 80, nodePort: 30081 }] } });
    await patch('deployment/web', { spec: { replicas: 7 } });
    await kubectl('label', 'pvc/data', '--overwrite', 'chart=new');
    const { metadata } = await shop.make(CONFIG_MAP, 'stray', {});
    await makeClaim('stray', {
      ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'stray', uid: metadata.uid }],
    });
    expect(await differences()).toEqual([
      'deleted configmaps/settings',
      'created configmaps/stray',
      'changed widgets/main',
      'changed persistentvolumeclaims/data',
      'created persistentvolumeclaims/stray',
      'changed specs/web',
    ]);

    const rollback = ['rollback', ...file, '-n', 'shop', '--no-pin', '--yes'];
    const unconfirmed = await run(['rollback', ...file, 'cm', '-n', 'shop', '--no-pin', '--yes']);
    expect([unconfirmed.exitCode, unconfirmed.stderr]).toEqual([2, expect.stringContaining('--allow-delete claims')]);
    expect(await read(CONFIG_MAP, 'settings')).toBeUndefined();

    // The Secret is encrypted, and its revision shows that it needs no key.
    expect(await succeed(...rollback, '--allow-delete', 'claims')).toContain('7 of 7 changes applied and verified');
    expect(at(await read(CONFIG_MAP, 'settings'), 'data.mode')).toBe('old');
    expect(at(await read(CUSTOM_KINDS[0], 'main'), 'status.step')).toBe('old');
    expect(at(await read(SERVICE, 'web'), 'spec.ports.0.nodePort')).toBe(30080);
    expect(at(await read(DEPLOYMENT, 'web'), 'spec.replicas')).not.toBe(7);
    expect(await read(CLAIM, 'data')).toMatchObject({
      metadata: { labels: { chart: 'old' }, annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
      status: { phase: 'Bound' },
    });
    expect([await read(CLAIM, 'stray'), await read(CONFIG_MAP, 'stray')]).toEqual([undefined, undefined]);
    expect(JSON.parse(await succeed(...rollback, '-o', 'json'))).toMatchObject({ changes: [] });
  });

  test('a rollback from backups is pinned, and its printed command undoes it', async () => {
    const revision = String(await revisionNow(world.kubernetes));
    await patch('secret/password', { stringData: { password: 'new' } });
    const password = async (): Promise<string> => atob(String(at(await read(SECRET, 'password'), 'data.password')));
    const rollback = ['rollback', ...backups, '-n', 'shop', '--revision', revision, '--yes', '-o', 'json'];
    const unreadable = await run(rollback);
    expect([unreadable.exitCode, unreadable.stderr]).toEqual([8, expect.stringContaining('secrets/shop/password')]);
    expect(await succeed('diff', revision, 'live', 'secrets', '-n', 'shop', '--values', ...backups, ...keys)).toContain(
      `+   password: ${btoa('new')}`,
    );

    const { undo } = JSON.parse(await succeed(...rollback, ...keys)) as RollbackResult;
    expect(await password()).toBe('old');
    const [, ...printed] = undo!.command!.split(' ');
    expect(printed.splice(printed.indexOf('--kubeconfig'), 2)).toEqual(['--kubeconfig', world.kubernetes.kubeconfig]);
    await succeed(...printed, '--yes');
    expect(await password()).toBe('new');

    await patch('deployment/web', { spec: { replicas: 3 } });
    await patch('deployment/web', { spec: { replicas: 0 } });
    await succeed('rollback', 'deploy/web', '-n', 'shop', '--last-change', '--yes', ...backups);
    expect(at(await read(DEPLOYMENT, 'web'), 'spec.replicas')).toBe(3);
  });

  test('an undelete waits for the deletion that the backups lack, instead of undoing an older one', async () => {
    const { kubernetes, scratch, tasks } = world;
    const catchUp = async (): Promise<void> => {
      await tasks.store(await revisionNow(kubernetes));
      // The daemon renames its temporary files meanwhile.
      await eventually(() =>
        cp(scratch.file('backups'), scratch.file('lagging'), { recursive: true, force: false }).then(() => true),
      );
    };
    for (const name of ['retired', 'wanted']) await shop.make(CONFIG_MAP, name, {});
    await kubectl('delete', 'configmap/retired');
    await catchUp();
    await kubectl('delete', 'configmap/wanted');
    const lagging = [
      '--bucket',
      scratch.file('lagging'),
      '--cluster-name',
      'drill',
      '--kubeconfig',
      kubernetes.kubeconfig,
    ];
    await using undelete = startCli(['undelete', 'cm/retired', 'cm/wanted', '-n', 'shop', '--yes', ...lagging], {
      env: { XDG_CACHE_HOME: scratch.file('cache') },
    });
    await undelete.printed('waiting for the backups');
    await catchUp();
    expect(await undelete.result).toMatchObject({ exitCode: 0 });
    expect(await read(CONFIG_MAP, 'wanted')).toBeDefined();
  });

  test('the content of a deleted VolumeSnapshot is kept, and gets its policy back with the snapshot', async () => {
    const { call, etcd } = world.kubernetes;
    const group = 'snapshot.storage.k8s.io';
    const kindOf = (kind: string) => ({ apiVersion: `${group}/v1`, kind, plural: `${kind.toLowerCase()}s` });
    const [SNAPSHOT, CONTENT] = [kindOf('VolumeSnapshot'), kindOf('VolumeSnapshotContent')];
    for (const [kind, scope] of [
      [SNAPSHOT, 'Namespaced'],
      [CONTENT, 'Cluster'],
    ] as const) {
      const annotations = { 'api-approved.kubernetes.io': 'unapproved, for a test' };
      const { spec } = definitionOf(kind);
      await call('POST', DEFINITIONS, {
        metadata: { name: `${kind.plural}.${group}`, annotations },
        spec: { ...spec!, group, scope },
      });
      await eventually(() => call('GET', `/apis/${group}/v1/${kind.plural}`), PATIENCE);
    }
    const { metadata } = await shop.make(SNAPSHOT, 'monday', { status: { boundVolumeSnapshotContentName: 'a' } });
    const volumeSnapshotRef = { namespace: 'shop', name: 'monday', uid: metadata.uid };
    const contents = `/apis/${group}/v1/${CONTENT.plural}`;
    await call('POST', contents, {
      ...CONTENT,
      metadata: { name: 'a' },
      spec: { deletionPolicy: 'Delete', volumeSnapshotRef },
    });
    const policy = async (): Promise<unknown> => at(await call('GET', `${contents}/a`), 'spec.deletionPolicy');
    const undelete = ['undelete', '--from-file', world.scratch.file('monday.db'), '-n', 'shop', SNAPSHOT.plural];
    await etcd.etcdctl('snapshot', 'save', undelete[2]!);
    await call('DELETE', shop.pathOf(SNAPSHOT, 'monday'));

    expect(await succeed(...undelete, '--plan')).toContain('kubectl patch volumesnapshotcontent a --type merge');
    // Through an API server the snapshot would get a new uid, so only its data is saved.
    expect([(await run([...undelete, '--yes'])).exitCode, await policy()]).toEqual([8, 'Retain']);
    const { exitCode, stdout, stderr } = await runCli([...undelete, '--yes', '--endpoints', etcd.endpoint]);
    expect([exitCode, await policy()], stdout + stderr).toEqual([0, 'Delete']);
    expect(at(await read(SNAPSHOT, 'monday'), 'metadata.uid')).toBe(metadata.uid);
  });

  test('what the user may not list is unknown, and is neither deleted nor called equal', async () => {
    await kubectl('create', 'role', 'maps', '--verb=*', '--resource=configmaps');
    await kubectl('create', 'rolebinding', 'maps', '--role=maps', '--user=jane');
    const config = JSON.parse(await readFile(world.kubernetes.kubeconfig, 'utf8')) as { users: [{ user: object }] };
    Object.assign(config.users[0].user, { as: 'jane' });
    const limited = world.scratch.file('jane');
    await writeFile(limited, JSON.stringify(config));

    const diff = await run(['diff', ...file, '-n', 'shop'], limited);
    expect([diff.exitCode, diff.stderr]).toEqual([8, expect.stringContaining('It is unknown whether')]);
    expect(diff.stdout).not.toContain('/deployments/');
    expect((await run(['diff', ...file, 'cm', '-n', 'shop'], limited)).exitCode).toBe(0);
    const unseen = await run(['rollback', ...file, 'sts', '-n', 'shop', '--no-pin', '--yes'], limited);
    expect([unseen.exitCode, unseen.stderr]).toEqual([8, expect.stringContaining('/registry/statefulsets/shop/*')]);
    // A claim may belong to it, and she cannot see claims.
    await shop.make(CONFIG_MAP, 'newer', {});
    const blind = await run(['rollback', ...file, 'cm', '-n', 'shop', '--no-pin', '--yes'], limited);
    expect([blind.exitCode, blind.stderr]).toEqual([8, expect.stringContaining('persistentvolumeclaims')]);
    expect(await read(CONFIG_MAP, 'newer')).toBeDefined();
  });

  test('plain keys, a pending deletion and another cluster are refused', async () => {
    const { etcd } = world.kubernetes;
    await new Keys(etcd).put('/config/mode', 'old');
    // The uid of the namespace kube-system identifies a cluster.
    const namespace = '/registry/namespaces/kube-system';
    const own = await world.kubernetes.call('GET', '/api/v1/namespaces/kube-system');
    const withUid = (uid: unknown): string => JSON.stringify({ ...own, metadata: { name: 'kube-system', uid } });
    await new Keys(etcd).put(namespace, withUid('another'));
    const other = ['--from-file', world.scratch.file('other.db')];
    await etcd.etcdctl('snapshot', 'save', other[1]!);
    await new Keys(etcd).put(namespace, withUid(own.metadata.uid));
    await kubectl('delete', 'configmap/same');

    const refusals: [words: string[], exitCode: number, cause: string][] = [
      [['diff', ...other, '--prefix', '/config/'], 8, '/config/mode'],
      [['diff', ...file, 'latest', 'latest'], 2, 'neither side of the comparison is `live`'],
      [['rollback', ...file, '-n', 'shop', '--cancel-deletion'], 2, 'A deletion cannot be cancelled'],
      [['rollback', ...other, 'cm', '-n', 'shop', '--no-pin', '--yes'], 8, '--allow-other-cluster'],
    ];
    for (const [words, code, cause] of refusals) {
      const { exitCode, stderr } = await run(words);
      expect([exitCode, stderr], words.join(' ')).toEqual([code, expect.stringContaining(cause)]);
    }
    expect(await read(CONFIG_MAP, 'same')).toBeUndefined();
  });
});
