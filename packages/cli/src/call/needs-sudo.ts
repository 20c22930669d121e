import { existsSync } from 'node:fs';
import type { Host } from '../choose-cluster/list-known.ts';
import { usesOfCall, type Call } from '../options/call.ts';
import { isServiceConfig, systemPath } from '../settings/service-folders.ts';

/**
 * Returns whether suggested commands begin with sudo. They do if this process reads the settings of the installed service with permissions
 * that an administrator's shell does not have.
 */
export function needsSudo(call: Call, host: Host, isRoot = process.geteuid?.() === 0): boolean {
  const { environment, service } = host;
  if (call.command.task === 'shell' || !existsSync(systemPath('/usr/bin/sudo', environment))) return false;
  // A daemon suggests sudo if it is the installed service. Any other command does so only if it runs as root.
  const hasSystemFile = isServiceConfig(call.saved?.path, host);
  // systemd sets STATE_DIRECTORY for a unit that has StateDirectory=. Source: systemd.exec(5).
  if (usesOfCall(call).isDaemon === true) return hasSystemFile || environment['STATE_DIRECTORY'] === service.state;
  // In root's own shell, settings may come from environment variables, which sudo would remove.
  return isRoot && (hasSystemFile || (environment['SUDO_USER'] !== undefined && existsSync(service.state)));
}
