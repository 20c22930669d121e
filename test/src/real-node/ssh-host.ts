import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { eventually, spawnGuarded, toolsDirectory, type GuardedProcess } from '@etcd-ops/test-kit';
import { hostSystem } from './host-system.ts';
import { CGROUP, KERNEL_SETTINGS, OWN_FOLDER, ownCgroups, ROOT } from './node-host.ts';
import { findOnMachine, SYSTEM_PATH } from './node-programs.ts';

const KEY = `${OWN_FOLDER}/ssh-key`;
const KNOWN_HOSTS = `${OWN_FOLDER}/known-hosts`;
/** etcd's folder is often a disk of its own, and containerd cannot put its overlays on another one. */
const MOUNTED = 'etcd containerd kubelet';

/** The first process of a host. Of the kernel's settings, it can change only those of its own network. It boots only the units of its target. */
const INIT = `cd "$DISK"
mount -t overlay -o "lowerdir=$SYSTEM,upperdir=changes,workdir=overlay" overlay root
cd root
mount -t proc proc proc
mount --bind proc/sys/net proc/sys/net
mount --rbind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
for folder in run sys/fs/cgroup; do mount -t tmpfs -o mode=755 tmpfs $folder; done
for setting in ${KERNEL_SETTINGS}; do
  copy=$(mktemp -p run); cat proc/sys/$setting >$copy; mount --bind $copy proc/sys/$setting
done
for names in $(cut -d: -f2 /proc/self/cgroup); do
  mount --mkdir -t cgroup -o "$(echo $names | sed s/^name=/none,name=/)" cgroup sys/fs/cgroup/\${names#name=}
done
# Otherwise systemd mounts further hierarchies, which all hosts would share with the machine. Units then fail with 219/CGROUP.
mount -o remount,ro sys/fs/cgroup
mount --bind dev dev
rm -f dev/console
ln -sf null dev/kmsg
for name in ${MOUNTED}; do mkdir -p "$DISK/$name"; mount --mkdir --bind "$DISK/$name" var/lib/$name; done
echo "$SHARED" | while read -r folder; do [ -z "$folder" ] || mount --mkdir --bind -o ro "$folder" ".$folder"; done
pivot_root . mnt
umount --lazy /mnt
mount --make-rshared /
id admin || useradd --password '*' --create-home admin
[ ! -d /etc/etcd ] || { chown -R etcd /etc/etcd; chown etcd: /var/lib/etcd; }
container=etcd-ops exec setpriv --bounding-set -sys_module,-sys_time,-sys_rawio,-syslog,-audit_control,-audit_read /lib/systemd/systemd --unit=host.target`;

const BOOT = `ip netns add $NAME
ip link add $NAME master eth0 up type veth peer eth0 netns $NAME
printf 'link set lo up\\nlink set eth0 up\\naddress add %s/24 dev eth0\\nroute add default dev eth0\\n' $ADDRESS | ip -netns $NAME -batch -
ip neighbour flush all
echo "$CGROUPS" | while read -r parent; do
  for own in "$parent/${CGROUP}" "$parent/${CGROUP}/$NAME-$$"; do
    mkdir -p "$own"
    for file in cpuset.cpus cpuset.mems; do [ ! -f "$own/$file" ] || cat "$parent/$file" >"$own/$file"; done
  done
  echo $$ >"$own/cgroup.procs"
done
exec nsenter --net=/run/netns/$NAME unshare --mount --pid --uts --ipc --cgroup --kill-child sh -ec "$0"`;

export async function bash(script: string): Promise<string> {
  return (await promisify(execFile)('bash', ['-e', '-o', 'pipefail', '-c', script])).stdout;
}

/** Gives this workstation an `ssh` that knows only these hosts, and none of the machine's keys. */
export async function setUpSsh(): Promise<void> {
  if (!existsSync(OWN_FOLDER)) throw new Error('Hosts start only inside `bin/real-node workstation`.');
  await bash(`ssh-keygen -q -t ed25519 -N '' -f ${KEY}`);
  writeFileSync(KNOWN_HOSTS, `* ${readFileSync(`${hostSystem()}/etc/ssh/ssh_host_ed25519_key.pub`, 'utf8')}`);
  const options = `-F none -i ${KEY} -o IdentitiesOnly=yes -o UserKnownHostsFile=${KNOWN_HOSTS} -o BatchMode=yes`;
  mkdirSync(`${OWN_FOLDER}/bin`, { recursive: true });
  writeFileSync(`${OWN_FOLDER}/bin/ssh`, `#!/bin/sh\nexec ${findOnMachine('ssh')} ${options} "$@"\n`, { mode: 0o755 });
}

/** A Debian with systemd, sshd and sudo, on the bridge of `bin/real-node workstation`. It ends with that workstation. */
export class SshHost {
  readonly name: string;
  readonly address: string;
  readonly destination: string;
  /** Folders of the workstation, which the host can read at the same paths from its next boot on. */
  readonly shared = new Set([ROOT, toolsDirectory(), dirname(process.execPath)]);
  readonly #disk: string;
  #init: GuardedProcess | undefined;

  constructor(number: number) {
    this.name = `m${number}`;
    this.address = `10.0.0.${10 + number}`;
    this.destination = `admin@${this.address}`;
    this.#disk = `/var/hosts/${this.name}`;
  }

  /** Gives it a new disk while it is off. The system on it starts a journal, sshd and these services. */
  install(services: readonly string[]): void {
    rmSync(this.#disk, { recursive: true, force: true });
    const wanted = ['systemd-journald', 'ssh', ...services].map((name) => `${name}.service`);
    for (const folder of ['overlay', 'root']) mkdirSync(`${this.#disk}/${folder}`, { recursive: true });
    const files = {
      hostname: this.name,
      hosts: `127.0.0.1 localhost\n${this.address} ${this.name}`,
      'resolv.conf': 'nameserver 127.0.0.1',
      'sudoers.d/admin': 'admin ALL=(ALL) NOPASSWD: ALL',
      'ssh/keys': readFileSync(`${KEY}.pub`, 'utf8'),
      'ssh/sshd_config.d/host.conf': 'AuthorizedKeysFile /etc/ssh/keys\nAllowTcpForwarding no\nUsePAM no',
      'ssh/ssh_config.d/host.conf': 'IdentityFile /etc/ssh/own-key',
      'systemd/system/host.target': `[Unit]\nWants=${wanted.join(' ')}`,
      'systemd/system/service.d/host.conf': '[Unit]\nDefaultDependencies=no\n[Service]\nOOMScoreAdjust=',
    };
    for (const [path, text] of Object.entries(files)) this.write(`/etc/${path}`, `${text}\n`);
    // A command that runs on this host reaches the others.
    this.write('/etc/ssh/own-key', readFileSync(KEY), 0o600);
    this.write('/etc/ssh/ssh_known_hosts', readFileSync(KNOWN_HOSTS));
  }

  /** Writes a file while the host is off. */
  write(path: string, content: string | Buffer, mode = 0o644): void {
    writeFileSync(this.#preparePath(path), content, { mode });
  }

  /** Makes a symbolic link while the host is off. */
  link(path: string, target: string): void {
    symlinkSync(target, this.#preparePath(path));
  }

  /** Returns the command that runs a script on the host as root. */
  command(script: string): string {
    const quoted = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;
    return `ssh ${this.destination} ${quoted(`sudo sh -ec ${quoted(script)}`)}`;
  }

  async run(script: string): Promise<string> {
    return await bash(this.command(script));
  }

  async boot(): Promise<void> {
    if (this.#init !== undefined) return;
    const env = {
      PATH: SYSTEM_PATH,
      NAME: this.name,
      ADDRESS: this.address,
      DISK: this.#disk,
      SYSTEM: hostSystem(),
      SHARED: [...this.shared].join('\n'),
      CGROUPS: ownCgroups().join('\n'),
    };
    const init = await spawnGuarded('sh', ['-ec', BOOT, INIT], { env });
    this.#init = init;
    await eventually(async () => {
      if (init.running) await connects(this.address, 22);
    });
    if (!init.running) throw new Error(`${this.name} does not boot: ${init.log()}`);
  }

  /** Simulates a power failure, in which no peer sees its connections close. Unlike in a real one, unsynced writes survive. */
  async cutPower(): Promise<void> {
    if (this.#init === undefined) return;
    await bash(`ip link delete ${this.name}; ip netns delete ${this.name}`);
    const systemd = await bash(`pgrep --parent ${this.#init.pid}`);
    process.kill(Number.parseInt(systemd), 'SIGKILL');
    await eventually(() => !this.#init!.running);
    this.#init = undefined;
  }

  #preparePath(path: string): string {
    mkdirSync(dirname(`${this.#disk}/changes${path}`), { recursive: true });
    return `${this.#disk}/changes${path}`;
  }
}

async function connects(host: string, port: number): Promise<void> {
  const socket = connect(port, host);
  await once(socket, 'connect').finally(() => socket.destroy());
}
