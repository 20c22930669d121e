import type { ChangeNote, NotedEntry } from '@etcd-ops/kubernetes/objects';
import { expect, test } from 'vitest';
import { HistoryFolder } from './fold-history.ts';

interface Write extends ChangeNote {
  version?: number;
  second?: number;
  metadata?: object;
}

function put(path: string, { version = 2, second = 0, metadata = {}, ...note }: Write = {}): NotedEntry {
  const value = Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata }));
  return { key: Buffer.from(`/registry/${path}`), put: { version, value }, reachedMs: second * 1_000, note } as never;
}

const deletion = (path: string): NotedEntry => ({ ...put(path), put: undefined, note: undefined });
const fields = (...paths: string[]): ChangeNote => ({ fields: paths.map((path) => ({ path })) as never });

/** Returns the paths of the entries that are shown, and the lines that count the others. */
function folded(entries: readonly NotedEntry[]): string[] {
  const folder = new HistoryFolder();
  const lines = entries.flatMap((entry) => {
    const { isShown, before } = folder.next(entry);
    return [before?.en ?? [], isShown ? entry.key.toString().replace('/registry/', '') : []].flat();
  });
  return [...lines, ...folder.end().map(({ en }) => en)].map((line) => line.trim().replace(/; --show-all.*/, ''));
}

test('shows what people changed, and counts the routine of controllers', () => {
  const entries = [
    put('deployments/shop/web', { managers: ['kubectl-edit'], ...fields('spec.replicas') }),
    put('deployments/shop/web', { managers: ['kube-controller-manager'], ...fields('metadata.annotations') }),
    put('deployments/shop/web', fields('status.replicas')),
    put('events/shop/web.1', { version: 1, managers: ['an-operator'] }),
    put('serviceaccounts/shop/default', { version: 1 }),
    put('secrets/shop/sh.helm.release.v1.web.v2', { version: 1, managers: ['helm'] }),
    put('secrets/shop/sh.helm.release.v1.web.v2', { managers: ['helm'] }),
  ];
  expect(folded(entries)).toEqual([
    'deployments/shop/web',
    'secrets/shop/sh.helm.release.v1.web.v2',
    'Not shown: 5 changes by controllers, such as events, pods and status',
  ]);
});

test('shows the deletion of a pod only if it was seen without a controller', () => {
  const ownerReferences = [{ kind: 'ReplicaSet', name: 'web', uid: 'u', controller: true }];
  const entries = [
    put('pods/shop/web-1', { version: 1, metadata: { ownerReferences } }),
    put('pods/shop/debug', { version: 1 }),
    deletion('pods/shop/web-1'),
    deletion('pods/shop/debug'),
  ];
  expect(folded(entries)).toEqual(['pods/shop/debug', 'pods/shop/debug', expect.stringContaining('2 changes')]);
});

test('shows three of a run of like changes, and a pause begins another run', () => {
  const entries = [0, 1, 2, 3, 4, 60].map((second) => put(`configmaps/shop/${second}`, { version: 1, second }));
  expect(folded(entries).map((line) => line.replace('configmaps/shop/', ''))).toEqual([
    '0',
    '1',
    '2',
    '... and 2 more like these',
    '60',
  ]);
  expect(folded(entries.slice(0, 4)).at(-1)).toBe('... and 1 more like these');
});
