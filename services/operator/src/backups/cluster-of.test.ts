import { describe, expect, test } from 'vitest';
import { BACKUPS, type EtcdBackup } from '../resources/etcd-backup.ts';
import { STORES, type EtcdStore } from '../resources/etcd-store.ts';
import { resolveCluster } from './cluster-of.ts';

const SECRETS: Record<string, string[]> = {
  issued: ['ca.crt', 'tls.crt', 'tls.key'],
  public: ['tls.crt', 'tls.key'],
  authority: ['ca.crt'],
  half: ['tls.crt'],
  root: ['password'],
};

function declare(spec: object, { namespace = 'shop', name = 'etcd', outside = true, ofStore = {} } = {}) {
  const metadata = { namespace, name, uid: 'uid', resourceVersion: '1' };
  const store = { provider: 'S3', bucket: 'backups', credentials: { secretName: 'store' }, ...ofStore };
  return resolveCluster({
    backup: { metadata, spec: BACKUPS.spec.parse({ etcd: { service: { name: 'etcd' } }, ...spec }) } as EtcdBackup,
    store: { metadata: { ...metadata, namespace: 'etcd-ops' }, spec: STORES.spec.parse(store) } as EtcdStore,
    settings: {
      operatorNamespace: 'etcd-ops',
      operatorOutsideEndpoints: outside,
      operatorEventBytesMax: 1 << 20,
      hasNamespace: async (one) => ['shop', 'bank', 'local'].includes(one),
    },
    keysOf: async (secretName) => SECRETS[secretName],
  });
}

test('a Service is all that a backup needs', async () => {
  expect(await declare({})).toMatchObject({
    name: 'shop_etcd',
    endpoints: ['http://etcd.shop.svc:2379'],
    store: { credentials: { directory: 'secret://etcd-ops/store' } },
    snapshots: { schedule: '@daily', codec: 'zstd', deltaPeriodMs: 10_000 },
    retention: { pointInTimeWindowMs: 7 * 86_400_000 },
    defrag: { enabled: false },
  });
});

test('every setting reaches the cluster', async () => {
  const cluster = await declare({
    deltaPeriod: '0s',
    timezone: 'Asia/Shanghai',
    retention: { keepDaily: 14, keepWithin: '1d12h' },
    maintenance: { defrag: {}, compaction: { keep: '1.5h' } },
    proof: { enabled: false },
  });
  expect(cluster).toMatchObject({
    snapshots: { deltaPeriodMs: 0 },
    timezone: 'Asia/Shanghai',
    retention: { keepDaily: 14, keepWithinMs: 36 * 3_600_000 },
    defrag: { enabled: true },
    compaction: { keepMs: 5_400_000 },
    proof: { enabled: false },
  });
});

const ENCRYPTION = { recipients: ['age1dkz87g2keu3rt4lnx2aga9yjsh7dj7vzqyzczvu074a790d49d5se3pvla'] };

test.for([
  [{}, {}, {}],
  [{ encrypt: false }, {}, { encrypt: false }],
  [{}, { encrypt: false }, { encrypt: false }],
  [{ encrypt: false }, { encryption: ENCRYPTION }, { encryption: ENCRYPTION }],
  [{ encryption: ENCRYPTION }, { encrypt: false }, { encryption: ENCRYPTION }],
] as const)('%j in a store with %j is backed up with %j', async ([spec, ofStore, expected]) => {
  const { encrypt, encryption } = await declare(spec, { ofStore });
  expect({ encrypt, encryption }).toEqual(expected);
});

test('names that a dash would join differ', async () => {
  const [one, other] = await Promise.all([
    declare({}, { namespace: 'a-b', name: 'c' }),
    declare({}, { namespace: 'a', name: 'b-c' }),
  ]);
  expect(one.name).not.toBe(other.name);
});

describe('certificates', () => {
  const tlsOf = async (tls: object) => (await declare({ etcd: { service: { name: 'etcd' }, tls } })).tls;

  test('the keys that a Secret has are used', async () => {
    expect(Object.keys((await tlsOf({ secretName: 'issued' }))!)).toEqual(['caFile', 'certFile', 'keyFile']);
    expect(await tlsOf({ secretName: 'authority' })).toEqual({ caFile: 'secret://shop/authority/ca.crt' });
    expect(await tlsOf({ secretName: 'public', ca: { secretName: 'authority' } })).toEqual({
      caFile: 'secret://shop/authority/ca.crt',
      certFile: 'secret://shop/public/tls.crt',
      keyFile: 'secret://shop/public/tls.key',
    });
  });

  test.for([
    ['half', 'no value for the key tls.key'],
    ['root', 'none of the keys'],
    ['absent', 'no Secret absent'],
  ])('the Secret %s is refused', async ([secretName, message]) => {
    await expect(tlsOf({ secretName })).rejects.toThrow(message);
  });
});

test.for([
  [{ schedule: '61 * * * *' }, /^schedule: /],
  [{ deltaPeriod: '40d' }, /^deltaPeriod: /],
  [{ timezone: 'Mars/Olympus' }, /no time zone/],
  [{ encryption: { recipients: ['age1typo'] } }, /^encryption\.recipients: /],
  [{ etcd: { endpoints: ['http://10.0.0.1:2379'], tls: {} } }, /would not use the certificates/],
] as const)('%j is refused with its field', async ([spec, message]) => {
  await expect(declare(spec)).rejects.toThrow(message);
});

test.for([
  ['etcd-0.etcd.shop.svc.cluster.local:2379', true, true],
  ['10.0.0.1:2379', true, false],
  ['[fd00::1]:2379', true, false],
  ['etcd.example.com:2379', true, false],
  ['etcd.shop.svc.example.com:2379', true, false],
  ['etcd.bank.svc:2379', false, false],
  ['ETCD.Bank.SVC.cluster.local.:2379', false, false],
  ['10-0-0-1.bank.pod:2379', false, false],
  ['etcd.bank:2379', false, false],
  ['etcd-0.etcd.bank:2379', false, false],
  ['client.tcp.etcd.bank:2379', false, false],
  ['etcd-0.shop.svc.bank:2379', false, false],
  ['etcd-0.shop.svc.bank.svc:2379', false, false],
  ['etcd-0.etcd.bank.:2379', true, false],
  ['etcd-0.etcd.shop:2379', true, false],
  ['etcd.shop.svc.cluster.local:2379', true, true],
  ['nats:4222', false, false],
] as const)('%s is allowed: %s; without outside endpoints: %s', async ([endpoint, ...expected]) => {
  const isAllowed = (outside: boolean) =>
    declare({ etcd: { endpoints: [endpoint] } }, { outside }).then(
      () => true,
      (error: unknown) => (expect(error).toMatchObject({ reason: 'EndpointNotAllowed' }), false),
    );
  expect([await isAllowed(true), await isAllowed(false)]).toEqual(expected);
});
