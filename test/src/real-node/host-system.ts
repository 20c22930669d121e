import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { toolsDirectory } from '@etcd-ops/test-kit';
import { findOnMachine } from './node-programs.ts';

const SYSTEMD_CGROUPS = '/sys/fs/cgroup/systemd';
const PACKAGES =
  'systemd,openssh-server,sudo,etcd-server,containerd,runc,containernetworking-plugins,iptables,iproute2,haproxy,rpm';

/** The files of a small Debian with its own etcd and containerd, which all hosts begin with. Other packages give it another folder. */
export function hostSystem(): string {
  return join(toolsDirectory(), `host-system-${createHash('sha256').update(PACKAGES).digest('hex').slice(0, 8)}`);
}

export function missingHosts(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'hosts need root on Linux';
  if (!existsSync(SYSTEMD_CGROUPS)) return 'hosts need cgroups of version 1';
  const missing = ['debootstrap', 'ssh', 'ip', 'unshare', 'pgrep'].filter((name) => !findOnMachine(name));
  return missing.length === 0 ? undefined : `hosts need ${missing.join(', ')}`;
}

/** Installs it once, which needs the network. debootstrap mounts /proc, so it gets namespaces of its own. */
export function installHostSystem(): void {
  if (existsSync(hostSystem())) return;
  console.error('Installing Debian for the hosts (one time) ...');
  const part = `${hostSystem()}.part`;
  rmSync(part, { recursive: true, force: true });
  const install = ['debootstrap', '--variant=minbase', `--include=${PACKAGES}`, 'bookworm', part];
  execFileSync('unshare', ['--mount', '--pid', '--fork', ...install], { encoding: 'utf8' });
  renameSync(part, hostSystem());
}
