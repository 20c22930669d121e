import { readFileSync } from 'node:fs';
import { createAuthority, eventually, skipFor } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { manifest, secret } from '../operator/installed-chart.ts';
import { commandOf } from './manual-commands.ts';
import { NODE_NAME } from './node-host.ts';
import { loadImageOfCheckout, PRODUCT_IMAGE } from './node-images.ts';
import { missingRealNode } from './node-programs.ts';
import { Platform, WAIT } from './platform.ts';
import { NODE_TIMEOUT_MS, startRealNode, type RealNode } from './start-node.ts';
import { closedEgress, memberHosts, tenantEtcd, tenantLimits, type TenantEtcd } from './tenant-objects.ts';

/** A checkout of the previous release. The test then installs that one first, and upgrades it. */
const EARLIER = process.env['ETCD_OPS_TEST_EARLIER'];
const OPTIONS = { ...skipFor(missingRealNode()), timeout: NODE_TIMEOUT_MS };
const EXAMPLE = 'deploy/examples/statefulset/README.md';
const PASSWORD = 'the-password-of-root';
const BILLING: TenantEtcd = {
  namespace: 'billing',
  name: 'etcd',
  replicas: 3,
  tlsSecret: 'etcd-tls',
  variables: { ETCDCTL_USER: `root:${PASSWORD}` },
};
const LOCKS: TenantEtcd = { namespace: 'shop', name: 'locks', replicas: 1 };
/** The three members of the example, and `LOCKS`. */
const SHOP_PODS = 4;
/** What the LimitRange and the network policies of `shop` ask of a Job. */
const JOBS = {
  resources: { requests: { cpu: '10m', memory: '128Mi' }, limits: { cpu: 1, memory: '1Gi' } },
  podLabels: { egress: 'etcd-ops' },
};

/**
 * There are three tenants. `shop` has the etcd from the examples, a quota, a LimitRange and a closed network. `billing` has TLS and a
 * password. `rival` has no etcd. Each test depends on the earlier tests.
 */
describe('the chart, installed by the manual on a real node', OPTIONS, () => {
  let node: RealNode;
  let platform: Platform;

  const task = (name: string, spec: object) => manifest('EtcdTask', name, { backupName: 'etcd', ...spec });
  const valueOf = (pod: string, key: string) => platform.etcdctl(pod, `get ${key} --print-value-only`);
  const store = async (namespace: string, key: string, value: string): Promise<number> => {
    const revision = await platform.put(namespace, key, value);
    await platform.untilStored(namespace, revision);
    return revision;
  };
  const shopPodIds = async () => (await platform.podsOf('shop', 'app=etcd')).map(({ metadata }) => metadata.uid);
  const billingBackup = (etcd: object) =>
    manifest('EtcdBackup', 'etcd', {
      etcd: { ...etcd, tls: { secretName: 'etcd-tls' }, auth: { password: { secretName: 'etcd-root' } } },
      encryption: { identity: { secretName: 'backup-key' } },
    });
  const secretGrants = (namespace: string) =>
    node.shell(`kubectl -n ${namespace} get roles,rolebindings -l etcd-ops.io/secrets-for -o name`);

  async function addShop(): Promise<void> {
    await node.apply(...tenantLimits('shop', SHOP_PODS + 1));
    await node.shell(`cd deploy/examples && ${commandOf(EXAMPLE, 'kubectl apply -f statefulset/etcd.yaml')}`);
    await platform.apply('shop', ...tenantEtcd(LOCKS), ...closedEgress());
    await platform.untilMembersReady('shop');
    await platform.untilMembersReady('shop', 1, 'locks');
  }

  /** As a cluster that has grown member by member: it could not have started with `OrderedReady`. */
  async function addBilling(): Promise<void> {
    const names = [...memberHosts(BILLING), 'etcd.billing.svc'].map((host) => `DNS:${host}`);
    const { caFile, certFile, keyFile } = createAuthority(node.outside('/var/tmp'), 'billing').issue('etcd', {
      subjectAltName: [...names, 'IP:127.0.0.1'].join(),
    });
    const [ca, cert, key] = [readFileSync(caFile), readFileSync(certFile), readFileSync(keyFile)];
    await platform.apply(
      'billing',
      secret('etcd-tls', { 'ca.crt': ca, 'tls.crt': cert, 'tls.key': key }),
      secret('etcd-root', { password: PASSWORD }),
      ...tenantEtcd(BILLING),
    );
    await platform.untilMembersReady('billing');
    await platform.etcdctl('billing/etcd-0', `user add root:${PASSWORD}`);
    await platform.etcdctl('billing/etcd-0', 'auth enable');
    await node.shell('kubectl -n billing delete statefulset/etcd --cascade=orphan');
    await platform.apply(
      'billing',
      ...tenantEtcd({ ...BILLING, podManagementPolicy: 'OrderedReady' }),
      billingBackup({ service: { name: 'etcd' } }),
    );
  }

  beforeAll(async () => {
    node = await startRealNode();
    platform = new Platform(node);
  }, NODE_TIMEOUT_MS);

  beforeEach(({ onTestFailed }) => onTestFailed(async () => console.error(await node.describe()), WAIT.timeoutMs));

  afterAll(() => node?.[Symbol.asyncDispose]());

  test('backs up the etcd of each tenant', async () => {
    if (EARLIER !== undefined) await loadImageOfCheckout(node, EARLIER);
    await platform.createOwnNamespace();
    for (const tenant of ['shop', 'billing', 'rival']) await platform.addTenant(tenant);
    await platform.install(EARLIER);
    await Promise.all([addShop(), addBilling()]);
    await platform.apply('rival', manifest('EtcdBackup', 'theirs', { etcd: { endpoints: ['etcd-0.etcd.shop:2379'] } }));
    await node.shell(commandOf(EXAMPLE, 'kubectl -n shop wait etcdbackup/etcd --for=condition=Ready '));
    await platform.untilReady('billing/etcdbackups/etcd');
  });

  test(
    'is upgraded from the previous release without a gap',
    skipFor(EARLIER ? undefined : 'no ETCD_OPS_TEST_EARLIER'),
    async () => {
      await platform.apply('shop', task('planned-earlier', { restore: { statefulSetName: 'locks' } }));
      const planned = await platform.untilPhase('shop/etcdtasks/planned-earlier', 'Failed');
      expect(planned.message).toContain('allowOtherCluster');
      const before = await platform.put('shop', '/orders/1000', 'before');
      await platform.upgrade('--set fleet.nats.tls=true --set operator.outsideEndpoints=false');

      const { restorable } = await platform.untilStored('shop', await platform.put('shop', '/orders/1000', 'after'));
      expect(restorable!.timeline).toBe(1);
      expect(restorable!.fromRevision).toBeLessThan(before);
      await store('billing', '/rates/eur', '1.07');

      // The upgrade must not revive the refused task.
      const { phase, message } = planned;
      expect(await platform.statusOf('shop/etcdtasks/planned-earlier')).toMatchObject({ phase, message });
    },
  );

  test('keeps the services and a second tenant within their bounds', async () => {
    // The node listens on both ports, with its etcd and its kubelet. The chart's policies allow only the first.
    const reach = `kubectl -n etcd-ops exec deployment/watcher -- node -e "
      net.connect($PORT, '10.0.0.1', () => { console.log('open'); process.exit(); });
      setTimeout(() => { console.log('dropped'); process.exit(); }, $WAIT_MS)"`;
    expect(await node.shell(reach, { variables: { PORT: '2379', WAIT_MS: '120000' } })).toBe('open\n');
    expect(await node.shell(reach, { variables: { PORT: '10250', WAIT_MS: '2000' } })).toBe('dropped\n');

    const refused = await platform.untilReady('rival/etcdbackups/theirs', 'EndpointNotAllowed');
    expect(JSON.stringify(refused)).not.toContain('stays in effect');
  });

  test('reaches names with a final dot over TLS', async () => {
    await platform.apply('billing', billingBackup({ endpoints: memberHosts(BILLING).map((host) => `${host}.:2379`) }));
    await platform.until('billing/etcdbackups/etcd', ({ observedGeneration }) => observedGeneration === 2);
    await platform.untilReady('billing/etcdbackups/etcd');
    await platform.put('billing', '/rates/eur', '1.08');
    await platform.etcdctl('billing/etcd-0', 'del /rates/eur');
    await store('billing', '/rates/gbp', '1.27');
    await platform.apply('billing', task('rates', { undelete: { prefix: '/rates/' } }));
    await platform.approve('billing/etcdtasks/rates');
    await platform.untilPhase('billing/etcdtasks/rates', 'Succeeded');
    expect(await valueOf('billing/etcd-0', '/rates/eur')).toBe('1.08');
  });

  test('stops no etcd for Jobs that are refused, or that cannot reach the backups', async () => {
    const pods = await shopPodIds();
    await node.shell(`cd deploy/examples && ${commandOf(EXAMPLE, 'kubectl apply -f statefulset/restore.yaml')}`);
    await platform.approve('shop/etcdtasks/restore');
    expect((await platform.untilPhase('shop/etcdtasks/restore', 'Failed')).message).toMatch(
      /maximum cpu usage per Container is 1.*restore\.jobs.*has not stopped etcd/,
    );

    await node.apply(...tenantLimits('shop', SHOP_PODS));
    const jobs = { resources: JOBS.resources };
    await platform.apply('shop', task('closed', { restore: { statefulSetName: 'etcd', jobs } }));
    await platform.approve('shop/etcdtasks/closed');
    await platform.until('shop/etcdtasks/closed', ({ message = '' }) => /has no pod: .*exceeded quota/.test(message));
    await node.apply(...tenantLimits('shop', SHOP_PODS + 1));
    expect((await platform.untilPhase('shop/etcdtasks/closed', 'Failed')).message).toMatch(
      /network policies of this namespace.*has not stopped etcd/,
    );
    expect(await shopPodIds()).toEqual(pods);
  });

  test('restores into another StatefulSet only with consent, and checks that one', async () => {
    const pods = await shopPodIds();
    await platform.etcdctl('shop/locks-0', 'put /locks/a held');
    const revision = await store('shop', '/orders/1001', 'paid');
    const restore = { statefulSetName: 'locks', jobs: JOBS };
    await platform.apply('shop', task('mistyped', { restore }));
    expect((await platform.untilPhase('shop/etcdtasks/mistyped', 'Failed')).message).toContain('allowOtherCluster');
    expect(await valueOf('shop/locks-0', '/locks/a')).toBe('held');

    await platform.apply('shop', task('copy', { restore: { ...restore, allowOtherCluster: true } }));
    expect((await platform.approve('shop/etcdtasks/copy')).plan).toMatchObject({ target: 'OtherCluster', revision });
    await platform.untilPhase('shop/etcdtasks/copy', 'Succeeded');
    expect(await valueOf('shop/locks-0', '/orders/1001')).toBe('paid');
    expect(await valueOf('shop/locks-0', '/locks/a')).toBe('');
    expect(await shopPodIds()).toEqual(pods);
    expect(await platform.put('shop', '/orders/1002', 'shipped')).toBe(revision + 1);
  });

  test('names a lost quorum, and replaces all its pods meanwhile', async () => {
    await store('shop', '/orders/1003', 'new');
    // With empty volumes, two members may simply join again. With these, they fail at each start.
    await node.shell(`for member in 1 2; do
        volume=$(kubectl -n shop get pvc/data-etcd-$member -o 'jsonpath={.spec.volumeName}')
        database=/var/volumes/$volume/data/member/snap/db
        rm "$database" && head -c 64K /dev/urandom >"$database"
      done
      kubectl -n shop delete pod/etcd-1 pod/etcd-2`);
    await platform.untilReady('shop/etcdbackups/etcd', 'NoQuorum');

    const [, digest] = /\s(sha256:\w+)/.exec(await node.shell(`ctr -n k8s.io images ls name==${PRODUCT_IMAGE}`))!;
    const image = `${PRODUCT_IMAGE.split(':')[0]}@${digest}`;
    await node.shell(`ctr -n k8s.io images tag ${PRODUCT_IMAGE} ${image}
      kubectl create priorityclass backups --value=1000 --preemption-policy=Never
      kubectl -n rival delete etcdbackups --all`);
    const values = {
      image: { digest },
      nodeSelector: { 'kubernetes.io/hostname': NODE_NAME },
      tolerations: [{ key: 'dedicated', operator: 'Exists' }],
      priorityClassName: 'backups',
      podLabels: { team: 'platform' },
      operator: { namespaces: ['shop', 'billing'] },
    };
    node.write('/var/tmp/values.json', JSON.stringify(values));
    await platform.upgrade('--values=/var/tmp/values.json');

    await eventually(async () => {
      const all = await platform.podsOf('etcd-ops', 'app.kubernetes.io/name');
      const running = all.filter(({ status }) => status.phase === 'Running');
      const kinds = running.map(({ metadata, spec }) =>
        [metadata.labels['team'], spec.priorityClassName, spec.containers[0]!.image].join(' '),
      );
      expect([...new Set(kinds)]).toEqual([`platform backups ${image}`]);
      const budget = '/apis/policy/v1/namespaces/etcd-ops/poddisruptionbudgets/watcher';
      expect(await node.get(budget)).toMatchObject({ status: { currentHealthy: 3, disruptionsAllowed: 1 } });
    }, WAIT);
  });

  test('has rights only in the named namespaces', async () => {
    const may = (namespace: string) =>
      node.shell(
        `kubectl auth can-i get secrets -n ${namespace} --as=system:serviceaccount:etcd-ops:etcd-ops-operator || true`,
      );
    expect(await Promise.all(['shop', 'rival', 'kube-system'].map(may))).toEqual(['yes\n', 'no\n', 'no\n']);
    await platform.apply('rival', task('ignored', { snapshot: {} }));
    await platform.apply('billing', task('now', { snapshot: {} }));
    await platform.untilPhase('billing/etcdtasks/now', 'Succeeded');
    expect(await platform.statusOf('rival/etcdtasks/ignored')).toEqual({});
  });

  test('restores the etcd without a quorum, with space for one Job beside it', async () => {
    await platform.apply('shop', task('again', { restore: { statefulSetName: 'etcd', jobs: JOBS } }));
    expect((await platform.approve('shop/etcdtasks/again')).plan).toMatchObject({ target: 'SameCluster' });
    await platform.untilPhase('shop/etcdtasks/again', 'Succeeded');
    await platform.untilMembersReady('shop');
    for (const member of [0, 1, 2]) expect(await valueOf(`shop/etcd-${member}`, '/orders/1003')).toBe('new');
    await store('shop', '/orders/1004', 'new');
    await platform.apply('shop', task('proof', { prove: {} }));
    await platform.untilPhase('shop/etcdtasks/proof', 'Succeeded');
  });

  test('brings back an OrderedReady StatefulSet whose probe needs a quorum, and goes back by the pin', async () => {
    const restoreTo = async (name: string, to: object, value: string) => {
      await platform.apply('billing', task(name, { restore: { statefulSetName: 'etcd', to, jobs: JOBS } }));
      await platform.approve(`billing/etcdtasks/${name}`);
      const { result } = await platform.untilPhase(`billing/etcdtasks/${name}`, 'Succeeded');
      await platform.untilMembersReady('billing');
      for (const member of [0, 1, 2]) expect(await valueOf(`billing/etcd-${member}`, '/rates/eur')).toBe(value);
      return result!;
    };
    const revision = await platform.put('billing', '/rates/eur', '1.09');
    await store('billing', '/rates/eur', '109');
    const { pin } = await restoreTo('back', { revision }, '1.09');
    await restoreTo('forth', { pin }, '109');
    await store('billing', '/rates/eur', '1.10');
  });

  test('leaves no right to a Secret at its removal, and continues when it is installed again', async () => {
    expect(await secretGrants('billing')).toContain('etcd-ops-secrets-etcd');
    const { restorable: before } = await platform.statusOf('billing/etcdbackups/etcd');
    await platform.helm('helm uninstall');
    await eventually(async () => {
      const path = '/apis/rbac.authorization.k8s.io/v1';
      const lists = ['roles', 'rolebindings'].map((plural) =>
        node.get<{ items: object[] }>(`${path}/${plural}?labelSelector=etcd-ops.io/secrets-for`),
      );
      expect((await Promise.all(lists)).flatMap(({ items }) => items)).toEqual([]);
      const running = await platform.podsOf('etcd-ops', 'app.kubernetes.io/name');
      expect(running.map(({ metadata }) => metadata.name)).toEqual([]);
    }, WAIT);
    expect(await node.get('/api/v1/namespaces/etcd-ops/persistentvolumeclaims/restored')).not.toHaveProperty(
      'metadata.deletionTimestamp',
    );
    expect(await node.shell('kubectl -n billing get etcdbackups')).toMatch(
      /OBSERVED +AGE +HEALTHY .*\n.* \d\w+ +\d\w+ +(?:True|False|Unknown)\b/,
    );

    const revision = await platform.put('billing', '/rates/eur', '1.11');
    await platform.install();
    const { restorable } = await platform.untilStored('billing', revision);
    expect(restorable).toMatchObject({ timeline: before!.timeline, fromRevision: before!.fromRevision });
  });
});
