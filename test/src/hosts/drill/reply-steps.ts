import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { callApi, readSummary, restoreAnswerSchema } from '@etcd-ops/bus';
import { AGE_KEY, Keys, startDaemon, untilServing, WRAPPER } from '../../fixture/index.ts';
import { OWN_FOLDER } from '../../real-node/node-host.ts';
import { startSshCluster, threeHosts } from '../../real-node/ssh-cluster.ts';
import { bash, type SshHost } from '../../real-node/ssh-host.ts';
import { PATIENT } from './debian-site.ts';

const [KEY_FILE, RESTORED, SCRIPT] = [`${OWN_FOLDER}/key.txt`, `${OWN_FOLDER}/restored`, `${OWN_FOLDER}/steps.sh`];

const eventsUrl = ({ address }: SshHost): string => `http://${address}:2383`;

/** Each host has a second etcd for events, as with kubespray. The steps of a reply must replace the data of their own cluster alone. */
export async function runReplySteps(): Promise<void> {
  const hosts = await threeHosts();
  const cluster = await startSshCluster((host) => addEvents(host, hosts), hosts);
  await untilServing(hosts.map(eventsUrl));
  writeFileSync(KEY_FILE, AGE_KEY.identity);
  mkdirSync(RESTORED);
  await bash(
    `ln -s '${WRAPPER}' ${OWN_FOLDER}/bin/etcd-ops; sed -i 's/ -F none / -F none -l admin /' ${OWN_FOLDER}/bin/ssh`,
  );
  const [main, events] = [cluster.keys[0]!, new Keys({ endpoint: eventsUrl(hosts[0]!) })];
  await using ofMain = await requestAfterMistake('main', main, cluster.etcdFlags);
  await using ofEvents = await requestAfterMistake('events', events, ['--endpoints', hosts.map(eventsUrl).join(',')]);
  const values = async () => [await main.get('k'), await events.get('k')];

  console.log('  the events come back through a pipe');
  writeFileSync(SCRIPT, `${ofEvents.steps.join('\n')}\necho the script goes on\n`);
  assert.match(await bash(`cat ${SCRIPT} | bash -e`), /The backups continue.*the script goes on/s);
  assert.deepEqual(await values(), ['a mistake', 'events']);
  assert.equal(await events.get('other'), undefined);

  console.log('  the main cluster is refused while a host is off, and then comes back from a file');
  writeFileSync(SCRIPT, ofMain.steps.join('\n'));
  await hosts[2]!.cutPower();
  await assert.rejects(bash(`cat ${SCRIPT} | bash`), /may still run on m3/);
  await hosts[2]!.boot();
  await cluster.serving();
  await bash(`sh ${SCRIPT}`);
  assert.deepEqual(await values(), ['main', 'events']);

  console.log('  the earlier recovery is undone');
  await bash(`etcd-ops recover undo --bucket /var/backups --cluster-name events --ssh ${hosts[0]!.address} --yes`);
  assert.deepEqual(await values(), ['main', 'a mistake']);
  for (const host of hosts) await host.cutPower();
}

function addEvents(host: SshHost, all: readonly SshHost[]): string {
  const peer = ({ address }: SshHost): string => `http://${address}:2382`;
  const flags = [
    `--name ${host.name} --data-dir /var/lib/etcd-events ${PATIENT}`,
    `--listen-client-urls ${eventsUrl(host)} --advertise-client-urls ${eventsUrl(host)}`,
    `--listen-peer-urls ${peer(host)} --initial-advertise-peer-urls ${peer(host)}`,
    `--initial-cluster ${all.map((one) => `${one.name}=${peer(one)}`).join(',')}`,
  ];
  host.write('/etc/systemd/system/etcd-events.service', `[Service]\nExecStart=/usr/bin/etcd ${flags.join(' ')}\n`);
  host.write('/etc/systemd/system/host.target.d/events.conf', '[Unit]\nWants=etcd-events.service\n');
  return PATIENT;
}

/** Backs a cluster up, overwrites its key `k`, and requests the state before that. The backups go on until the result is disposed of. */
async function requestAfterMistake(cluster: string, keys: Keys, etcdFlags: readonly string[]) {
  const stateDir = `${OWN_FOLDER}/state-${cluster}`;
  const flags = [
    ...['--bucket', '/var/backups', '--cluster-name', cluster, '--state-dir', stateDir, '--restore-root', RESTORED],
    ...['--encryption-recipients', AGE_KEY.recipient, '--identity-file', KEY_FILE],
  ];
  const daemon = await startDaemon([...flags, ...etcdFlags], { stateDir, cluster });
  await keys.put('other', 'left out');
  const revision = await keys.put('k', cluster);
  await daemon.tasks.store(await keys.put('k', 'a mistake'));
  const request = { cluster, revision, onlyPrefix: 'k', allMembers: true, wait: true };
  const { summary } = await callApi(daemon.tasks.bus, 'restore', request, {
    answer: restoreAnswerSchema,
    timeoutMs: 120_000,
  });
  return { ...daemon, steps: readSummary('restore', summary).steps! };
}
