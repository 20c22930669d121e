import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError, spawnChildSync, writeFileAtomic } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { defaultConfigPaths, SERVICE_FOLDERS } from '../settings/service-folders.ts';
import type { InitContext } from './init-context.ts';
import {
  findPackagedService,
  runProgram,
  SEARCH_PATH,
  serviceFailure,
  UNIT,
  type PackagedService,
} from './packaged-service.ts';
import { HIDDEN } from './service-files.ts';

const UNIT_FOLDER = '/etc/systemd/system';
const UNIT_NAMES = /^etcd-ops-(?:snapshot|.*files)\.(?:service|timer)$/;
const HEADING =
  '# `etcd-ops init --install-service` wrote this file, and replaces it. Make changes with `systemctl edit`.\n';
const USER = 'etcd-ops';
/**
 * The service's user does not exist yet during planning, so file access is tested as `nobody`, which has the permissions that this user
 * will have.
 */
const NOBODY = { uid: 65_534, gid: 65_534 };

/**
 * Plans the systemd service that `init` configures: the installed service, a new service, or none. If the units still have to be installed,
 * the result has `unitSource`, the directory of the unit files. Installing needs --install-service, or confirmation in a terminal.
 * @throws EtcdOpsError HOST_FAILED if --install-service is not possible.
 */
export async function planService(
  { given, draft, ask }: InitContext,
  installed: PackagedService | undefined,
): Promise<PackagedService | undefined> {
  const unit = join(UNIT_FOLDER, UNIT);
  // Only a unit that `init` has written itself is replaced.
  const reinstalls = given.installService && existsSync(unit) && readFileSync(unit, 'utf8').startsWith(HEADING);
  if (installed !== undefined && !reinstalls) return installed;
  const sourceOrReason = findUnits(draft.path);
  if (typeof sourceOrReason !== 'string') {
    if (!given.installService) return undefined;
    throw new EtcdOpsError('HOST_FAILED', {
      message: {
        en: `The service cannot be installed: ${sourceOrReason.en}`,
        zh: `无法安装服务：${sourceOrReason.zh}`,
      },
      remedy: {
        en: 'See docs/operations/service.md#without-the-package for the requirements. Nothing was changed.',
        zh: '所需条件见 docs/zh/operations/service.md#without-the-package。未改动任何内容。',
      },
    });
  }
  const question = {
    en: `Install the systemd units of etcd-ops, and create the system user ${USER}?`,
    zh: `是否安装 etcd-ops 的 systemd 单元及其用户 ${USER}？`,
  };
  // The installation is offered only at the first setup of a host, which has no `standby` in its earlier file.
  const isOffered = given.startService && !given.plan && !draft.earlier.has('standby');
  if (!given.installService && !(isOffered && (await ask.yesOrNo(question, true)) === true)) return undefined;
  return { ...NOBODY, variables: {}, settings: new Map(), ...installed, unitSource: sourceOrReason };
}

/** Returns the directory of the unit files that came with the installed program, or the reason why systemd could not run that program. */
function findUnits(config: string): string | LocalizedText {
  const { system } = defaultConfigPaths({ environment: {}, service: SERVICE_FOLDERS });
  if (process.getuid?.() !== 0 || config !== system || !existsSync('/run/systemd/system')) {
    return {
      en: `it needs root and systemd, and the configuration file must be ${system}`,
      zh: `需要 root、systemd，且设置须位于 ${system}`,
    };
  }
  const launcher = SEARCH_PATH.map((folder) => join(folder, 'etcd-ops')).find((path) => existsSync(path));
  const source = launcher && join(realpathSync(launcher), '..', '..', 'deploy', 'systemd');
  if (source === undefined || !existsSync(join(source, UNIT))) {
    return {
      en: 'etcd-ops is neither installed nor linked in /usr/bin or /usr/local/bin',
      zh: 'etcd-ops 未安装或链接到 /usr/bin 或 /usr/local/bin',
    };
  }
  const options = { ...NOBODY, cwd: '/', env: { PATH: [...SEARCH_PATH, '/bin'].join(':') } };
  // Both Node and the launcher must be outside the directories that systemd hides from the service, and must run as its user.
  const unrunnable = [process.execPath, launcher!].find(
    (program) => HIDDEN.test(realpathSync(program)) || spawnChildSync(program, ['--version'], options).status !== 0,
  );
  return unrunnable === undefined
    ? source
    : { en: `the service user could not run ${unrunnable}`, zh: `其用户无法运行 ${unrunnable}` };
}

/**
 * Adapts a packaged systemd unit so that it starts the etcd-ops launcher script through `env`. Under SELinux, a service starts in systemd's
 * security domain, where Node cannot run. The service leaves that domain only by executing a file that SELinux labels as a program. `env`
 * has that label, but the launcher script may not: npm's directories are labelled as libraries, and an unpacked archive can have any label.
 */
export function unitToInstall(packaged: string): string {
  return HEADING + packaged.replace(/^ExecStart=(?=etcd-ops )/m, 'SyslogIdentifier=etcd-ops\nExecStart=/usr/bin/env ');
}

/** Creates the user and the units as the Debian package does, and returns the ids of that user. */
export async function installService(unitSource: string): Promise<Pick<PackagedService, 'uid' | 'gid'>> {
  if (spawnChildSync('id', [USER]).status !== 0) {
    const home = ['--no-create-home', '--home-dir', SERVICE_FOLDERS.state];
    runProgram('useradd', '--system', '--user-group', ...home, '--shell', '/usr/sbin/nologin', USER);
  }
  // The main unit sorts last by name, so it is installed last. An interrupted installation is therefore never mistaken for a complete one.
  for (const name of readdirSync(unitSource)
    .filter((one) => UNIT_NAMES.test(one))
    .toSorted()) {
    await writeFileAtomic(
      join(UNIT_FOLDER, name),
      Buffer.from(unitToInstall(readFileSync(join(unitSource, name), 'utf8'))),
    );
    await chmod(join(UNIT_FOLDER, name), 0o644);
  }
  runProgram('systemctl', 'daemon-reload');
  const service = findPackagedService();
  if (service === undefined) throw serviceFailure({ en: 'cannot be loaded', zh: '无法加载' });
  return { uid: service.uid, gid: service.gid };
}
