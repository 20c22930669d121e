import { EtcdOpsError } from '@etcd-ops/core';
import { runScript, type HostShell } from '../host-shell.ts';

/** Returns the sudo password for a login, or undefined if there is no other password to try. */
export type AskSudoPassword = (login: string, wasRejected: boolean) => Promise<string | undefined>;

/** The maximum number of password attempts. By default, pam_faillock locks an account at the third failure (faillock.conf(5)). */
const ATTEMPTS_MAX = 2;
/** This script prints `root`, `sudo` if sudo needs no password, or else sudo's error message. */
const PROBE = 'if [ "$(id -u)" = 0 ]; then echo root; elif sudo -n sh -c : 2>&1; then echo sudo; fi';
/** This script tests a password. sudo receives only one line, because it would treat each further line as another attempt. */
const TRY_PASSWORD = String.raw`if printf '%s\n' "$password" | sudo -S -k -p '' sh -c : 2>&1; then echo sudo; fi`;
const NEEDS_PASSWORD = /password is required|authentication is required/i;
const NOT_PERMITTED = /sudoers|not allowed|may not run/;

/** Makes shells run as root. A password that one host accepts is tried on the next host, and is kept only in memory. */
export class Sudo {
  readonly #ask: AskSudoPassword | undefined;
  #password: string | undefined;
  #lastPrompt: Promise<unknown> = Promise.resolve();

  constructor(ask?: AskSudoPassword) {
    this.#ask = ask;
  }

  /** @throws EtcdOpsError HOST_FAILED, HOST_UNREACHABLE, CANCELLED. */
  async elevate(shell: HostShell, signal: AbortSignal): Promise<HostShell> {
    const answer = lastLine(await runScript(shell, PROBE, { signal }));
    if (answer === 'root') return shell;
    if (answer === 'sudo') return { ...shell, sudo: ['sudo', '-n'] };
    if (!NEEDS_PASSWORD.test(answer)) throw notPermitted(shell, answer);
    // Hosts authenticate one at a time, so that prompts do not overlap, and an accepted password is reused.
    const elevated = this.#lastPrompt.then(() => this.#authenticate(shell, signal));
    this.#lastPrompt = elevated.catch(() => undefined);
    return await elevated;
  }

  async #authenticate(shell: HostShell, signal: AbortSignal): Promise<HostShell> {
    const { label } = shell;
    let failures = 0;
    for (; failures < ATTEMPTS_MAX; failures++) {
      // The first attempt uses the password that another host has accepted, if there is one.
      const password = (failures === 0 ? this.#password : undefined) ?? (await this.#ask?.(label, failures > 0));
      if (password === undefined) break;
      const answer = await runScript(shell, TRY_PASSWORD, { values: { password }, signal });
      if (lastLine(answer) === 'sudo') {
        this.#password = password;
        return { ...shell, sudo: ['sudo', '-S', '-k', '--prompt='], sudoPassword: password };
      }
      if (NOT_PERMITTED.test(answer)) throw notPermitted(shell, lastLine(answer));
    }
    throw new EtcdOpsError('HOST_FAILED', {
      message:
        failures === 0
          ? { en: `${label}: sudo needs a password`, zh: `${label}：sudo 需要密码` }
          : { en: `${label}: sudo has rejected the password`, zh: `${label}：sudo 拒绝了该密码` },
      remedy: {
        en: "Run the command in a terminal so that it can ask for the password, or pass the password with --sudo-password-file. On SUSE, sudo requires root's password.",
        zh: '请在终端中执行该命令（它会询问密码），或用 --sudo-password-file 给出密码。SUSE 的 sudo 需要的是 root 的密码。',
      },
    });
  }
}

function lastLine(text: string): string {
  return text.trim().split('\n').at(-1)!;
}

function notPermitted({ label }: HostShell, reason: string): EtcdOpsError {
  return new EtcdOpsError('HOST_FAILED', {
    message: {
      en: `${label} is not root, and cannot use sudo (${reason})`,
      zh: `${label} 不是 root，也无法使用 sudo（${reason}）`,
    },
    remedy: {
      en: 'In --ssh, specify root or a user who is allowed to run `sudo sh`.',
      zh: '请用 --ssh 指定 root，或可以执行 `sudo sh` 的用户。',
    },
  });
}
