import { expect, test } from 'vitest';
import { BACKUPS, type EtcdBackup } from '../resources/etcd-backup.ts';
import { operatorSettings } from '../settings.ts';
import { resolveEndpoints, withAcceptedEndpoints } from './endpoints-of.ts';

interface Situation {
  setting?: string;
  endpoint?: string;
  registered?: readonly string[];
  accepted?: { reason: string; observedGeneration: number };
}

const REGISTERED = ['http://10.0.0.1:2379'];
const ACCEPTED = { reason: 'Registered', observedGeneration: 2 };

test.for<[string, boolean, Situation]>([
  ['a new outside endpoint', false, {}],
  ['a new outside endpoint, with the setting', true, { setting: 'true' }],
  ['an endpoint that is backed up', true, { registered: REGISTERED }],
  ['an endpoint that was backed up before NATS lost its data', true, { accepted: ACCEPTED }],
  [
    'an endpoint that is backed up, after an explicit false',
    false,
    { setting: 'false', registered: REGISTERED, accepted: ACCEPTED },
  ],
  ['another host', false, { endpoint: '10.0.0.2:2379', registered: REGISTERED }],
  ['another port', false, { endpoint: '10.0.0.1:2479', registered: REGISTERED }],
  ['an endpoint of an edited spec', false, { accepted: { ...ACCEPTED, observedGeneration: 1 } }],
  [
    'an endpoint of a suspended spec, which nothing has checked',
    false,
    { accepted: { ...ACCEPTED, reason: 'Suspended' } },
  ],
  ['a Service of another namespace', false, { endpoint: 'etcd.bank.svc:2379', accepted: ACCEPTED }],
])('%s is allowed: %s', async ([, isAllowed, { setting, endpoint = '10.0.0.1:2379', registered, accepted }]) => {
  const backup = {
    metadata: { namespace: 'shop', name: 'etcd', generation: 2 },
    spec: BACKUPS.spec.parse({ etcd: { endpoints: [endpoint] } }),
    status: { conditions: accepted === undefined ? [] : [{ type: 'Accepted', status: 'True', ...accepted }] },
  } as EtcdBackup;
  const rules = {
    operatorNamespace: 'etcd-ops',
    operatorOutsideEndpoints: operatorSettings.shape.operatorOutsideEndpoints.parse(setting),
    hasNamespace: async () => false,
  };
  const outcome = await resolveEndpoints(backup, withAcceptedEndpoints(rules, backup, registered)).catch(
    (error: unknown) => error,
  );
  expect(outcome).toMatchObject(isAllowed ? [`http://${endpoint}`] : { reason: 'EndpointNotAllowed' });
});
