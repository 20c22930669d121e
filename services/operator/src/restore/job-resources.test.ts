import { expect, test } from 'vitest';
import { jobResources } from './job-resources.ts';

test.for([
  [undefined, '8Gi', '1Gi'],
  [3e8, '8Gi', '1Gi'],
  [2e9, '8Gi', '1907Mi'],
  [2e9, undefined, '1907Mi'],
  [2e9, '1536Mi', '1536Mi'],
  [2e9, '512Mi', '1Gi'],
] as const)('the Job for %s bytes of an etcd with the limit %s may use %s', ([bytes, memory, expected]) => {
  expect(jobResources({ resources: { limits: { memory } } }, bytes).limits.memory).toBe(expected);
});
