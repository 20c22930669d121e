import { Agent } from 'node:http';
import { Duplex } from 'node:stream';
import { addRoute } from '@etcd-ops/etcd-client';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ModelEtcd, outcomeOf, peerUrlOf } from '../members/testing/model-etcd.ts';
import { findNewCluster } from './new-cluster.ts';

const HOSTS = [1, 2, 3];
const WANTED = {
  clusterId: 0x1an,
  members: HOSTS.map((host) => ({ name: `m${host}`, peerUrls: [peerUrlOf(host)] })),
  startRevision: 100,
};

function listing(clusterId: string, clientURLs: string[]): string {
  const body = JSON.stringify([{ name: 'm1' }, { name: 'm2', clientURLs }]);
  return `HTTP/1.1 200 OK\r\nX-Etcd-Cluster-Id: ${clusterId}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
}

/** What an etcd without a quorum answers on its peer URL. Only one that has had a quorum lists client URLs. */
const ANSWERS = {
  fresh: listing('1a', []),
  used: listing('1a', ['http://m2.invalid:2379']),
  old: listing('1b', ['http://m2.invalid:2379']),
  mute: '',
};
type Peer = keyof typeof ANSWERS | 'off';

/** Lets the hosts answer on their peer URLs until the test ends. */
function answerAs(peers: readonly Peer[], onAsked = (): void => undefined): void {
  for (const [index, peer] of peers.entries()) {
    const probe = async () => (peer === 'off' ? 'refuses' : 'listens');
    const route = addRoute(peerUrlOf(index + 1), { socketPath: `/dev/null/${peer}`, probe });
    onTestFinished(() => route[Symbol.dispose]());
  }
  const connect = vi.spyOn(Agent.prototype, 'createConnection').mockImplementation(({ socketPath }) => {
    const [, answer] = Object.entries(ANSWERS).find(([peer]) => socketPath === `/dev/null/${peer}`) ?? [];
    onAsked();
    const socket = new Duplex({
      read: () => undefined,
      write(_chunk, _encoding, done) {
        if (answer) this.push(answer);
        else this.push(null);
        done();
      },
    });
    return Object.assign(socket, { setTimeout: () => socket });
  });
  onTestFinished(() => connect.mockRestore());
}

async function stateOf({ context: { access, signal } }: ModelEtcd): Promise<string> {
  let state: string | undefined;
  const outcome = await outcomeOf(async () => (state = await findNewCluster(WANTED, access, signal)));
  return state ?? outcome;
}

const withoutAnswers = (): ModelEtcd => new ModelEtcd(HOSTS.map(() => ({ state: 'lost' })));

test.for<[Peer[], state: string]>([
  [['off', 'off', 'off'], 'absent'],
  [['off', 'off', 'fresh'], 'starting'],
  [['mute', 'fresh', 'off'], 'starting'],
  [['off', 'used', 'off'], 'over'],
  [['fresh', 'used', 'mute'], 'over'],
  [['old', 'off', 'off'], 'absent'],
  [['fresh', 'old', 'used'], 'absent'],
  [['off', 'mute', 'off'], 'DATA_DIR_IN_USE'],
])('where no client is answered and the peers are %j, the new cluster is: %s', async ([peers, state]) => {
  using etcd = withoutAnswers();
  answerAs(peers);
  expect(await stateOf(etcd)).toBe(state);
});

test('a cluster that finds its first quorum while its peers are asked is not taken for one that has lost it', async () => {
  using etcd = Object.assign(withoutAnswers(), { clusterId: WANTED.clusterId });
  answerAs(['used', 'used', 'off'], () => {
    for (const member of etcd.members) member.state = 'runs';
  });
  expect(await stateOf(etcd)).toBe('running');
});
