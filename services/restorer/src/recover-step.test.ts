import { spawnSync } from 'node:child_process';
import { restoreOptionsShape, type ClusterSpec, type RestoreTask } from '@etcd-ops/bus';
import type { RestorePlan } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { recoverStep } from './recover-step.ts';
import type { TaskPlan } from './restore-plan.ts';

interface Scene {
  hosts?: string[];
  size?: number;
  hasOtherMembers?: boolean;
  authEnabled?: boolean;
  deltas?: object[];
  shell?: string;
  hostsWithoutSsh?: string[];
  task?: Partial<RestoreTask>;
  spec?: object;
}

const COMPOSE = 'docker compose -p fleet exec -T restorer';
const AUTH = { username: 'reader', passwordFile: '/reader' };
const TLS = { caFile: '/ca', certFile: '/cert', keyFile: '/key' };
const FAR = { name: 'far', store: { provider: 'S3', bucket: 'far', credentials: { file: '/s3.json' } } };

function lineOf(scene: Scene): string | undefined {
  const { hosts = ['a.invalid', 'b.invalid'], size = hosts.length, authEnabled = false, deltas = [] } = scene;
  const members = hosts.map((host, index) => ({ spec: { peerUrls: [`http://${host}:${2380 + index}`] } }));
  const task = { cluster: 'prod', to: { kind: 'latest' }, dataDirs: [{ dataDir: '/restored/a' }], ...scene.task };
  const plan = { ...scene, members: { members, initialCluster: Array.from({ length: size }) } };
  const restored = { revision: 7, timeline: 2, deltas, full: { key: 'the-full', manifest: { authEnabled } } };
  const spec = { store: { provider: 'Local', bucket: '/backups' }, destinations: [FAR], ...scene.spec };
  const access = { ...scene, spec: spec as unknown as ClusterSpec, identityFiles: ['/key.txt'] };
  return recoverStep(task as RestoreTask, plan as unknown as TaskPlan, restored as RestorePlan, access)?.line;
}

test.for<[Scene, boolean]>([
  [{ hosts: ['a.invalid'] }, true],
  [{ hosts: ['localhost.invalid', 'not-localhost'] }, true],
  [{ hosts: ['a.invalid'], hasOtherMembers: true }, false],
  [{ size: 3 }, false],
  [{ hostsWithoutSsh: ['b.invalid'] }, false],
  [{ hostsWithoutSsh: ['c.invalid'] }, true],
  [{ task: { snapshotFile: true } }, false],
  ...['a.invalid', 'localhost', '127.0.0.1', '0.0.0.0', '[::1]', '[::]', '-option', ''].map(
    (host): [Scene, boolean] => [{ hosts: ['a.invalid', host] }, false],
  ),
])('a restore with %j gets a command that replaces the data of its hosts: %s', ([scene, expected]) => {
  expect(lineOf(scene) !== undefined).toBe(expected);
});

test('the command names the restored state, all hosts, the store and its key', () => {
  expect(lineOf({ task: { safeBump: true, markCompacted: true, clearAlarms: true }, spec: { auth: AUTH } })).toBe(
    'etcd-ops recover cluster --cluster-name prod --revision 7 --timeline 2 --ssh a.invalid,b.invalid ' +
      '--storage-provider Local --bucket /backups --identity-file /key.txt --yes </dev/null',
  );
});

const PASSED: [Scene, string][] = [
  [{ task: { leases: 'keep', leaseUnknownTtlSeconds: 9 } }, '--leases keep --lease-unknown-ttl 9s'],
  [{ task: { bumpRevision: 5, onlyPrefix: ['a b', 'c'] } }, "--bump-revision 5 --only-prefix 'a b' --only-prefix c"],
  [{ task: { keepHistory: 0, quotaBackendBytes: -1 } }, '--keep-history 0 --quota-backend-bytes -1'],
  [{ task: { skipHashCheck: true } }, '--skip-hash-check'],
  [{ task: { passwordHashes: { root: 'the hash' } } }, '--keep-password root=/restored/a --ssh'],
  [{ task: { destination: 'far' } }, '--storage-provider S3 --bucket far --store-credentials-file /s3.json'],
  [{ task: { initialCluster: 'a=url' }, hasOtherMembers: true }, '--initial-cluster a=url'],
  [{ task: { to: { kind: 'snapshot', key: 'name' } } }, 'prod --snapshot the-full --ssh'],
  [{ task: { to: { kind: 'snapshot', key: 'pin' } }, deltas: [{}] }, 'prod --revision 7 --timeline 2 --ssh'],
  [{ spec: { identityFile: '/own.txt' } }, '--identity-file /key.txt --identity-file /own.txt'],
  [{ authEnabled: true, spec: { tls: TLS } }, '--cacert /ca --cert /cert --key /key'],
  [{ authEnabled: true, spec: { auth: AUTH } }, '--etcd-username reader --etcd-password-file /reader --yes'],
  [{ authEnabled: true, spec: { auth: AUTH, maintenanceAuth: { username: 'root' } } }, '--etcd-username root'],
  [{ authEnabled: true, spec: { auth: AUTH }, task: { onlyPrefix: ['a'] } }, '--keep-password reader=/reader'],
  [
    { authEnabled: true, spec: { auth: AUTH }, task: { onlyPrefix: ['a'], passwordHashes: { reader: 'the hash' } } },
    '--etcd-password-file /reader --yes',
  ],
  [{ shell: 'sudo -u backup' }, 'sudo -u backup etcd-ops recover cluster'],
];

test.for(PASSED)('with %j, the command has %s', ([scene, words]) => {
  expect(lineOf(scene)).toContain(words);
});

test('each option of a request is passed on, or has a reason not to be', () => {
  const reasons = {
    'every recovery does it': 'bump safeBump markCompacted clearAlarms',
    'the hosts decide': 'dataDirs target startFiles startDataDir clientUrls etcdImage cacert cert key',
    'it does not change the data of a revision': 'allowOlder verify maxFetchers',
    'a new one keeps old members out': 'token',
    'there is no command': 'snapshotFile',
  };
  const known = [
    ...PASSED.flatMap(([{ task = {} }]) => Object.keys(task)),
    ...Object.values(reasons).join(' ').split(' '),
  ];
  expect(Object.keys(restoreOptionsShape).filter((name) => !known.includes(name))).toEqual([]);
});

test.for(['', '/agent'])(
  'in a pipe, with the agent "%s", the command eats no line and gives its exit code',
  (agent) => {
    const imitations = 'id() { echo ada; }; docker() { while read -r _; do :; done; echo "$*"; return 8; }';
    const line = lineOf({ shell: COMPOSE });
    const { stdout } = spawnSync('/bin/sh', {
      // Some shells read ahead, and the padding keeps the last line out of that buffer.
      input: `${imitations}\n${line}${'\n'.repeat(10_000)}echo ended with $?`,
      env: { PATH: '', HOME: '/ada', SSH_AUTH_SOCK: agent },
      encoding: 'utf8',
    });
    const mounts = `-v /ada/.ssh:/ssh:ro ${agent && '--volume=/agent:/ssh-agent '}`;
    expect(stdout).toContain(`compose -p fleet run --rm -T -u root -e SSH_USER=ada ${mounts}cli recover cluster `);
    expect(stdout).toMatch(/--yes\nended with 8\n$/);
    expect(JSON.stringify(line)).toBe(`"${line}"`);
  },
);
