import { MemoryEtcd } from '@etcd-ops/actions/undelete/testing';
import { expect, test } from 'vitest';
import { withMomentWord } from './at-options.ts';
import { findKubernetes } from './find-kubernetes.ts';
import { typeAt } from './testing/type-at.ts';

async function momentOf(line: string): Promise<object> {
  const { options, argument } = await typeAt(...line.split(' '));
  const { revision, timeline, time } = await withMomentWord(options, argument);
  return { revision, timeline, time };
}

test.for([
  ['latest', {}],
  ['7', { revision: 7 }],
  ['7@2', { revision: 7, timeline: 2 }],
  ['7 --timeline 2', { revision: 7, timeline: 2 }],
  ['2026-11-20T06:00:00Z', { time: Date.parse('2026-11-20T06:00:00Z') }],
] as const)('`at %s` shows the moment %j', async ([line, moment]) => {
  expect(await momentOf(line)).toEqual(moment);
});

test.for([
  'live',
  '7 --revision 8',
  '7 --before-delete-namespace shop',
  '7@2 --timeline 3',
  '7@2 --from-file a',
  '2026-11-20T06:00:00Z --data-dir a',
])('`at %s` names no single moment of the backups, and is refused', async (line) => {
  await expect(momentOf(line)).rejects.toThrow(/cannot be given together|only states that are in the backups/);
});

test.for([
  [['/a'], '/registry', '/a'],
  [['/a', '/ab'], '/ab/', '/ab'],
  [['/a', '/registry'], '/registry', '/registry'],
  [['/a', '/ab'], '/registry', undefined],
  [['/ab'], '/a', undefined],
] as const)('of the clusters %j, --registry-prefix %s shows %s', async ([prefixes, given, shown]) => {
  const etcd = new MemoryEtcd();
  for (const prefix of prefixes) etcd.set({ [`${prefix}/namespaces/default`]: '{"kind":"Namespace"}' });
  const found = await findKubernetes({ ...etcd.moment(etcd.revision), timeMs: undefined }, [given]);
  expect(typeof found === 'string' ? found : undefined).toBe(shown);
});
