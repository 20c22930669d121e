import { spawnSync } from 'node:child_process';
import { chownSync, existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { EtcdOpsError, makeDirectories, writeFileAtomic } from '@etcd-ops/core';
import { snapshotCommand } from '../commands/snapshot.ts';
import { flagsOf } from '../options/flag-index.ts';
import { variablesOf } from '../options/resolve-options.ts';
import { readVariables } from '../choose-cluster/installed-service.ts';
import { SERVICE_FOLDERS } from '../choose-cluster/service-folders.ts';
import type { Settings } from './settings-draft.ts';

export const UNIT = 'etcd-ops-snapshot.service';
/** The daemon's pods on a Kubernetes control plane listen on the same port. */
export const SERVICE_HTTP = '127.0.0.1:9379';
const VARIABLES_FILE = join(SERVICE_FOLDERS.settings, 'snapshot.env');
/**
 * Returns the lines for snapshot.env that point the service to the configuration file. They also clear ETCD_OPS_BUCKET, which the unit
 * sets, because a variable would override the file.
 */
const configPointer = (config: string): string =>
  `\n# The settings are in this file, which \`etcd-ops init\` wrote.\nETCD_OPS_CONFIG=${config}\nETCD_OPS_BUCKET=\n`;

/** The unit of the Debian package, or its copy that `init` installs. */
export interface PackagedService {
  uid: number;
  gid: number;
  /** The environment variables in snapshot.env. */
  variables: Record<string, string>;
  /** The settings that the user has made in those variables. `init` moves them into the configuration file. */
  settings: Settings;
  /** The folder from which the units are still to be installed. */
  unitSource?: string;
}

/** Returns undefined unless systemd runs here and has the unit. */
export function findPackagedService(): PackagedService | undefined {
  if (!existsSync('/run/systemd/system') || readUnitProperty('LoadState') !== 'loaded') return undefined;
  const user = readUnitProperty('User') || 'root';
  const [uid, gid] = ['-u', '-g'].map((flag) => Number(runProgram('id', flag, user))) as [number, number];
  const variables = readVariables(VARIABLES_FILE);
  const settings: Settings = new Map();
  const oldBucket = join(SERVICE_FOLDERS.state, 'backups');
  if (variables['ETCD_OPS_BUCKET'] === undefined && existsSync(oldBucket)) settings.set('bucket', [oldBucket]);
  for (const named of flagsOf(snapshotCommand).filter(({ key }) => key !== 'config')) {
    const text = variablesOf(named)
      .map((name) => variables[name])
      .find(Boolean);
    const isPath = !/bucket$/i.test(named.key) && named.flag.completes !== undefined;
    if (text !== undefined) settings.set(named.key, [isPath ? resolve(SERVICE_FOLDERS.state, text) : text]);
  }
  // The package sets the preset, and it must not replace the retention of backups that other hosts began.
  if (!settings.has('bucket') && variables['ETCD_OPS_PRESET'] === 'recommended') settings.delete('preset');
  return { uid, gid, variables, settings };
}

/** Lets the service read the file of settings instead of its variables, and write to the folders of the backups and of their copy. */
export async function configureService(
  { uid, gid }: PackagedService,
  config: string,
  { folder, copy }: Record<'folder' | 'copy', string | undefined>,
): Promise<void> {
  const moved = new Set(flagsOf(snapshotCommand).flatMap(variablesOf));
  const earlier = existsSync(VARIABLES_FILE)
    ? readFileSync(VARIABLES_FILE, 'utf8').replace(configPointer(config), '')
    : '';
  const rest = earlier.replaceAll(/^[ \t]*(\w+)[ \t]*=/gm, (line, name: string) =>
    moved.has(name) ? `#${line}` : line,
  );
  await writeFileAtomic(VARIABLES_FILE, Buffer.from(rest + configPointer(config)));
  for (const path of [SERVICE_FOLDERS.state, folder, copy].filter((one) => one !== undefined)) {
    await makeDirectories(resolve(path, '..'), 0o755);
    if ((await makeDirectories(path, 0o700)) !== undefined) chownSync(path, uid, gid);
  }
  if ((folder ?? copy) === undefined) return;
  const dropIns = `/etc/systemd/system/${UNIT}.d`;
  await makeDirectories(dropIns, 0o755);
  const lines = [
    ...(folder === undefined
      ? []
      : ['[Unit]', `RequiresMountsFor=${quoted(folder)}`, '[Service]', `ReadWritePaths=${quoted(folder)}`]),
    // The backups must start while the second store is away, and "-" lets a path be absent: systemd.exec(5).
    ...(copy === undefined
      ? []
      : ['[Unit]', 'After=remote-fs.target', '[Service]', `ReadWritePaths=${quoted(`-${copy}`)}`]),
  ];
  await writeFileAtomic(join(dropIns, 'backups.conf'), Buffer.from(`${lines.join('\n')}\n`));
}

/** Quotes and backslashes are escaped as in JSON, and % begins a specifier: systemd.syntax(7), systemd.unit(5). */
function quoted(path: string): string {
  return JSON.stringify(path).replaceAll('%', '%%');
}

/** Starts the service with its new settings. Returns a function that throws once that process has ended. */
export function startService(): () => void {
  runProgram('systemctl', 'daemon-reload');
  runProgram('systemctl', 'enable', UNIT);
  runProgram('systemctl', 'restart', UNIT);
  const pid = readUnitProperty('MainPID');
  return () => {
    if (pid === '0' || readUnitProperty('MainPID') !== pid) throw serviceFailure({ en: 'has ended', zh: '已退出' });
  };
}

export function serviceFailure(what: { en: string; zh: string }): EtcdOpsError {
  const journal = spawnSync('journalctl', ['--unit', UNIT, '--lines', '6', '--output', 'cat', '--no-pager'], {
    encoding: 'utf8',
  });
  return new EtcdOpsError('HOST_FAILED', {
    message: { en: `${UNIT} ${what.en}`, zh: `${UNIT} ${what.zh}` },
    cause: new Error(journal.error?.message ?? journal.stdout.trim()),
    remedy: {
      en: `Mend what \`journalctl -u ${UNIT}\` names, and run init again.`,
      zh: `请处理 \`journalctl -u ${UNIT}\` 指出的问题，然后再次运行 init。`,
    },
  });
}

function readUnitProperty(name: string): string {
  return runProgram('systemctl', 'show', '--value', '--property', name, UNIT);
}

export function runProgram(program: string, ...words: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, words, { encoding: 'utf8' });
  if (status === 0) return stdout.trim();
  const said = `${[program, ...words].join(' ')}: ${error?.message ?? stderr.trim()}`;
  throw new EtcdOpsError('HOST_FAILED', { message: { en: said, zh: said } });
}
