import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { createAuthority, eventually, findBinary } from '@etcd-ops/test-kit';
import { AGE_KEY, untilMembers, untilServing } from '../fixture/index.ts';
import type { DocumentedCommand, Outcome } from './documented-commands.ts';
import { Host, Kubelet, writeImitations } from './imitated-hosts.ts';

/** Runs inside world.sh: loses clusters of three etcds with TLS, repairs them with the commands of the runbooks, and prints the result of each. */
const [repository, commands] = [process.argv[2]!, JSON.parse(process.argv[3]!) as DocumentedCommand[]];
const work = '/home/node/work';
const KEY = '/registry/configmaps/default/app';
const QUOTA = 8 * 1024 * 1024;
const WAIT = { timeoutMs: 120_000 };

const programs = ['etcd', 'etcdctl', 'etcdutl'] as const;
const env: NodeJS.ProcessEnv = {
  HOME: '/home/node',
  LANG: process.argv[4],
  ETCDCTL_API: '3',
  ETCD_OPS_TEST_TIMEOUT_FACTOR: process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR'],
  ETCD_OPS_TOOLS_DIR: process.env['ETCD_OPS_TOOLS_DIR'],
  PATH: [
    join(work, 'bin'),
    join(repository, 'bin'),
    ...programs.map((name) => join(findBinary(name)!, '..')),
    process.env['PATH'],
  ].join(':'),
  // For distributions with etcd 3.6 or 3.7, where it was built.
  NEW_ETCD: join(findBinary('etcd', '3.7') ?? findBinary('etcd')!, '..'),
  // Confirm automatically, instead of answering the prompt.
  ETCD_OPS_YES: 'true',
};
const outcomes: Outcome[] = [];

function prepare(): void {
  mkdirSync('/etc/kubernetes', { recursive: true });
  writeImitations(join(work, 'bin'));
  const addresses = ['127.0.0.1', ...[1, 2, 3, 4, 9].map((number) => `10.0.0.${number}`)];
  const subjectAltName = addresses.map((address) => `IP:${address}`).join(',');
  const { caFile, certFile, keyFile } = createAuthority(work, 'pki').issue('etcd', { subjectAltName });
  const installCertificates = (folder: string, names: readonly string[]): void => {
    mkdirSync(folder, { recursive: true });
    copyFileSync(caFile, join(folder, 'ca.crt'));
    for (const name of names) {
      copyFileSync(certFile, join(folder, `${name}.crt`));
      copyFileSync(keyFile, join(folder, `${name}.key`));
    }
  };
  installCertificates(work, ['client']);
  installCertificates('/etc/etcd', ['server']);
  for (const number of [1, 2, 3, 4]) installCertificates(`/hosts/${number}/kubernetes/pki/etcd`, ['server', 'peer']);
  // The only user that exists in this namespace.
  appendFileSync('/etc/passwd', 'etcd:x:0:0::/:/bin/false\n');
  appendFileSync('/etc/group', 'etcd:x:0:\n');
  writeFileSync(join(work, 'files-key.txt'), AGE_KEY.identity);
}

async function run(host: Host, text: string): Promise<Required<Outcome> & { stdout: string }> {
  const child = host.spawn(text);
  let [stdout, errors, output] = ['', '', ''];
  child.stdout!.setEncoding('utf8').on('data', (part: string) => (stdout += part));
  child.stderr!.setEncoding('utf8').on('data', (part: string) => (errors = (errors + part).slice(-2_000)));
  for (const stream of [child.stdout!, child.stderr!]) stream.on('data', (part: string) => (output += part));
  const [exitCode] = (await once(child, 'exit')) as [number | null];
  return { command: text, exitCode, stdout, errors, output };
}

async function works(host: Host, text: string): Promise<string> {
  const { exitCode, stdout, errors } = await run(host, text);
  if (exitCode !== 0) throw new Error(`${text}: ${exitCode}\n${errors}`);
  return stdout;
}

/** Runs the next documented command, on each of these hosts. `exports` are those of its page. */
async function next(beginning: string, on: readonly Host[] = [hosts[0]!], expected = 0): Promise<void> {
  const command = commands.shift();
  if (command?.text.startsWith(beginning) !== true) throw new Error(`${beginning} was expected, not ${command?.text}`);
  const { text, exports } = command;
  const results = await Promise.all(on.map(async (host) => await run(host, [...exports, text].join('\n'))));
  const { exitCode, errors, output } = results.find((one) => one.exitCode !== 0) ?? results[0]!;
  outcomes.push({ command: text, exitCode: exitCode === expected ? 0 : exitCode, errors, output });
}

prepare();
const hosts = [1, 2, 3, 4].map((number) => new Host(number, { cwd: work, env }));
const [first, second, third, fourth] = hosts as [Host, Host, Host, Host];
const three = [first, second, third];
const TLS = '--cacert ca.crt --cert client.crt --key client.key';
const ACCESS = {
  tls: { caFile: join(work, 'ca.crt'), certFile: join(work, 'client.crt'), keyFile: join(work, 'client.key') },
};
const FIRST = 'https://10.0.0.1:2379';
const ALL = [FIRST, 'https://10.0.0.2:2379', 'https://10.0.0.3:2379'];
const ENDPOINT = `--endpoints ${FIRST} ${TLS}`;
/** By default, etcdctl gives up after 5 s, which a busy machine may take. */
const PUT = `etcdctl put --command-timeout=60s --dial-timeout=60s ${ENDPOINT}`;
const members = new Map<Host, ChildProcess>();
/** The log of the most recently started etcd, which explains a failure to start. */
let lastLog = '';

function start(host: Host, flags: string): void {
  const etcd = host.spawn(`exec etcd ${flags}`);
  etcd.stdout!.resume();
  etcd.stderr!.setEncoding('utf8').on('data', (part: string) => {
    if (members.get(host) === etcd && [...members.keys()].at(-1) === host) lastLog = (lastLog + part).slice(-2_000);
  });
  members.set(host, etcd);
}

/** Starts etcd with the file that etcd-ops wrote. The hosts here share one loopback address, which is left to the first. */
async function startFrom(host: Host, name: string): Promise<void> {
  const config = `start/${name}/etcd.conf.yml`;
  if (host !== first) await works(host, `sed -i 's#,https://127.0.0.1:2379##' ${config}`);
  start(host, `--config-file ${config}`);
}

async function stop(...these: Host[]): Promise<void> {
  for (const host of these) {
    const etcd = members.get(host);
    members.delete(host);
    if (etcd === undefined || etcd.exitCode !== null) continue;
    const ended = once(etcd, 'exit');
    etcd.kill('SIGKILL');
    await ended;
  }
}

const clusterOf = (prefix: string): string => [1, 2, 3].map((n) => `${prefix}${n}=https://10.0.0.${n}:2380`).join(',');

/** As kubeadm starts it. */
function flagsOf(number: number, prefix: string): string[] {
  const pki = '/etc/kubernetes/pki/etcd';
  const [peer, client] = [`https://10.0.0.${number}:2380`, `https://10.0.0.${number}:2379`];
  return [
    ...[`--name=${prefix}${number}`, '--data-dir=/var/lib/etcd', `--initial-cluster=${clusterOf(prefix)}`],
    ...[
      `--initial-advertise-peer-urls=${peer}`,
      `--listen-peer-urls=${peer}${number === 3 ? ',https://10.0.0.9:2380' : ''}`,
    ],
    ...[
      `--advertise-client-urls=${client}`,
      `--listen-client-urls=${client}${number === 1 ? ',https://127.0.0.1:2379' : ''}`,
    ],
    ...[
      `--cert-file=${pki}/server.crt`,
      `--key-file=${pki}/server.key`,
      `--trusted-ca-file=${pki}/ca.crt`,
      '--client-cert-auth',
    ],
    ...[`--peer-cert-file=${pki}/peer.crt`, `--peer-key-file=${pki}/peer.key`, `--peer-trusted-ca-file=${pki}/ca.crt`],
  ];
}

/** Waits until the data are served, and returns the revision. */
async function serves(endpoint = FIRST): Promise<number> {
  using keys = new EtcdKeys({ endpoints: [endpoint], ...(endpoint.startsWith('https') && ACCESS) });
  return await eventually(async () => {
    const { found, revision } = await keys.readTogether([Buffer.from(KEY)]);
    if (found.length !== 1) throw new Error('the key is missing');
    return revision;
  }, WAIT);
}

/** Two members serve before the third has started. */
async function allServe(): Promise<void> {
  for (const endpoint of ALL) await serves(endpoint);
}

/** Writes until the quota is used up. */
async function fill(): Promise<void> {
  writeFileSync(join(work, 'large'), 'x'.repeat(1_000_000));
  for (let written = 0; written < 2 * QUOTA; written += 1_000_000) {
    if ((await run(first, `${PUT} large <large`)).exitCode !== 0) return;
  }
  throw new Error('etcd did not notice its quota');
}

async function maintainCluster(): Promise<void> {
  await next('etcd-ops members ');
  await next('etcd-ops members add m4');
  await startFrom(fourth, 'm4');
  // etcd learns the name when the member has joined.
  await untilMembers(FIRST, (all) => all.some(({ name }) => name === 'm4'), ACCESS);
  await next('etcd-ops members promote m4');
  await next('etcd-ops members remove m2');
  await stop(second);
  await next('etcd-ops members update m3');
  await next('etcd-ops members move-leader m1');
  await fill();
  await next('etcd-ops recover space');
  await next('etcd-ops usage');
  await stop(third);
  rmSync(join(third.root, 'lib/etcd'), { recursive: true });
  // The file that is written last.
  const joined = eventually(() => existsSync(join(work, 'start/m3/etcd-pod.yaml')), WAIT).then(() =>
    startFrom(third, 'm3'),
  );
  await next('etcd-ops recover member m3');
  await joined;
  await next('etcd-ops members');
  await stop(third, fourth);
  // DATA_DIR_IN_USE: the backup is stored, and the live member is still to be stopped.
  await next('etcd-ops recover quorum', [first], 7);
  await stop(first);
  const recovered = next('etcd-ops recover quorum');
  const made = await eventually(
    () =>
      readdirSync(work).find((name) => [1, 2, 3].every((n) => existsSync(join(work, name, `m${n}/member`)))) ?? false,
    WAIT,
  );
  for (const [index, host] of three.entries()) {
    const name = `m${index + 1}`;
    rmSync(join(host.root, 'lib/etcd'), { recursive: true, force: true });
    await works(host, `cp -a ${made}/${name} /var/lib/etcd`);
    start(host, flagsOf(index + 1, 'm').join(' '));
  }
  // It ends once it has compared them.
  await recovered;
  await stop(...three);
}

async function replaceCluster(): Promise<void> {
  rmSync(join(work, 'start'), { recursive: true });
  await next('etcd-ops restore');
  for (const [index, host] of three.entries()) {
    rmSync(join(host.root, 'lib/etcd'), { recursive: true, force: true });
    await works(host, `cp -a restored/m${index + 1} /var/lib/etcd`);
    await startFrom(host, `m${index + 1}`);
  }
  await allServe();
  await stop(...three);
}

async function restoreControlPlane(): Promise<void> {
  for (const [index, host] of three.entries()) {
    rmSync(join(host.root, 'lib/etcd'), { recursive: true });
    const pod = { spec: { containers: [{ command: ['etcd', ...flagsOf(index + 1, 'cp')] }] } };
    writeFileSync(join(host.root, 'kubernetes/manifests/etcd.yaml'), JSON.stringify(pod));
  }
  using kubelets = new DisposableStack();
  for (const host of three) kubelets.use(new Kubelet(host));
  // A member that is stopped before it has started leaves no data for the runbook to move.
  await untilServing(ALL, ACCESS);
  await works(first, `${PUT} lost later`);
  for (const beginning of ['mkdir', 'until running', 'mv /var/lib/etcd/member']) await next(beginning, three);
  for (const beginning of ['etcd-ops restore', 'mv /var/lib/etcd-restored', 'rsync', 'rsync']) await next(beginning);
  await next('mv /etc/kubernetes/stopped/etcd.yaml', three);
  await allServe();
  await next('crictl exec');
}

async function restoreDistributions(revision: number): Promise<void> {
  rmSync(join(first.root, 'kubernetes/pki'), { recursive: true });
  await next('etcd-ops restore --files-to /');
  if (!existsSync(join(first.root, 'kubernetes/pki/etcd/ca.crt'))) throw new Error('the files did not come back');
  for (const name of ['k3s', 'rke2']) {
    const db = join(second.root, `lib/rancher/${name}/server/db`);
    mkdirSync(join(db, 'etcd/member'), { recursive: true });
    const { ino } = statSync(db);
    await next('systemctl stop', [first, second]);
    await next('etcd-ops restore');
    await next(`${name} server`);
    await next('systemctl start');
    if ((await serves('http://127.0.0.1:2399')) <= revision) throw new Error('the revision was not raised');
    await next('cd ', [second]);
    if (statSync(db).ino !== ino) throw new Error('the folder was moved, which fails for a mounted disk');
    if (!globSync('**/member', { cwd: db }).join().startsWith('lost-')) {
      throw new Error('the old data was not set aside');
    }
    await next('systemctl start', [second]);
    await works(first, `systemctl stop ${name}`);
    rmSync('/var/tmp/snapshot.db');
  }
  await repackForK0s();
  await rehearseDistributions(revision);
}

async function repackForK0s(): Promise<void> {
  await works(
    first,
    'mkdir -p k0s/pki && cd k0s && touch pki/ca.crt etcd-snapshot.db && tar -czf ../k0s_backup.tar.gz *',
  );
  for (const beginning of ['mkdir', 'etcd-ops restore', '(umask']) await next(beginning);
  // k0s refuses the entry `./`, and needs each folder before its files.
  const entries = await works(first, 'tar -xvzf k0s_backup_new.tar.gz -C k0s');
  if (entries !== 'etcd-snapshot.db\npki/\npki/ca.crt\n') throw new Error(`k0s: the archive has ${entries}`);
  await works(first, 'etcdutl snapshot status k0s/etcd-snapshot.db');
}

/** Tests the distributions whose hosts are not simulated. Only their handling of the snapshot file and of etcd is reproduced. */
async function rehearseDistributions(revision: number): Promise<void> {
  const served = async (): Promise<number> => await serves('http://127.0.0.1:2399');
  await next('etcd-ops restore');
  for (let count = 0; count < 3; count++) await next('talosctl');
  if ((await served()) <= revision) throw new Error('Talos: the revision was not raised');

  mkdirSync('/var/backup');
  writeFileSync('/var/backup/static_kuberesources_2026-11-20_060000.tar.gz', '');
  await next('/usr/local/bin/disable-etcd.sh', three);
  for (const beginning of ['etcd-ops restore', '/usr/local/bin/cluster-restore.sh']) await next(beginning);
  if ((await served()) <= 1_000_000_000) throw new Error('OpenShift: the revision was not raised');
  for (const beginning of ['oc patch', 'oc adm', 'oc patch']) await next(beginning);

  const newest = join(first.root, 'lib/s3/STATE-STORE/CLUSTER/backups/etcd/main/NEWEST-BACKUP');
  mkdirSync(newest, { recursive: true });
  writeFileSync(join(newest, '_etcd_backup.meta'), '{"etcdVersion":"3.6.11"}');
  for (const beginning of ['etcd-ops restore', 'aws', 'aws', 'etcd-manager-ctl']) await next(beginning);
  await served();
}

for (const [index, host] of three.entries()) {
  start(host, [...flagsOf(index + 1, 'm'), `--quota-backend-bytes=${QUOTA}`].join(' '));
}
await untilServing([FIRST], ACCESS);
await works(first, `${PUT} ${KEY} value`);
await allServe();
const files = `--with-files /etc/kubernetes/pki --files-recipients ${AGE_KEY.recipient} --files-host cp1`;
await works(first, `etcd-ops snapshot --once ${ENDPOINT} --bucket /var/backups/etcd --cluster-name prod ${files}`);
const revision = await serves();
try {
  await maintainCluster();
  await replaceCluster();
  await restoreControlPlane();
  await restoreDistributions(revision);
} catch (error) {
  outcomes.push({ command: 'the runbooks', exitCode: 1, errors: `${String(error)}\n${lastLog}` });
}
process.stdout.write(JSON.stringify(outcomes));
process.exit(0);
