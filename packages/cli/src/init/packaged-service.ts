import { chownSync, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseAssignments } from '@etcd-ops/actions/hosts';
import { EtcdOpsError, makeDirectories, spawnChildSync, tryParseJson, writeFileAtomic } from '@etcd-ops/core';
import { DAEMON_COMMAND } from '../daemon/snapshot-flags.ts';
import { flagsOf } from '../options/flag-index.ts';
import { variablesOf } from '../options/resolve-options.ts';
import { readLines } from '../settings/read-lines.ts';
import { readVariables } from '../settings/read-variables.ts';
import { SERVICE_FOLDERS } from '../settings/service-folders.ts';
import type { SettingTexts, SettingsDraft } from './settings-draft.ts';

export const UNIT = 'etcd-ops-snapshot.service';
/** The HTTP address of the service. The daemon's pods on a Kubernetes control plane listen on the same port. */
export const SERVICE_HTTP = '127.0.0.1:9379';
export const VARIABLES_FILE = join(SERVICE_FOLDERS.settings, 'snapshot.env');
/** The directories in which systemd looks for a command without a path: systemd.service(5), "Command lines". */
export const SEARCH_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin'];
/**
 * Returns the lines for snapshot.env that point the service to the configuration file. The lines also clear ETCD_OPS_BUCKET. The systemd
 * unit sets that variable, and it would otherwise override the bucket in the configuration file.
 */
const configPointer = (config: string): string =>
  `\n# The settings are in this file, which \`etcd-ops init\` wrote.\nETCD_OPS_CONFIG=${config}\nETCD_OPS_BUCKET=\n`;

/** The systemd service from the Debian package, or the copy of it that `init` installs. */
export interface PackagedService {
  uid: number;
  gid: number;
  /** The environment variables in snapshot.env. */
  variables: Record<string, string>;
  /** The settings that the user has made in snapshot.env. `init` moves them into the configuration file. */
  settings: SettingTexts;
  /** The directory of the unit files, if they still have to be installed. */
  unitSource?: string;
}

/** Returns the installed service, or undefined if systemd is not running or does not have the unit. */
export function findPackagedService(): PackagedService | undefined {
  if (!existsSync('/run/systemd/system') || readUnitProperty('LoadState') !== 'loaded') return undefined;
  const user = readUnitProperty('User') || 'root';
  const [uid, gid] = ['-u', '-g'].map((flag) => Number(runProgram('id', flag, user))) as [number, number];
  const variables = readVariables(VARIABLES_FILE);
  const settings: SettingTexts = new Map();
  const defaultBucket = join(SERVICE_FOLDERS.state, 'backups');
  // Without ETCD_OPS_BUCKET in snapshot.env, the unit's default directory is the store, if it exists.
  if (variables['ETCD_OPS_BUCKET'] === undefined && existsSync(defaultBucket)) settings.set('bucket', [defaultBucket]);
  for (const named of flagsOf(DAEMON_COMMAND).filter(({ key }) => key !== 'config')) {
    const text = variablesOf(named)
      .map((name) => variables[name])
      .find(Boolean);
    // A relative path is resolved against the service's working directory. A bucket may be a name or a URL, so it is left as it is.
    const isPath = !/bucket$/i.test(named.key) && named.flag.completes !== undefined;
    if (text !== undefined) settings.set(named.key, [isPath ? resolve(SERVICE_FOLDERS.state, text) : text]);
  }
  // Ignore the retention preset that the Debian or RPM package sets by default. It must not override the retention policy that other hosts
  // already use for these backups.
  if (!settings.has('bucket') && variables['ETCD_OPS_PRESET'] === 'recommended') settings.delete('preset');
  return { uid, gid, variables, settings };
}

/** Returns the environment variables that systemd gives the service, including drop-ins, with the precedence of systemd.exec(5). */
export function readUnitEnvironment(): Record<string, string> {
  // Both queries return nothing for a unit that is not installed yet.
  const systemctl = (...words: string[]): string =>
    spawnChildSync('systemctl', words, { encoding: 'utf8' }).stdout ?? '';
  const show = (name: string): string => systemctl('show', '--value', '--property', name, UNIT);
  // Each line has the form `/etc/etcd-ops/snapshot.env (ignore_errors=yes)`.
  const files = [...show('EnvironmentFiles').matchAll(/^(\/.*) \(ignore_errors=\w+\)$/gm)].map(([, path]) => path!);
  return {
    PATH: [...SEARCH_PATH, '/sbin', '/bin'].join(':'),
    ...parseAssignments(systemctl('show-environment')),
    HOME: SERVICE_FOLDERS.state,
    ...parseAssignments(show('Environment')),
    ...Object.fromEntries([VARIABLES_FILE, ...files].flatMap((path) => Object.entries(readVariables(path)))),
  };
}

/**
 * Configures the service to read the configuration file instead of settings in its environment. It also adds the draft's environment
 * variables, and allows the service to write to the directories of the backups and of the off-site copy.
 */
export async function configureService(
  { uid, gid }: PackagedService,
  { path: config, variables }: SettingsDraft,
  { folder, copy }: Record<'folder' | 'copy', string | undefined>,
): Promise<void> {
  const settingVariables = new Set(flagsOf(DAEMON_COMMAND).flatMap(variablesOf));
  const existingText = existsSync(VARIABLES_FILE) ? readLines(VARIABLES_FILE).replace(configPointer(config), '') : '';
  // Comment out the variables that the configuration file or the new variables replace.
  const commentedOut = existingText.replaceAll(/^[ \t]*(\w+)[ \t]*=/gm, (line, name: string) =>
    settingVariables.has(name) || variables.has(name.toUpperCase()) ? `#${line}` : line,
  );
  const added = [...variables].map(([name, value]) => `${name}=${environmentValue(value)}\n`).join('');
  // The `replace` adds a final newline if it is missing.
  const text = commentedOut.replace(/(?<=[^\n])$/, '\n') + added + configPointer(config);
  // Only root may read the new file, because a proxy URL can contain a password.
  await writeFileAtomic(VARIABLES_FILE, Buffer.from(text));
  for (const path of [SERVICE_FOLDERS.state, folder, copy].filter((one) => one !== undefined)) {
    await makeDirectories(resolve(path, '..'), 0o755);
    // `makeDirectories` returns undefined if the directory already exists. An existing directory keeps its owner.
    if ((await makeDirectories(path, 0o700)) !== undefined) chownSync(path, uid, gid);
  }
  if ((folder ?? copy) === undefined) return;
  const dropIns = `/etc/systemd/system/${UNIT}.d`;
  await makeDirectories(dropIns, 0o755);
  const lines = [
    ...(folder === undefined
      ? []
      : ['[Unit]', `RequiresMountsFor=${quoted(folder)}`, '[Service]', `ReadWritePaths=${quoted(folder)}`]),
    // The service must start even if the off-site directory is unavailable. The prefix "-" makes a path optional: systemd.exec(5).
    ...(copy === undefined
      ? []
      : ['[Unit]', 'After=remote-fs.target', '[Service]', `ReadWritePaths=${quoted(`-${copy}`)}`]),
  ];
  await writeFileAtomic(join(dropIns, 'backups.conf'), Buffer.from(`${lines.join('\n')}\n`));
}

/** Quotes a value for an EnvironmentFile, where it needs quotes: systemd.exec(5). */
function environmentValue(value: string): string {
  return /[\s"'\\]/.test(value) ? `"${value.replaceAll(/["\\`$]/g, '\\$&')}"` : value;
}

/** Quotes a path for a unit file. Quotes and backslashes are escaped as in JSON, and % is doubled: systemd.syntax(7), systemd.unit(5). */
function quoted(path: string): string {
  return JSON.stringify(path).replaceAll('%', '%%');
}

/** Starts the service with its new settings. Returns a function that throws if the service's process has exited. */
export function startService(): () => void {
  runProgram('systemctl', 'daemon-reload');
  runProgram('systemctl', 'enable', UNIT);
  runProgram('systemctl', 'restart', UNIT);
  const pid = readUnitProperty('MainPID');
  return () => {
    if (pid === '0' || readUnitProperty('MainPID') !== pid) throw serviceFailure({ en: 'has exited', zh: '已退出' });
  };
}

export function serviceFailure(what: { en: string; zh: string }): EtcdOpsError {
  const words = ['--unit', UNIT, '--lines', '6', '--output', 'cat', '--no-pager'];
  const journal = spawnChildSync('journalctl', words, {
    encoding: 'utf8',
  });
  return new EtcdOpsError('HOST_FAILED', {
    message: { en: `${UNIT} ${what.en}`, zh: `${UNIT} ${what.zh}` },
    cause: new Error(journal.error?.message ?? journal.stdout.trim().split('\n').map(sentenceOf).join('\n')),
    remedy: {
      en: `Fix the error that \`journalctl -u ${UNIT}\` shows, and run init again.`,
      zh: `请处理 \`journalctl -u ${UNIT}\` 指出的问题，然后再次运行 init。`,
    },
  });
}

/** Returns the message of a JSON log line from the journal, without its other fields and stack traces. */
function sentenceOf(line: string): string {
  const { msg, error } = (tryParseJson(line) ?? {}) as { msg?: string; error?: { message?: string } };
  return msg === undefined ? line : `${[msg, error?.message].filter(Boolean).join(': ')}.`;
}

function readUnitProperty(name: string): string {
  return runProgram('systemctl', 'show', '--value', '--property', name, UNIT);
}

export function runProgram(program: string, ...words: string[]): string {
  const { status, stdout, stderr, error } = spawnChildSync(program, words, { encoding: 'utf8' });
  if (status === 0) return stdout.trim();
  const text = `${[program, ...words].join(' ')}: ${error?.message ?? stderr.trim()}`;
  throw new EtcdOpsError('HOST_FAILED', { message: { en: text, zh: text } });
}
