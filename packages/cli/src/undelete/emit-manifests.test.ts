import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { decodeKey, type DecodedKey } from '@etcd-ops/undo/undelete';
import { afterEach, expect, test, vi } from 'vitest';
import { emitManifests } from './emit-manifests.ts';
import { withTerminal } from './testing/terminal.ts';

afterEach(() => void vi.restoreAllMocks());

test('warns of manifests with fields that only a newer Kubernetes knows', async () => {
  const written = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const) {
    vi.spyOn(process[stream], 'write').mockImplementation((text) => {
      written[stream] += String(text);
      return true;
    });
  }
  const saved = [
    priorityClass('known', {}, []),
    priorityClass('status', { status: { '?7': [0] } }, ['status.?7']),
    priorityClass('newer', { '?9': [0] }, ['?9']),
  ];
  await emitManifests(saved, { generated: false });
  expect(written.stdout.match(/^ {2}name: .+$/gm)).toEqual(['  name: known', '  name: newer', '  name: status']);
  expect(written.stderr).toMatch(
    /^etcd-ops: kubectl will reject these manifests, .*\n {2}priorityclasses\/newer \(\?9\)\n$/,
  );
  written.stderr = '';
  await emitManifests(saved.slice(0, 2), { generated: false });
  expect(written.stderr).toBe('');
});

test.for(['k8s:enc:aescbc:v1:key1:bytes', 'no object'])('the manifests lack %j, which is a failure', async (value) => {
  using _terminal = withTerminal();
  const pair = { key: Buffer.from('/registry/secrets/shop/a'), value: Buffer.from(value), modRevision: 5, lease: 0n };
  await expect(emitManifests([decodeKey(pair, ['/registry'])], { generated: false })).rejects.toThrow(
    'are missing 1 key',
  );
});

function priorityClass(name: string, fields: JsonObject, unknownFields: string[]): DecodedKey {
  const [apiVersion, kind] = ['scheduling.k8s.io/v1', 'PriorityClass'];
  const kindPrefix = '/registry/priorityclasses/';
  return {
    key: Buffer.from(kindPrefix + name),
    value: Buffer.from(name),
    modRevision: 5,
    lease: 0n,
    location: { plural: 'priorityclasses', group: 'scheduling.k8s.io', kind, name, kindPrefix, namespace: undefined },
    stored: {
      form: 'protobuf',
      apiVersion,
      kind,
      unknownFields,
      object: { apiVersion, kind, metadata: { name }, ...fields },
    },
  };
}
