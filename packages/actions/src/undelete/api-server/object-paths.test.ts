import { KubernetesError } from '@etcd-ops/kubernetes/api';
import { expect, test } from 'vitest';
import { refusalInPlan } from './object-paths.ts';

test('a plan leaves out an object that is forbidden, but fails while the API server sheds load', () => {
  expect(refusalInPlan(new KubernetesError(403, 'forbidden')).status).toBe(403);
  expect(() => refusalInPlan(new KubernetesError(429, 'try later'))).toThrow('too many requests');
});
