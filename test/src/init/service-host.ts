import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@etcd-ops/core/remedy';
import { COMMAND_VARIABLES, eventually, findBinary, freePorts, programMain, spawnGuarded } from '@etcd-ops/test-kit';
import { UserShell, type CliOptions } from '../fixture/index.ts';

const NAMESPACES = ['--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
const TEMPLATE = join(import.meta.dirname, '..', '..', '..', 'deploy', 'systemd', 'snapshot.env');
/** The loop keeps the first process of the namespace a shell, which reaps the daemons that have ended. */
const BOOT = `mount -t tmpfs none /run && mkdir -p /run/systemd/system /run/upper /run/work /run/opt-upper /run/opt-work &&
mount -t overlay -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work none /etc && mkdir -p /etc/etcd-ops &&
mount -t overlay -o lowerdir=/opt,upperdir=/run/opt-upper,workdir=/run/opt-work none /opt && mkdir -p /opt/site &&
mount --bind "$0/etc" /etc/etcd-ops && mount --bind "$0/lib" /var/lib && mount --bind "$0/opt" /opt/site &&
echo booted && while sleep 1; do :; done`;

export function missingServiceHost(): string | undefined {
  const canMount = process.getuid?.() === 0 && spawnSync('unshare', [...NAMESPACES, 'true']).status === 0;
  return canMount ? undefined : 'needs root, and the permission to create namespaces';
}

/**
 * Starts a host with its own /etc, /opt/site and /var/lib, on which a fake `systemctl` runs the service. As under systemd, the service gets
 * only the environment variables of the service manager and of snapshot.env. The shell commands in the file `sandbox` run before the
 * service. The rest of /opt stays visible, because the checkout may be there.
 */
export async function startServiceHost(root: string) {
  for (const folder of ['etc', 'lib/etcd-ops', 'opt']) mkdirSync(join(root, folder), { recursive: true });
  const [port] = await freePorts(1);
  const settings = `ETCD_OPS_HTTP=127.0.0.1:${port}\nETCD_OPS_DELTA_SNAPSHOT_PERIOD=1s\n`;
  writeFileSync(join(root, 'etc', 'snapshot.env'), readFileSync(TEMPLATE, 'utf8') + settings);
  writeFileSync(join(root, 'sandbox'), '');
  const isolation = { ...COMMAND_VARIABLES, ETCD_OPS_SYSTEM_ROOT: '' };
  const ofManager = { ...isolation, PATH: '/usr/bin:/bin', ETCD_OPS_NATS_SERVER: findBinary('nats-server')! };
  const assignments = Object.entries(ofManager).map(([name, value]) => `${name}=${value}`);
  const shell = new UserShell(join(root, 'home'), isolation);
  const daemon = `set -a; . /etc/etcd-ops/snapshot.env; . ${root}/sandbox; cd; exec ${shellLine([process.execPath, programMain()])} snapshot`;
  const programs = {
    journalctl: `tail -n 6 ${root}/journal`,
    systemctl: `pid=$(cat /run/service.pid 2>/dev/null) && kill -0 "$pid" 2>/dev/null || pid=0
case $* in
  *LoadState*snapshot*) echo loaded ;;
  *MainPID*snapshot*) echo $pid ;;
  show-environment) cat ${root}/manager ;;
  restart*)
    [ $pid = 0 ] || { kill $pid && while kill -0 $pid 2>/dev/null; do sleep 0.1; done; }
    ${shellLine(['env', '-i', ...assignments, 'HOME=/var/lib/etcd-ops', 'sh', '-c', daemon])} >>${root}/journal 2>&1 </dev/null &
    echo $! >/run/service.pid ;;
esac`,
  };
  writeFileSync(join(root, 'manager'), assignments.map((one) => `${shellLine([one])}\n`).join(''));
  for (const [name, text] of Object.entries(programs)) {
    writeFileSync(join(shell.home, 'bin', name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  }
  const holder = await spawnGuarded('unshare', [...NAMESPACES, 'sh', '-c', BOOT, root]);
  await eventually(() => {
    if (holder.log() !== 'booted\n') throw new Error(`The host has not booted: ${holder.log()}`);
  });
  const namespaces = [`--mount=/proc/${holder.pid}/ns/mnt`, `--pid=/proc/${holder.pid}/ns/pid_for_children`];
  // nsenter forks, and does not pass a signal on to the command.
  const through = ['nsenter', ...namespaces, 'setpriv', '--pdeathsig', 'TERM', 'env', '-C', shell.home];
  const options = (env: CliOptions['env'] = {}): CliOptions => ({
    env,
    through,
    timeoutMs: 240_000,
  });
  return {
    home: shell.home,
    /** Returns the path of a file in `etc` (/etc/etcd-ops), `opt` (/opt/site) or `lib`, as it is seen from outside. */
    file: (...names: string[]) => join(root, ...names),
    run: (words: readonly string[], env?: CliOptions['env']) => shell.run(words, options(env)),
    start: (words: readonly string[]) => shell.start(words, options()),
    startProgram: (line: string) => shell.start([], { through: [...through, 'sh', '-c', line] }),
    [Symbol.asyncDispose]: async () => await holder.kill(),
  };
}
