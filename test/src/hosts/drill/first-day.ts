import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { ERROR_CODES } from '@etcd-ops/core';
import { shellWord } from '@etcd-ops/core/remedy';
import { createAuthority, eventually, findBinary, type CertificateFiles } from '@etcd-ops/test-kit';
import { NODE_ADDRESS, NODE_ENVIRONMENT, OWN_FOLDER } from '../../real-node/node-host.ts';
import { threeHosts } from '../../real-node/ssh-cluster.ts';
import { bash, type SshHost } from '../../real-node/ssh-host.ts';
import { LAYOUTS, writeLayout, type Layout } from './layouts.ts';
import { runInTerminal, type Dialogue } from './terminal.ts';
import { PROGRAM_FOLDER, startSurvivors, type Survivors } from './total-loss-site.ts';

const PASSWORD = 'a long $ecret';
const WEBHOOK_PORT = 8080;
const PATIENCE = { timeoutMs: 300_000, intervalMs: 1_000 };
const STATUS = { exitCodes: [0, ERROR_CODES.CRITICAL_PROBLEM.exit] };
const CTRL_C = '\u0003';

interface Day {
  name: string;
  layout: Layout;
  hosts: SshHost[];
  /** The host that keeps its power. */
  survivor: SshHost;
  tls: CertificateFiles;
  /** Types a command on the workstation. */
  type: (line: string, dialogue?: Partial<Dialogue>) => Promise<string>;
  etcdctl: (words: string, host?: SshHost) => Promise<string>;
  /** Waits for an alert with these words, and forgets all that have arrived. */
  awaitAlert: (pattern: RegExp) => Promise<string>;
}

/** Sets up the backups, cuts the power of two hosts, and repairs the cluster with the commands that the product prints. */
export async function runFirstDay(names = Object.keys(LAYOUTS), isVerbose = false): Promise<void> {
  assert.ok(
    names.every((name) => name in LAYOUTS),
    `--layouts takes ${Object.keys(LAYOUTS).join(', ')}.`,
  );
  await using survivors = await startSurvivors(isVerbose);
  const alerts: string[] = [];
  const webhook = createServer((request, response) => {
    void json(request).then((body) => {
      alerts.push(...(body as { happenings: { text: string }[] }).happenings.map(({ text }) => text));
      response.end();
    });
  });
  await once(webhook.listen(WEBHOOK_PORT, NODE_ADDRESS).unref(), 'listening');
  const hosts = await threeHosts();
  const survivor = hosts[2]!;
  appendFileSync('/etc/hosts', hostsFile(hosts));
  const subjectAltName = ['IP:127.0.0.1', ...hosts.map(({ name, address }) => `IP:${address},DNS:${name}`)].join(',');
  const tls = createAuthority(OWN_FOLDER, 'hosts').issue('etcd', { subjectAltName });

  for (const name of names) {
    console.log(name);
    const layout = LAYOUTS[name]!;
    const home = `${OWN_FOLDER}/${name}`;
    mkdirSync(home);
    const day: Day = {
      name,
      layout,
      hosts,
      survivor,
      tls,
      async type(line, { answers, env, ...others } = {}) {
        const shown = await runInTerminal(line, {
          ...others,
          env: { PATH: `${PROGRAM_FOLDER}/bin:${NODE_ENVIRONMENT.PATH}`, HOME: home, ...env },
          answers: {
            '[sudo] password': `${PASSWORD}\r`,
            'are shut down?': 'y\r',
            'Continue?': 'y\r',
            ...answers,
          },
        });
        console.log(`  ${line}${isVerbose ? `\n${shown}` : ''}`);
        assert.ok(!shown.includes(PASSWORD), 'The password was shown');
        return shown;
      },
      etcdctl: (words, { address } = survivor) =>
        eventually(() =>
          bash(
            `${shellWord(findBinary('etcdctl')!)} --endpoints https://${address}:2379 ${tlsFlags(tls)} ${layout.hasUsers ? '--user root:secret' : ''} ${words}`,
          ),
        ),
      async awaitAlert(pattern) {
        const beganMs = performance.now();
        await eventually(
          () =>
            assert.ok(
              alerts.some((text) => pattern.test(text)),
              alerts.join('\n'),
            ),
          PATIENCE,
        );
        const arrived = alerts.splice(0);
        console.log(
          `  an alert after ${Math.round((performance.now() - beganMs) / 1_000)} s${isVerbose ? `\n${arrived.join('\n')}` : ''}`,
        );
        return arrived.find((text) => pattern.test(text))!;
      },
    };
    await bootHosts(day);
    await setUp(day, survivors, home);
    alerts.length = 0;
    await loseQuorum(day);
    if (name === 'kubespray') await interruptRecoveries(day);
    for (const host of hosts) await host.cutPower();
  }
}

async function bootHosts({ layout, hosts, survivor, tls, etcdctl }: Day): Promise<void> {
  for (const host of hosts) {
    host.shared.add(PROGRAM_FOLDER);
    host.install(['etcd', 'etcd-ops-snapshot']);
    host.write('/etc/hosts', `127.0.0.1 localhost\n${hostsFile(hosts)}`);
    host.write('/etc/systemd/system/timer.d/host.conf', '[Unit]\nDefaultDependencies=no\n');
    writeLayout(layout, host, hosts, tls);
    await host.boot();
    await host.run(`useradd --create-home --shell /bin/bash --groups sudo ops; echo 'ops:${PASSWORD}' | chpasswd
      echo 'echo Welcome' >~ops/.bashrc; ln -s ${PROGRAM_FOLDER}/bin/* /usr/local/bin`);
  }
  await etcdctl('put k first');
  for (const words of layout.hasUsers ? ['user add root:secret', 'user grant-role root root', 'auth enable'] : []) {
    await etcdctl(words);
  }
  if (layout.hasV2) {
    await bash(`curl -fsS ${tlsFlags(tls)} -X PUT -d value=1 https://${survivor.address}:2379/v2/keys/old`);
  }
}

/** On kubespray, the active daemon is on a host that will fail, and the survivor stands by. */
async function setUp({ name, layout, hosts, survivor, type }: Day, survivors: Survivors, home: string): Promise<void> {
  const { flags, onHost, keyFile, s3 } = survivors;
  const first = name === 'kubespray' ? hosts[0]! : survivor;
  const user = layout.hasUsers ? '--user root:secret' : '';
  const init = `etcd-ops init ${flags.join(' ')} --cluster-name ${name} --notify-url http://${NODE_ADDRESS}:${WEBHOOK_PORT}/ --install-service --yes`;
  if (layout.hasUsers) assert.match(await onHost(first, `${init} 2>&1 || :`), /--etcd-username/);
  const output = await onHost(first, `${init} ${user}`);
  assert.match(output, /EQUAL/);
  assert.match(await onHost(first, 'etcd-ops members'), /3 healthy/);
  survivors.keepKey(await first.run('cat *-recovery-key.txt'));
  const printed = commandIn(output, 'init --bucket');
  if (first !== survivor) await onHost(survivor, `${printed} --identity-file /run/key.txt --install-service --yes`);
  // This workstation is root, and sees the processes of the hosts.
  const ofDrill = `--role workstation --config ${home}/.config/etcd-ops/config.yaml`;
  const rehearsal = await type(`${printed} --identity-file ${keyFile} ${user} ${ofDrill}`, {
    env: s3.variables,
    answers: { 'enter an SSH login': 'ops@m1\r' },
  });
  for (const text of [output, rehearsal]) assert.equal(text.includes('v2 API (/old)'), layout.hasV2 === true);
  assert.match(await type('etcd-ops check --recovery'), /OK +recovery over ssh/);
}

async function loseQuorum({ layout, hosts, survivor, type, etcdctl, awaitAlert }: Day): Promise<void> {
  const lost = hosts.filter((host) => host !== survivor);
  await etcdctl('put k last');
  await Promise.all(lost.map((host) => host.cutPower()));
  const alert = await awaitAlert(/CRITICAL/);
  assert.match(await type('etcd-ops status', STATUS), /recover quorum/);
  if (layout.hasV2) await survivor.run('systemctl stop etcd');
  const output = await type(commandIn(alert, 'recover quorum'));
  assert.match(output, /The backups continue/);
  if (layout.hasV2) {
    assert.ok(output.includes('v2 API (/old)'), output);
    assert.match(await survivor.run(`${commandIn(output, 'v2 export')}; cat v2-keys.json`), /\/old/);
  }
  for (const host of lost) await host.boot();
  for (const line of output.match(/etcd-ops recover member [^`]*/g)!) await type(line);
  for (const host of hosts) assert.equal(await etcdctl('get k', host), 'k\nlast\n');
}

async function interruptRecoveries({ survivor, type, etcdctl, awaitAlert }: Day): Promise<void> {
  assert.match(await type('etcd-ops recover member m2', { exitCodes: [ERROR_CODES.NOTHING_TO_DO.exit] }), /etcd2/);
  const recover = 'etcd-ops recover cluster --yes';
  const cancelAt = (step: string) => ({ answers: { [`] ${step}`]: CTRL_C }, exitCodes: [ERROR_CODES.CANCELLED.exit] });
  const reports = [
    await type(recover, cancelAt('Move the new data')),
    await type('etcd-ops status', STATUS),
    await survivor.run('etcd-ops status || :'),
    await awaitAlert(/recover cluster has not finished/),
  ];
  for (const report of reports) {
    assert.match(report, /keeps etcd stopped.*recover undo/s);
    assert.doesNotMatch(report, /recover quorum/);
  }
  await type(commandIn(reports.at(-1)!, 'recover cluster'), cancelAt('Compare the members'));
  await etcdctl('put k after');
  const refusal = await type(recover, { exitCodes: [ERROR_CODES.RECOVERY_RUNNING.exit] });
  assert.match(await type(commandIn(refusal, 'recover cluster')), /This run restored nothing/);
  assert.equal(await etcdctl('get k'), 'k\nafter\n');
  await type(commandIn(reports[0]!, 'recover undo'));
  assert.equal(await etcdctl('get k'), 'k\nlast\n');
}

/** Returns the last printed command that begins with these words. */
function commandIn(text: string, words: string): string {
  return text.match(new RegExp(`etcd-ops ${words}[^\`\\n]*`, 'g'))?.at(-1) ?? assert.fail(`No ${words} in:\n${text}`);
}

function hostsFile(hosts: readonly SshHost[]): string {
  return hosts.map(({ address, name }) => `${address} ${name}\n`).join('');
}

function tlsFlags({ caFile, certFile, keyFile }: CertificateFiles): string {
  return `--cacert ${caFile} --cert ${certFile} --key ${keyFile}`;
}
