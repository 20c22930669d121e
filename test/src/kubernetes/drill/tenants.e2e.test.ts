import type { RollbackResult } from '@etcd-ops/actions/rollback';
import type { UndeleteResult } from '@etcd-ops/actions/undelete';
import { Random } from '@etcd-ops/core';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import type { UndeleteSummary } from '@etcd-ops/http-api';
import { eventually, skipFor } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { chaosSeed } from '../../chaos/world/chaos-env.ts';
import { startUi, type RunningUi } from '../../console/start-ui.ts';
import { startKubernetes, type KubernetesObject, type TestKubernetes } from '../start-kubernetes.ts';
import { isTracked, listCluster, PATIENCE, type ClusterState } from './cluster-state.ts';
import { DrillWorld } from './drill-world.ts';
import { missingForDrill } from './drill.ts';
import { runRollbackRound } from './rollback-round.ts';
import { CONFIG_MAP, CUSTOM_KINDS, DEPLOYMENT, SECRET, Shop } from './shop.ts';

/** A fixed seed, so that only changes of the code make a difference; `bin/chaos kubernetes` tries new seeds, worlds and accidents. */
const seed = chaosSeed(7);
const TIMEOUT_MS = 900_000;

describe(
  `rollbacks and copies under real controllers (ETCD_OPS_TEST_SEED=${seed})`,
  { ...skipFor(missingForDrill()), timeout: TIMEOUT_MS },
  () => {
    const opened = new AsyncDisposableStack();
    let world: DrillWorld;

    beforeAll(async () => {
      const options = { encrypted: ['secrets'], cbor: true, registryPrefix: '/registry' };
      world = opened.use(await DrillWorld.start(options, new Random(seed)));
    }, TIMEOUT_MS);
    afterAll(() => opened.disposeAsync());

    describe('beside a second API server on the same etcd', () => {
      let other: TestKubernetes;
      let shop: Shop;
      let source: string[];

      beforeAll(async () => {
        const { etcd } = world.kubernetes;
        other = opened.use(await startKubernetes({ etcd, controllers: false, flags: ['--etcd-prefix=/tenants/b'] }));
        shop = new Shop('moving', world.kubernetes, new Random(seed));
        await world.defineKinds();
        await shop.open();
        const widget = await shop.make(CUSTOM_KINDS[0], 'main', { spec: { size: 1 } });
        const web = await shop.deploy('web', widget);
        const owner = { apiVersion: web.apiVersion, kind: web.kind, name: 'web', uid: web.metadata.uid };
        await shop.make(SECRET, 'password', {
          metadata: { ownerReferences: [owner] },
          stringData: { password: 'old' },
        });
        const kindOf = (apiVersion: string, kind: string, plural: string) => ({ apiVersion, kind, plural });
        await shop.make(kindOf('v1', 'Service', 'services'), 'web', {
          spec: { type: 'NodePort', ports: [{ port: 80 }] },
        });
        const ingress = [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }];
        await shop.make(kindOf('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'), 'web', {
          spec: { podSelector: {}, ingress },
        });
        await shop.make(kindOf('v1', 'Pod', 'pods'), 'root', {
          spec: { hostNetwork: true, containers: [{ name: 'a', image: 'example.invalid/a' }] },
        });
        // Wait until the controllers have created the Deployment's objects, so that the point in time includes them.
        await eventually(async () => {
          const { status } = await world.kubernetes.call('GET', shop.pathOf(DEPLOYMENT, 'web'));
          return (status as { replicas?: number }).replicas === 1;
        }, PATIENCE);
        // From now on, admission refuses such a pod.
        await edit('/api/v1/namespaces/moving', ({ metadata }) => ({
          metadata: { ...metadata, labels: { 'pod-security.kubernetes.io/enforce': 'baseline' } },
        }));
        using keys = new EtcdKeys({ endpoints: etcd.endpoints });
        const { revision } = await keys.readTogether([]);
        source = ['-n', 'moving', '--revision', String(revision), '--encryption-config', world.encryptionConfig];
        await world.tasks.store(revision);
      }, TIMEOUT_MS);

      async function edit(path: string, change: (object: KubernetesObject) => object): Promise<void> {
        const { call } = world.kubernetes;
        await eventually(async () => {
          const object = await call('GET', path);
          return await call('PUT', path, { ...object, ...change(object) });
        }, PATIENCE);
      }

      async function undelete(flags: readonly string[]): Promise<UndeleteResult & { exitCode: number | null }> {
        const { exitCode, stdout, stderr } = await world.undelete([...source, ...flags, '--yes', '-o', 'json']);
        expect(stdout, stderr).toMatch(/^\{/);
        return { ...(JSON.parse(stdout) as UndeleteResult), exitCode };
      }

      async function expectCopy({ call }: TestKubernetes, namespace: string): Promise<void> {
        const get = (path: string): Promise<KubernetesObject> =>
          call('GET', path.replace('/moving/', `/${namespace}/`));
        const paths = [
          shop.pathOf(CUSTOM_KINDS[0], 'main'),
          shop.pathOf(DEPLOYMENT, 'web'),
          shop.pathOf(SECRET, 'password'),
        ];
        const [widget, web, secret] = await Promise.all(paths.map(get));
        expect(widget!.metadata.uid).not.toBe((await world.kubernetes.call('GET', paths[0]!)).metadata.uid);
        expect(web!.metadata['ownerReferences']).toMatchObject([{ name: 'main', uid: widget!.metadata.uid }]);
        expect(secret).toMatchObject({
          data: { password: btoa('old') },
          metadata: { namespace, ownerReferences: [{ uid: web!.metadata.uid }] },
        });
        const policy = await get('/apis/networking.k8s.io/v1/namespaces/moving/networkpolicies/web');
        expect(policy['spec']).toMatchObject({
          ingress: [{ from: [{ podSelector: { matchLabels: { app: 'web' } } }] }],
        });
      }

      test('a namespace goes into it with its definition and new owners, and a refusal is named', async () => {
        const first = await undelete(['--kubeconfig', other.kubeconfig]);
        expect(first).toMatchObject({ exitCode: 8, changedMeanwhile: [], vanished: [] });
        expect(first.refused).toEqual([
          { key: '/registry/pods/moving/root', status: 403, message: expect.stringContaining('PodSecurity') },
        ]);
        await expectCopy(other, 'moving');
        await other.call('GET', '/api/v1/namespaces/moving/services/web');
        const again = await undelete(['--kubeconfig', other.kubeconfig, '--plan']);
        expect(again.returns.map(({ name }) => name)).toEqual(['root']);
        expect(again.leftOut.filter(({ reason }) => reason === 'changed')).toEqual([]);
      });

      test('a console without access to etcd writes through it, if it may and the plan still holds', async () => {
        const flags = [...world.repository().slice(0, 4), '--cache-dir', world.scratch.file('cache')];
        const start = (...more: string[]) => startUi(...flags, '--kubeconfig', other.kubeconfig, ...more);
        await using looking = await start();
        await using writing = await start('--allow-writes');
        const moment = `${source[3]}@1`;
        const path = `clusters/drill/moments/${moment}`;
        const select = { namespace: 'moving', kinds: ['networkpolicies'] };
        const { kubeTargets = [] } = await looking.ask<UndeleteSummary>(`${path}/plan`, { select, now: moment });
        const body = { select, toNamespace: 'paged', kubeTarget: kubeTargets[0]! };
        const { plan, command } = await writing.ask<UndeleteSummary>(`${path}/plan`, body);
        expect(command).toEqual(expect.arrayContaining(['--kubeconfig', other.kubeconfig]));
        expect(await looking.ask(`${path}/plan`, body)).toSatisfy(
          (seen: object) => 'returns' in seen && !('plan' in seen),
        );
        const write = async (ui: RunningUi): Promise<string> =>
          (await ui.send(`${path}/return`, { ...body, plan })).text();
        expect(await write(looking)).toContain('WRITES_OFF');
        expect(await write(writing)).toContain('"missing":0');
        await other.call('GET', '/apis/networking.k8s.io/v1/namespaces/paged/networkpolicies/web');
        expect(await write(writing)).not.toContain('"done"');
      });

      test('a namespace is copied beside the original in etcd', async () => {
        const { exitCode, leftOut, vanished } = await undelete(['--to-namespace', 'copy']);
        const needsApi = leftOut.filter(({ reason }) => reason === 'needs-api').map(({ kind }) => kind);
        expect({ exitCode, needsApi, vanished }).toEqual({ exitCode: 8, needsApi: ['Pod', 'Service'], vanished: [] });
        await expectCopy(world.kubernetes, 'copy');
        const pods = async () =>
          (await world.kubernetes.call('GET', '/apis/apps/v1/namespaces/copy/replicasets'))['items'] as unknown[];
        await eventually(async () => (await pods()).length > 0, PATIENCE);
      });

      test('--last-change passes over the writes of controllers', async () => {
        const path = shop.pathOf(DEPLOYMENT, 'web');
        await edit(path, ({ spec }) => ({ spec: { ...(spec as object), replicas: 0 } }));
        const scaled = await eventually(async () => {
          const web = await world.kubernetes.call('GET', path);
          return (
            (web['status'] as { observedGeneration?: number }).observedGeneration === web.metadata['generation'] && web
          );
        }, PATIENCE);
        const { exitCode, stdout, stderr } = await world.rollback([
          'deploy/web',
          '-n',
          'moving',
          '--last-change',
          ...world.repository(),
        ]);
        expect(exitCode, stderr).toBe(0);
        expect((JSON.parse(stdout) as RollbackResult).changes).toMatchObject([
          { diff: expect.arrayContaining(['-   replicas: 0', '+   replicas: 1']) },
        ]);
        const { spec, metadata } = await world.kubernetes.call('GET', path);
        expect(spec).toMatchObject({ replicas: 1 });
        expect(metadata['generation']).toBeGreaterThan(scaled.metadata['generation'] as number);
      });

      test('a namespace that only the second one has lost is not looked for in the first', async () => {
        const twin = { metadata: { name: 'twin' } };
        await world.kubernetes.call('POST', '/api/v1/namespaces', twin);
        const { metadata } = await other.call('POST', '/api/v1/namespaces', twin);
        // No controller runs there, so it stays in its deletion.
        await other.call('DELETE', '/api/v1/namespaces/twin');
        await world.tasks.store(Number(metadata['resourceVersion']));
        const words = ['-n', 'twin', '--revision', String(metadata['resourceVersion']), '--yes'];
        const guessed = await world.undelete(words);
        expect(guessed).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--registry-prefix /tenants/b') });
        const named = await world.undelete([...words, '--registry-prefix', '/registry']);
        expect(named.exitCode, named.stderr).toBe(0);
        const going = await other.call('GET', '/api/v1/namespaces/twin');
        await other.call('PUT', '/api/v1/namespaces/twin/finalize', { ...going, spec: { finalizers: [] } });
      });

      test('the first one is rolled back as a whole, killed, finished and undone, and the second notices nothing', async () => {
        const versionsOf = (state: ClusterState) =>
          new Map(
            [...state.values()].filter(isTracked).map(({ path, object }) => [path, object.metadata['resourceVersion']]),
          );
        const neighbour = new Shop('default', other, new Random(seed));
        const events = other.watch(neighbour.pathOf(CONFIG_MAP));
        await neighbour.make(CONFIG_MAP, 'before', {});
        const before = versionsOf(await listCluster(other));
        expect(await runRollbackRound(world, { seed, scope: 'tenant', isKilled: true })).toEqual([]);
        expect(versionsOf(await listCluster(other))).toEqual(before);
        await neighbour.make(CONFIG_MAP, 'after', {});
        await eventually(() => events.length > 1, PATIENCE);
        expect(events.map(({ type, object }) => `${type} ${object.metadata.name}`)).toEqual([
          'ADDED before',
          'ADDED after',
        ]);
      });
    });
  },
);
