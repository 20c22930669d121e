import { execFile, spawn } from 'node:child_process';
import { hostname, networkInterfaces } from 'node:os';
import { EtcdOpsError, isEtcdOpsError, makeScratch, orError } from '@etcd-ops/core';
import { shellWord } from '@etcd-ops/texts';
import { endScript, firstOutput, localShell, runScript, startScript, type HostShell } from '../host-shell.ts';
import { hostOfDestination } from './destinations.ts';

export type Connect = (destination: string, signal: AbortSignal) => Promise<HostShell & AsyncDisposable>;

/** A host without power closes no connection, so ssh has to notice its silence. */
const OPTIONS = [
  'ConnectTimeout=15',
  'ServerAliveInterval=5',
  'ServerAliveCountMax=6',
  'ClearAllForwardings=yes',
  'RemoteCommand=none',
  'ControlPersist=no',
];
/** The path of a socket may have about 100 bytes, which the temporary folder of macOS nearly uses up. */
export const SOCKET_FOLDER = '/tmp';

/**
 * Opens one connection of the system's ssh, which all commands share, so a password or a second factor is asked for once. It ends with this
 * process, also after a kill. This machine itself is reached without ssh.
 * @throws EtcdOpsError HOST_UNREACHABLE, HOST_FAILED without the rights of root, BINARY_MISSING.
 */
export const connectHost: Connect = async (destination, signal) => {
  if (isThisMachine(hostOfDestination(destination))) {
    const local = await orError(() => asRoot({ ...localShell(), label: destination }, signal));
    if (!isEtcdOpsError(local)) return { ...local, [Symbol.asyncDispose]: async () => undefined };
  }
  await using opened = new AsyncDisposableStack();
  const { path } = opened.use(await makeScratch(SOCKET_FOLDER));
  const shellWith = (...more: string[]): HostShell => {
    const options = [...OPTIONS, `ControlPath=${path}/ssh`, ...more].flatMap((option) => ['-o', option]);
    return {
      label: destination,
      sudo: [],
      spawn: (words) => spawn('ssh', ['-T', ...options, '--', destination, words.map(shellWord).join(' ')]),
    };
  };
  const master = startScript(
    shellWith('ControlMaster=yes', ...(await readCipherOptions(destination, signal))),
    'echo; exec cat >/dev/null',
  );
  opened.defer(() => endScript(master));
  await firstOutput(master);
  const shell = await asRoot(shellWith('ControlMaster=no', 'BatchMode=yes'), signal);
  const kept = opened.move();
  return { ...shell, [Symbol.asyncDispose]: () => kept.disposeAsync() };
};

/**
 * Puts AES-GCM first among the ciphers that the user's configuration allows. Processors have instructions for it, so it copies a database
 * with a fraction of the CPU time of ChaCha20, which ssh prefers.
 */
async function readCipherOptions(destination: string, signal: AbortSignal): Promise<string[]> {
  // An ssh that fails here fails again when it connects, and says why.
  const settings = await new Promise<string>((resolve) => {
    execFile('ssh', ['-G', '--', destination], { signal }, (_, output) => resolve(output));
  });
  const allowed = /^ciphers (\S+)$/m.exec(settings)?.[1]?.split(',') ?? [];
  const fast = allowed.filter((name) => name.includes('-gcm@'));
  return fast.length === 0 ? [] : [`Ciphers=${[...new Set([...fast, ...allowed])].join(',')}`];
}

async function asRoot(shell: HostShell, signal: AbortSignal): Promise<HostShell> {
  const { label } = shell;
  const script = 'if [ "$(id -u)" = 0 ]; then echo root; elif sudo -n sh -c :; then echo sudo; fi';
  const answer = await runScript(shell, script, { signal });
  if (answer === 'root\n') return shell;
  if (answer === 'sudo\n') return { ...shell, sudo: ['sudo', '-n'] };
  const message =
    answer === ''
      ? {
          en: `${label} is not root, and may not use sudo without a password`,
          zh: `${label} 不是 root，也不能免密码使用 sudo`,
        }
      : {
          en: `The login of ${label} prints text of its own, which would mix with the data`,
          zh: `${label} 登录时会输出额外的文字，它会混入数据`,
        };
  throw new EtcdOpsError('HOST_FAILED', { message });
}

/** A loopback address may be a forwarded port of another host, so it does not count. */
function isThisMachine(host: string): boolean {
  const own = Object.values(networkInterfaces()).flatMap((list = []) => list.filter(({ internal }) => !internal));
  return host === hostname() || own.some(({ address }) => address === host);
}
