// bin/chaos packages: an administrator installs the RPM and the archive, each on a host without Node, nats-server or network access.
//   drill-main.ts RPM ARCHIVE [LATER_RPM LATER_ARCHIVE]
// Without later files, the upgrade installs the same ones again.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { eventually } from '@etcd-ops/test-kit';
import { Keys, untilServing } from '../fixture/index.ts';
import { setUpSsh, SshHost } from '../real-node/ssh-host.ts';

interface Format {
  files: readonly [first: string, later: string];
  install: (name: string) => string;
  initFlags: string;
  afterUpgrade?: string;
  remove: string;
}

/** The `secure_path` of sudo on Red Hat. As on SUSE, it does not include /usr/local/bin. */
const SECURE_PATH = '/sbin:/bin:/usr/sbin:/usr/bin';
const UNIT = 'etcd-ops-snapshot';
const BACKUP_MS_MAX = 300_000;

const [rpm, archive, laterRpm, laterArchive] = process.argv.slice(2);
if (rpm === undefined || archive === undefined) throw new Error('Name an RPM and an archive.');

const FORMATS: readonly Format[] = [
  {
    files: [rpm, laterRpm ?? rpm],
    // On Debian, the database of rpm does not know the libraries of the system.
    install: (name) => `rpm --upgrade --replacepkgs --nodeps /srv/${name}; rpm --verify --nodeps etcd-ops`,
    initFlags: '',
    remove: 'rpm --erase etcd-ops; test ! -e /usr/libexec/etcd-ops',
  },
  {
    files: [archive, laterArchive ?? archive],
    install: (name) => `tar -xzf /srv/${name} -C /opt; ln -sf /opt/${basename(name, '.tar.gz')}/bin/etcd-ops /usr/bin/`,
    initFlags: '--install-service',
    afterUpgrade: 'etcd-ops init --install-service --yes',
    remove: `systemctl stop 'etcd-ops-*'; systemctl disable ${UNIT}; rm -r /usr/bin/etcd-ops /opt/etcd-ops-* /etc/systemd/system/etcd-ops-*`,
  },
];

/** Returns the endpoint of the host's etcd. */
async function boot(host: SshHost, files: readonly string[]): Promise<string> {
  const endpoint = `http://${host.address}:2379`;
  host.shared.clear();
  host.install(['etcd']);
  host.write('/etc/default/etcd', `ETCD_LISTEN_CLIENT_URLS=${endpoint}\nETCD_ADVERTISE_CLIENT_URLS=${endpoint}\n`);
  host.write('/etc/sudoers.d/path', `Defaults secure_path=${SECURE_PATH}\n`);
  host.write('/etc/systemd/system/timer.d/host.conf', '[Unit]\nDefaultDependencies=no\n');
  for (const file of new Set(files)) host.write(`/srv/${basename(file)}`, readFileSync(file));
  await host.boot();
  await host.run('chown etcd: /var/lib/etcd; systemctl restart etcd');
  await untilServing([endpoint]);
  return endpoint;
}

async function tryFormat(host: SshHost, { files, install, initFlags, afterUpgrade, remove }: Format): Promise<void> {
  const sudo = async (line: string): Promise<string> => {
    const output = await host.run(`exec 2>&1; ${line}`);
    console.log(`${host.name}# ${line}\n${output}`);
    return output.trim();
  };
  const mainPid = () => sudo(`systemctl show --value --property MainPID ${UNIT}`);
  const settings = () => sudo('sha256sum /etc/etcd-ops/config.yaml /etc/etcd-ops/snapshot.env');
  const endpoint = await boot(host, files);
  const keys = new Keys({ endpoint });
  assert.equal(await sudo('echo $PATH; which node npm nats-server || :'), SECURE_PATH);

  await keys.put('first', 'before init');
  await sudo(install(basename(files[0])));
  const report = await sudo(`etcd-ops init --bucket /var/backups/etcd --yes ${initFlags}`);
  assert.match(report, /EQUAL/);
  assert.doesNotMatch(report, /fetching/);

  const before = { pid: await mainPid(), settings: await settings() };
  await sudo(install(basename(files[1])));
  if (afterUpgrade !== undefined) await sudo(afterUpgrade);
  await keys.put('second', 'after the upgrade');
  const isStored = async () => (await host.run('sleep 10; etcd-ops get second')).includes('after the upgrade');
  await eventually(isStored, { timeoutMs: BACKUP_MS_MAX });
  assert.notEqual(await mainPid(), before.pid);
  assert.equal(await settings(), before.settings);

  await sudo(`systemctl stop etcd; rm -r /var/lib/etcd/default
    etcd-ops restore --data-dir /var/lib/etcd/default --name ${host.name} --initial-cluster ${host.name}=http://localhost:2380
    chown -R etcd: /var/lib/etcd; systemctl start etcd`);
  await untilServing([endpoint]);
  assert.deepEqual([await keys.get('first'), await keys.get('second')], ['before init', 'after the upgrade']);

  await sudo(`${remove}; test ! -L /usr/bin/etcd-ops; ls /var/backups/etcd/* /etc/etcd-ops/config.secrets/identity`);
  assert.equal(await mainPid(), '0');
  assert.equal(await settings(), before.settings);
  await host.cutPower();
}

await setUpSsh();
await Promise.all(FORMATS.map((format, index) => tryFormat(new SshHost(index + 1), format)));
console.log('the RPM and the archive backed up and restored');
