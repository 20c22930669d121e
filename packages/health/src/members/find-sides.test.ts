import type { EtcdMember } from '@etcd-ops/etcd-client';
import { expect, test } from 'vitest';
import { assessCluster } from './assess-cluster.ts';
import { sidesOf, type ListingLink } from './find-sides.ts';
import { memberName } from './member-facts.ts';
import { compareSides } from './side-writes.ts';
import { sampleFacts } from '../testing/sample-members.ts';
import { describeAdvice } from './way-out.ts';

const facts = sampleFacts([{}, {}, {}]);

/** The member with this number, which lists those of `listed`. Without a revision it serves no consistent read. */
function link(number: number, listed: number[], { revision = 0, clusterId = 9n } = {}): ListingLink {
  const { endpoint, status } = facts.endpoints[number - 1]!;
  const list = listed.map((one) => {
    const { id, name, peerUrls, clientUrls, isLearner } = facts.members[one - 1]!;
    return { id, name, peerUrls, clientUrls, isLearner };
  });
  const read = revision === 0 ? {} : { readRevision: revision };
  return { client: {} as EtcdMember, list, facts: { endpoint, status: { ...status!, clusterId }, ...read } };
}

function inEachOrder<One>([a, b, c]: One[]): One[][] {
  return [
    [a, b, c],
    [a, c, b],
    [b, a, c],
    [b, c, a],
    [c, a, b],
    [c, b, a],
  ] as One[][];
}

const forced = [
  link(1, [1], { revision: 28 }),
  link(2, [1, 2, 3], { revision: 9 }),
  link(3, [1, 2, 3], { revision: 9 }),
];

test.each([
  ['a forced new cluster', forced, [['m1'], ['m2', 'm3']], []],
  [
    'a member that runs as a cluster of its own',
    [
      link(1, [1, 2, 3], { revision: 9 }),
      link(2, [1, 2, 3], { revision: 9 }),
      link(3, [3], { revision: 1, clusterId: 5n }),
    ],
    [['m1', 'm2'], ['m3']],
    [],
  ],
  [
    'a removed member that still runs',
    [link(1, [1, 2], { revision: 9 }), link(2, [1, 2], { revision: 9 }), link(3, [1, 2, 3])],
    [],
    ['m3'],
  ],
  [
    'a member that is cut off and has an old list',
    [link(1, [1, 2, 3], { revision: 9 }), link(2, [1, 2, 3], { revision: 9 }), link(3, [2, 3])],
    [],
    [],
  ],
  [
    'two clusters that have nothing to do with each other',
    [link(1, [1, 2], { revision: 9 }), link(2, [1, 2], { revision: 9 }), link(3, [3], { revision: 4, clusterId: 5n })],
    [],
    [],
  ],
])('%s, in each order of the endpoints', (_, links, sides, removed) => {
  for (const order of inEachOrder(links)) {
    const found = sidesOf(order);
    expect(found.sides.map(({ side }) => side.members.map(memberName))).toEqual(sides);
    expect(found.removed.map(memberName)).toEqual(removed);
  }
});

test('two clusters with the same peer URLs in different networks are no split', () => {
  const [one, other] = [link(1, [1, 2, 3], { revision: 9 }), link(2, [1, 2, 3], { revision: 4, clusterId: 5n })];
  const forwarded = [one, other].map((own, index) => ({
    ...own,
    facts: { ...own.facts, endpoint: `http://gate:${index}` },
  }));
  expect(sidesOf(forwarded).sides).toEqual([]);
});

test('of a split, no member is called damaged, and each side is offered with its command', () => {
  const sides = sidesOf(forced).sides.map(({ side }) => side);
  const cluster = assessCluster({ ...facts, sides, members: sides.flatMap(({ members }) => members) });
  expect(cluster.members.map(({ sound }) => sound.value)).toEqual(['unknown', 'unknown', 'unknown']);
  expect([cluster.leader.value, cluster.equal.value, cluster.writable.value]).toEqual(['no', 'no', 'unknown']);
  expect(cluster.advice.map(({ problem, command }) => [problem, command])).toEqual([['split', undefined]]);
  const { en } = describeAdvice(cluster.advice[0]!);
  expect(en).toContain('two separate clusters that have the same ID: m1 and m2+m3');
  expect(en).toContain('stop etcd on m2, m3, and run: `etcd-ops recover member m2 m3 --peer-urls');
  expect(en).toContain('stop etcd on m1, and run: `etcd-ops recover member m1`');
});

test('the writes of each side begin where their rows first differ', () => {
  const side = (after: number, keys: string, revision = after + keys.length) => ({
    revision,
    rows: keys.split('').map((key) => ({ digest: key, keys: [key] })),
  });
  expect(compareSides(1, [side(1, 'abxyz'), side(1, 'ab')])).toEqual([
    { since: 3, isExact: true, revisions: 3, keys: ['x', 'y', 'z'], hasMoreKeys: false },
    { since: 3, isExact: true, revisions: 0, keys: [], hasMoreKeys: false },
  ]);
  expect(compareSides(50, [side(50, 'x'), side(50, 'y')])).toMatchObject([
    { since: 50, isExact: false },
    { keys: ['y'] },
  ]);
  // The reading of one side has ended before a difference showed.
  expect(compareSides(1, [side(1, 'abx'), side(1, 'a', 9)])).toBeUndefined();
});
