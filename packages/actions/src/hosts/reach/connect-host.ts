import { hostname, networkInterfaces } from 'node:os';
import { execChild, isEtcdOpsError, makeScratch, orError, spawnChild, stretched } from '@etcd-ops/core';
import { shellWord } from '@etcd-ops/texts';
import { endScript, firstOutput, localShell, spawnUnattended, startScript, type HostShell } from '../host-shell.ts';
import { hasSameLogin, hostOfDestination } from './destinations.ts';
import { Sudo, type AskSudoPassword } from './sudo.ts';

type Connection = HostShell & AsyncDisposable;

/** Opens a root shell on a host. A failed login is retried with the user, port and key that ~/.ssh/config has for the host `template`. */
export type Connect = (destination: string, signal: AbortSignal, template?: string) => Promise<Connection>;

/** The options of every ssh call. The timeouts detect a dead host, because a host that loses power does not close its connections. */
const ownOptions = (): string[] => [
  `ConnectTimeout=${stretched(15)}`,
  `ServerAliveInterval=${stretched(5)}`,
  'ServerAliveCountMax=6',
  'ClearAllForwardings=yes',
  'RemoteCommand=none',
  'ControlPersist=no',
];
/**
 * The directory for Unix sockets. The system's temporary directory is not used, because a socket path is limited to about 100 bytes, and on
 * macOS that directory's path is nearly that long.
 */
export const SOCKET_FOLDER = '/tmp';

/** Matches the lines of `ssh -G` that decide how to log in. */
const LOGIN_SETTINGS = /^(?:user|port|identityfile|certificatefile|proxyjump|proxycommand) .*$/gm;

/**
 * Returns a function that opens root shells on hosts during one etcd-ops command. The local machine is reached without ssh. The returned
 * function throws EtcdOpsError HOST_UNREACHABLE or BINARY_MISSING. It throws HOST_FAILED if it cannot become root.
 */
export function createConnector(askPassword?: AskSudoPassword): Connect {
  const sudo = new Sudo(askPassword);
  return async (destination, signal, template) => {
    await using opened = new AsyncDisposableStack();
    const local = isThisMachine(hostOfDestination(destination)) ? { ...localShell(), label: destination } : undefined;
    // On this machine, first try to become root without a password. If that fails, try ssh, and only then sudo with a password.
    let shell = local && (await orError(() => new Sudo().elevate(local, signal)));
    if (shell === undefined || isEtcdOpsError(shell)) {
      const remote = await orError(() => logIn(destination, template, signal));
      if (isEtcdOpsError(remote) && local === undefined) throw remote;
      shell = await sudo.elevate(isEtcdOpsError(remote) ? local! : opened.use(remote), signal);
    }
    const kept = opened.move();
    return { ...shell, [Symbol.asyncDispose]: () => kept.disposeAsync() };
  };
}

/** Logs in at `destination`. If that fails, it tries the settings that ~/.ssh/config has for `template`, with the same host. */
async function logIn(destination: string, template: string | undefined, signal: AbortSignal): Promise<Connection> {
  const settings = await readSshSettings(destination, signal);
  try {
    return await openSsh(destination, destination, cipherOptions(settings));
  } catch (error) {
    signal.throwIfAborted();
    if (template === undefined || !hasSameLogin(destination, template)) throw error;
    const inherited = await readSshSettings(template, signal);
    // With the same settings, a second attempt would fail in the same way.
    if (String(inherited.match(LOGIN_SETTINGS)) === String(settings.match(LOGIN_SETTINGS))) throw error;
    const host = /^hostname (\S+)$/m.exec(settings)?.[1] ?? hostOfDestination(destination);
    return await openSsh(destination, template, [`HostName=${host}`, ...cipherOptions(inherited)]);
  }
}

/**
 * Opens one ssh connection that all commands share, so that a password or a second factor is asked for only once. The connection closes
 * when this process exits, even if the process is killed.
 */
async function openSsh(label: string, destination: string, given: readonly string[]): Promise<Connection> {
  await using opened = new AsyncDisposableStack();
  const { path } = opened.use(await makeScratch(SOCKET_FOLDER));
  const shellWith = (start: typeof spawnUnattended, ...roleOptions: string[]): HostShell => {
    const options = [...ownOptions(), `ControlPath=${path}/ssh`, ...roleOptions, ...given].flatMap((option) => [
      '-o',
      option,
    ]);
    return {
      label,
      sudo: [],
      spawn: (words) => start('ssh', ['-T', ...options, '--', destination, words.map(shellWord).join(' ')]),
    };
  };
  // The master connection prints a line once it is up, and then lives until this process closes its standard input. Only the master may
  // prompt, so only it stays in the terminal. Its clients handle SIGHUP even under nohup (`mux_client_request_session` in OpenSSH's mux.c).
  const inTerminal: typeof spawnUnattended = (program, words) => spawnChild(program, words);
  const master = startScript(shellWith(inTerminal, 'ControlMaster=yes'), 'echo; exec cat >/dev/null');
  opened.defer(() => endScript(master));
  await firstOutput(master);
  const kept = opened.move();
  return {
    ...shellWith(spawnUnattended, 'ControlMaster=no', 'BatchMode=yes'),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** Returns the output of `ssh -G`. Errors are ignored, because the connection that follows fails too and reports the cause. */
function readSshSettings(destination: string, signal: AbortSignal): Promise<string> {
  return new Promise((resolve) => {
    execChild('ssh', ['-G', '--', destination], { signal }, (_, output) => resolve(output));
  });
}

/**
 * Puts AES-GCM first among the ciphers that the user's configuration allows. CPUs accelerate AES-GCM, so copying a database takes a
 * fraction of the CPU time that it takes with ChaCha20, the default of ssh.
 */
function cipherOptions(settings: string): string[] {
  const allowed = /^ciphers (\S+)$/m.exec(settings)?.[1]?.split(',') ?? [];
  const fast = allowed.filter((name) => name.includes('-gcm@'));
  return fast.length === 0 ? [] : [`Ciphers=${[...new Set([...fast, ...allowed])].join(',')}`];
}

/** Returns whether a host is the local machine. A loopback address does not count, because it may be a forwarded port of another host. */
export function isThisMachine(host: string): boolean {
  const own = Object.values(networkInterfaces()).flatMap((list = []) => list.filter(({ internal }) => !internal));
  return host === hostname() || own.some(({ address }) => address === host);
}
