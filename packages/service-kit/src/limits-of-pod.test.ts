import { expect, test } from 'vitest';
import { baseSettings } from './config/base-settings.ts';
import { loadServiceConfig } from './config/load-config.ts';
import { limitsOfPod } from './limits-of-pod.ts';

const MIB = 2 ** 20;

function limitsOf(service: string, spool: string, ephemeral: string) {
  const variables = { ETCD_OPS_SPOOL_SIZE_LIMIT: spool, ETCD_OPS_EPHEMERAL_STORAGE_LIMIT: ephemeral };
  return limitsOfPod(service, loadServiceConfig(variables, baseSettings), 512 * MIB);
}

test.for([
  ['restorer', '1.5Gi', '99000000000', 1_536 * MIB, 'fleet.spoolSize.restorer.'],
  ['uploader', '64Gi', '1073741824', 974 * MIB, 'fleet.resources.uploader.limits.ephemeral-storage.'],
  ['operator', '9G', '0', 9e9, 'operator.spoolSize.'],
] as const)('the %s with %s and %s is held to the lower limit', ([service, spool, ephemeral, bytes, value]) => {
  expect(limitsOf(service, spool, ephemeral)).toMatchObject({
    volume: { bytes, advice: { en: expect.stringContaining(value) } },
    memory: { bytes: 512 * MIB },
  });
});

test('a service outside of a pod has no such limits, and a wrong size is refused', () => {
  expect(limitsOf('restorer', '', '')).toBeUndefined();
  expect(() => limitsOf('restorer', '64m', '')).toThrow('ETCD_OPS_SPOOL_SIZE_LIMIT: must be a size');
});
