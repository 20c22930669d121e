import type { Instance } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { unableMachinesOf } from './unable-machines.ts';

function instance(machine: string, service: string, known: Partial<Instance>): Instance {
  return { version: 1, machine, service, unable: [], able: [], queues: [], failedTasks: [], recipients: [], ...known };
}

test('a machine is named with those of its services whose work another can do', () => {
  const cause = { since: '2026-11-20T06:00:00Z', failure: { code: 'ETCD_TLS', message: 'refused' } };
  const unable = [{ cluster: 'prod', ...cause }];
  const second = ['watcher', 'watcher', 'uploader', 'restorer'].map((service) => instance('two', service, { unable }));
  const first = ['watcher', 'uploader'].map((service) => instance('one', service, { able: ['prod'] }));
  expect(unableMachinesOf('prod', [...first, ...second])).toEqual({
    unableMachines: [{ host: 'two', services: ['uploader', 'watcher'], ...cause }],
  });
  expect(unableMachinesOf('other', [...first, ...second])).toEqual({});
  expect(unableMachinesOf('prod', second)).toEqual({});
});
