/** Returns the prefix that replaces `etcd-ops` in suggested commands, or an empty string if the deployment has set none. */
export function commandPrefix(): string {
  return process.env['ETCD_OPS_COMMAND_PREFIX']?.trim() ?? '';
}

export const SUDO_PREFIX = 'sudo etcd-ops';

let needsSudo = false;

/** Sets whether the people who read this process's texts need sudo to run the suggested commands. */
export function suggestSudo(isNeeded: boolean): void {
  needsSudo = isNeeded;
}

/** Returns the prefix for texts that people read. Replies to programs use `commandPrefix`, which never adds sudo by itself. */
export function shownPrefix(): string {
  return commandPrefix() || (needsSudo ? SUDO_PREFIX : '');
}
