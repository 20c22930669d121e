import { findNatsServer } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { askVersion, findBinary } from '@etcd-ops/local-servers';
import { emitJson, emitText } from '../output/emit.ts';
import { ownText, renderTable } from '@etcd-ops/texts';

/**
 * Prints the programs that other commands start, and where they were found.
 * @throws EtcdOpsError BINARY_MISSING
 */
export async function runSetup(output: 'table' | 'json'): Promise<void> {
  const natsServer = await findNatsServer();
  const programs = [
    { name: 'nats-server', version: runningVersion('nats-server', natsServer), path: natsServer },
    { name: 'etcd', ...findEtcd() },
  ];
  if (output === 'json') return emitJson({ programs });
  emitText(
    renderTable(
      [
        { en: 'program', zh: '程序' },
        { en: 'version', zh: '版本' },
        { en: 'path', zh: '路径' },
      ].map(ownText),
      programs.map(({ name, version, path }) => [name, version, path]),
    ),
  );
}

function findEtcd(): { version: string; path: string } {
  const path = findBinary('etcd');
  if (path !== undefined) return { version: runningVersion('etcd', path), path };
  throw new EtcdOpsError('BINARY_MISSING', {
    message: 'There is no etcd on PATH',
    facts: { program: 'etcd' },
    remedy: {
      en: 'Install etcd 3.4 or newer (Debian: apt install etcd-server). Backups and restores do not need it.',
      zh: '请安装 etcd 3.4 或更新版本（Debian：apt install etcd-server）。备份和恢复不需要它。',
    },
  });
}

function runningVersion(name: 'etcd' | 'nats-server', path: string): string {
  const version = askVersion(name, path);
  if (version !== undefined) return version;
  throw new EtcdOpsError('BINARY_MISSING', {
    message: `${path} does not run on this machine: it did not print its version`,
    facts: { program: name },
    remedy: { en: `Install a ${name} that was built for this machine.`, zh: `请安装为本机构建的 ${name}。` },
  });
}
