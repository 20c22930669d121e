import { expect, test } from 'vitest';
import { cleanManifest } from './clean-manifest.ts';
import type { JsonObject } from './stored-object.ts';

const JOB = { selector: { a: 'b' }, template: { metadata: { labels: { 'job-name': 'a', app: 'web' } } } };
const mounted = (...names: string[]): JsonObject => {
  const volumes = names.map((name) => ({ name }));
  return { volumes, containers: [{ volumeMounts: volumes }] };
};

test.for<[apiVersion: string, kind: string, spec: JsonObject, cleaned: JsonObject | 'the same']>([
  ['v1', 'Service', { clusterIP: 'None', clusterIPs: ['None'] }, 'the same'],
  ['v1', 'Service', { clusterIP: '10.0.0.1', ports: [{ port: 80, nodePort: 30_001 }] }, { ports: [{ port: 80 }] }],
  ['a.io/v1', 'Service', { clusterIP: '10.0.0.1' }, 'the same'],
  ['batch/v1', 'Job', JOB, { template: { metadata: { labels: { app: 'web' } } } }],
  ['batch/v1', 'Job', { ...JOB, manualSelector: true }, 'the same'],
  ['v1', 'Pod', { nodeName: 'a', ...mounted('kube-api-access-a', 'data') }, mounted('data')],
  ['v1', 'PersistentVolumeClaim', { volumeName: 'disk' }, 'the same'],
  [
    'v1',
    'PersistentVolume',
    { claimRef: { name: 'a', uid: 'old' } },
    { claimRef: { name: 'a', uid: '', resourceVersion: '' } },
  ],
])(
  'a manifest of %s %s keeps what a person chose, and drops what was assigned (%#)',
  ([apiVersion, kind, spec, cleaned]) => {
    const finalizers = ['kubernetes.io/pv-protection', 'a.io/own'];
    expect(
      cleanManifest({ apiVersion, kind, metadata: { name: 'a', uid: 'old', finalizers }, spec, status: {} }),
    ).toEqual({
      apiVersion,
      kind,
      metadata: { name: 'a', finalizers: ['a.io/own'] },
      spec: cleaned === 'the same' ? spec : cleaned,
    });
  },
);
