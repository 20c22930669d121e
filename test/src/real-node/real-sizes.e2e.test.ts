import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually, skipFor } from '@etcd-ops/test-kit';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { AGE_KEY } from '../fixture/index.ts';
import { manifest, secret } from '../operator/installed-chart.ts';
import { FilledTenant } from './filled-tenant.ts';
import { NODE_NAME } from './node-host.ts';
import { loadProductImage } from './node-images.ts';
import { missingRealNode } from './node-programs.ts';
import { Platform, WAIT, type Pod } from './platform.ts';
import { addReader, installSecondFleet, timelinesOf } from './shared-bucket.ts';
import { joinRealNode, NODE_TIMEOUT_MS, startRealNode, STORE, type RealNode } from './start-node.ts';

const DATABASE_MB = Number(process.env['ETCD_OPS_TEST_DATABASE_MB'] ?? 100);
const PROFILE = process.env['ETCD_OPS_TEST_PROFILE'] ?? 'small';
const IS_NODE_KEPT = process.env['ETCD_OPS_TEST_KEPT_NODE'] === '1';
const OPTIONS = { ...skipFor(missingRealNode()), timeout: NODE_TIMEOUT_MS };
/** The claim on a repository expires after three minutes. */
const OUTAGE_MS = 240_000;
const WRITE_EVERY_MS = 20_000;
const ETCD = { service: { name: 'etcd' } };
const IDENTITY = { secretName: 'backup-key' };
const KEY = secret('backup-key', { identity: AGE_KEY.identity });
const SET = { statefulSetName: 'etcd' };

/**
 * `shop` has large values that do not compress, and encrypted backups. `billing` has small keys: ten million in 2 GB.
 * `tiny` has a few keys. Each scene needs those before it to have run once.
 */
describe(`two tenants of ${DATABASE_MB} MB in the ${PROFILE} profile`, OPTIONS, () => {
  let node: RealNode;
  let platform: Platform;
  let shop: FilledTenant;
  let billing: FilledTenant;
  let tiny: FilledTenant;
  let rehearsal: FilledTenant;
  let earlierLosses: string[];

  const inBoth = (scene: (tenant: FilledTenant) => Promise<void>) => Promise.all([shop, billing].map(scene));

  async function writeFor(ms: number, ...tenants: FilledTenant[]): Promise<void> {
    for (let waitedMs = 0; waitedMs < ms; waitedMs += WRITE_EVERY_MS) {
      for (const { namespace } of tenants) await platform.put(namespace, '/who', namespace);
      await delay(WRITE_EVERY_MS);
    }
  }

  /** Lists the evicted pods, and the containers that have started again, outside of Kubernetes's own. */
  async function losses(): Promise<string[]> {
    const others = 'fieldSelector=metadata.namespace!=kube-system';
    const pods = await node.get<{ items: Pod[] }>(`/api/v1/pods?${others}`);
    const events = await node.get<{ items: { message: string }[] }>(`/api/v1/events?${others},reason=Evicted`);
    const restarts = pods.items.flatMap(({ metadata, status: { containerStatuses = [] } }) =>
      containerStatuses
        .filter(({ restartCount, state }) => restartCount > 0 || state.terminated?.reason === 'OOMKilled')
        .map(({ name, restartCount }) => `${metadata.namespace}/${metadata.name}/${name}: ${restartCount} restarts`),
    );
    return [...events.items.map(({ message }) => message), ...restarts];
  }

  beforeAll(async () => {
    node = IS_NODE_KEPT ? joinRealNode() : await startRealNode();
    platform = new Platform(node, { ...WAIT, timeoutMs: 3 * WAIT.timeoutMs });
    shop = new FilledTenant(platform, 'shop');
    billing = new FilledTenant(platform, 'billing');
    tiny = new FilledTenant(platform, 'tiny');
    rehearsal = new FilledTenant(platform, 'rehearsal');
  }, NODE_TIMEOUT_MS);

  beforeEach(async ({ onTestFailed }) => {
    onTestFailed(async () => console.error(await node.describe()), WAIT.timeoutMs);
    earlierLosses = await losses();
  });

  afterEach(async () => {
    const added = (await losses()).filter((loss) => !earlierLosses.includes(loss));
    assert.deepEqual(added, []);
  });

  afterAll(() => node?.[Symbol.asyncDispose](), WAIT.timeoutMs);

  test('fills the databases', async () => {
    await Promise.all([shop, billing, tiny].map((tenant) => tenant.start()));
    await Promise.all([shop.fill(DATABASE_MB * 1e6, 100_000), billing.fill(DATABASE_MB * 1e6, 100)]);
  });

  test('installs the chart', async () => {
    const profile = `--set fleet.profile=${PROFILE}`;
    if ((await node.shell('helm list --namespace etcd-ops --short')) === '') {
      await platform.createOwnNamespace();
      await platform.install('.', profile);
    } else {
      await loadProductImage(node);
      await platform.upgrade(`${profile} --set-string podAnnotations.loaded=${Date.now()}`);
    }
  });

  test('backs up all tenants at once', async () => {
    const encryption = { recipients: [AGE_KEY.recipient], identity: IDENTITY };
    await shop.apply(KEY, manifest('EtcdBackup', 'etcd', { etcd: ETCD, encryption }));
    for (const tenant of [billing, tiny]) await tenant.apply(manifest('EtcdBackup', 'etcd', { etcd: ETCD }));
    for (const tenant of [shop, billing, tiny]) await tenant.untilReady();
  });

  test('proves both by a second full', async () => {
    await inBoth(async (tenant) => {
      const revision = await tenant.store('/who', 'production');
      // The hash of a compacted database needs a table of all its keys.
      await tenant.etcdctl(`compact ${revision - 1}`);
      await tenant.run({ snapshot: {} });
      expect((await tenant.run({ prove: {} })).result).toEqual({ revision });
    });
  });

  test.for(['undelete', 'rollback'])('gets keys of both back by %s', async (kind) => {
    const prefix = kind === 'undelete' ? '/bulk/3/' : '/bulk/4/';
    await inBoth(async (tenant) => {
      const before = await tenant.contentOf(prefix);
      const revision = await platform.put(tenant.namespace, '/who', 'production');
      expect(Number(await tenant.etcdctl(`del ${prefix} --prefix`))).toBeGreaterThan(0);
      await tenant.run({ [kind]: { prefix, ...(kind === 'rollback' && { to: { revision } }) } });
      expect(await tenant.contentOf(prefix)).toEqual(before);
    });
  });

  test('restores both, and backs them up again', async () => {
    await inBoth(async (tenant) => {
      const before = await tenant.contentOf('/bulk/9/');
      const revision = await platform.put(tenant.namespace, '/who', 'production');
      await tenant.etcdctl('del /bulk/9/ --prefix');
      await tenant.run({ restore: { ...SET, to: { revision } } });
      expect(await tenant.contentOf('/bulk/9/')).toEqual(before);
      await tenant.store('/who', 'production');
    });
  });

  test('removes the old data of both, and shows health and times', async () => {
    await inBoth(async (tenant) => {
      expect(await tenant.folders()).toMatch(/before-restore-/);
      await tenant.run({ removeOldData: SET });
      expect(await tenant.folders()).toBe('member\n');
      await tenant.untilReady();
    });
    expect(await node.shell('kubectl -n tiny get etcdbackups')).toMatch(
      /AGE +HEALTHY +FROM-TIME +TO-TIME\n.* True +20\S+Z +20\S+Z\n$/,
    );
  });

  test('refuses a restore on a tight volume while etcd runs, until the old data is removed', async () => {
    const tight = new FilledTenant(platform, `tight-${Date.now().toString(36)}`);
    await tight.start({ volumeMib: 300 });
    await tight.apply(manifest('EtcdBackup', 'etcd', { etcd: ETCD }));
    await tight.store('/who', 'production');
    expect(await tight.run({ restore: SET })).toMatchObject({
      plan: { volumes: [{ capacityBytes: 300 * 2 ** 20, neededBytes: expect.any(Number) }] },
      result: { freeBytes: expect.any(Number) },
    });
    await tight.store('/who', 'restored');
    // The old copy grows as if its database had been larger, and leaves 10 MiB.
    await node.shell(`cd /var/volumes/${tight.namespace}/data/before-restore-*/member/snap
      head -c $(($(df -m --output=avail . | tail -n 1) - 10))M /dev/zero >>db`);
    const podId = async () => (await platform.podsOf(tight.namespace, 'app=etcd'))[0]!.metadata.uid;
    const before = await podId();
    expect((await tight.run({ restore: SET }, 'Failed')).message).toMatch(
      /not enough disk space.*removeOldData.*has not stopped etcd/,
    );
    await tight.run({ removeOldData: SET });
    expect(await podId()).toBe(before);
    await tight.run({ restore: SET });
    expect(await tight.etcdctl('get /who --print-value-only')).toBe('restored');
  });

  test('rehearses with a key that only reads', async () => {
    await shop.store('/who', 'production');
    await rehearsal.start();
    const { bucket, region, endpoint } = STORE;
    await rehearsal.apply(
      KEY,
      secret('reader', await addReader(node)),
      manifest('EtcdStore', 'production', {
        provider: 'S3',
        bucket,
        region,
        endpoint,
        credentials: { secretName: 'reader' },
      }),
    );
    const from = (store?: object) => ({
      restore: { ...SET, source: { store, repository: 'shop_etcd', identity: IDENTITY } },
      backupName: undefined,
    });
    expect((await rehearsal.run(from(), 'Failed')).message).toContain('rehearsal_');
    await rehearsal.run(from({ name: 'production' }));
    expect(await rehearsal.contentOf('/bulk/5/')).toEqual(await shop.contentOf('/bulk/5/'));
  });

  test("keeps production's repository from that rehearsal through an outage that costs NATS its volumes", async () => {
    // One Kubernetes cannot have a name twice, so a second fleet makes the mistake of backing the rehearsal up as production.
    await installSecondFleet(node, { shop_etcd: 'rehearsal' });
    const before = timelinesOf(node, 'shop_etcd');
    await writeFor(OUTAGE_MS * 0.75, shop, rehearsal);
    expect(await node.shell('kubectl -n second logs deployment/services --container=watcher')).toContain(
      'REPOSITORY_IN_USE',
    );

    await node.shell(`kubectl cordon ${NODE_NAME}
      kubectl -n etcd-ops delete pvc -l app.kubernetes.io/component=nats --wait=false
      kubectl -n etcd-ops delete pods --all`);
    await writeFor(OUTAGE_MS, shop, rehearsal);
    await node.shell(`kubectl uncordon ${NODE_NAME}`);

    for (const tenant of [shop, billing, tiny]) {
      await tenant.store('/who', 'production-again');
      await tenant.untilReady();
    }
    expect(timelinesOf(node, 'shop_etcd')).toEqual(before);
    const revision = await shop.store('/who', 'production');
    await shop.run({ snapshot: {} });
    expect((await shop.run({ prove: {} })).result).toEqual({ revision });
  });

  test("lets an EtcdBackup with production's name take over only on request", async () => {
    const twin = new FilledTenant(platform, `twin-${Date.now().toString(36)}`);
    const repository = `${twin.namespace}_etcd`;
    // Here the second fleet plays production.
    await Promise.all([twin.start(), installSecondFleet(node, { [repository]: 'tiny' })]);
    await eventually(() => expect(timelinesOf(node, repository)).toHaveLength(1), WAIT);
    const before = timelinesOf(node, repository);
    await twin.apply(manifest('EtcdBackup', 'etcd', { etcd: ETCD }));
    await twin.untilTold('etcd-ops.io/take-over=');

    await node.shell('kubectl -n second scale deployment/services --replicas=0');
    await writeFor(OUTAGE_MS, tiny, twin);
    expect(timelinesOf(node, repository)).toEqual(before);

    await node.shell(/`(kubectl [^`]*take-over=[^`]*)`/.exec(await twin.untilTold('etcd-ops.io/take-over='))![1]!);
    await eventually(() => expect(timelinesOf(node, repository)).toHaveLength(2), WAIT);
  });

  test('fails work beyond a volume once, names the value, and goes on when that is raised', async () => {
    const resize = (size: string) =>
      platform.upgrade(`--set fleet.spoolSize.uploader=${size},fleet.spoolSize.restorer=${size}`);
    const failedFulls = async (): Promise<number> => {
      const log = await node.shell(
        `kubectl -n etcd-ops logs --container=uploader --tail=-1 -l 'app.kubernetes.io/component in (uploader,services)'`,
      );
      return log.split('\n').filter((line) => /task-failed.*shop_etcd.*SPOOL_FULL/.test(line)).length;
    };
    const [prefix, before] = ['/bulk/6/', await shop.contentOf('/bulk/6/')];
    await resize(`${DATABASE_MB / 2}M`);
    await inBoth(async (tenant) => void (await tenant.etcdctl(`del ${prefix} --prefix`)));
    expect((await shop.run({ snapshot: {} }, 'Failed')).message).toContain('fleet.spoolSize.uploader');
    for (const work of [{ prove: {} }, { undelete: { prefix } }]) {
      expect((await shop.run(work, 'Failed')).message).toContain('fleet.spoolSize.restorer');
    }
    await shop.untilTold('fleet.spoolSize.uploader');
    await shop.untilTold('fleet.spoolSize.restorer');
    await tiny.store('/who', 'production');
    await tiny.run({ snapshot: {} });
    await tiny.run({ prove: {} });
    await shop.store('/who', 'production');
    expect(await failedFulls()).toBe(1);

    // An undelete unpacks its database twice, so this size is enough for only one tenant at a time.
    await resize(`${DATABASE_MB * 3}M`);
    await inBoth(async (tenant) => void (await tenant.run({ undelete: { prefix } })));
    expect(await shop.contentOf(prefix)).toEqual(before);
    await platform.until(shop.backup, (status) => !JSON.stringify(status).includes('fleet.spoolSize'));
    await resize('64Gi');
  });
});
