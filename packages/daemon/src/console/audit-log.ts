import { recordAction, type Bus } from '@etcd-ops/bus';
import type { Audit, AuditLine } from '@etcd-ops/gateway';
import { createLogger, type Logger } from '@etcd-ops/service-kit';

export interface AuditLogOptions {
  /** Whether the console requires a sign-in. */
  hasUsers: boolean;
  /** The NATS connection of a fleet. If it is set, audit entries are stored in NATS as well as logged. */
  bus?: Bus | undefined;
  /** Default: a logger on standard error. */
  logger?: Logger;
}

/**
 * Logs the actions in the console to standard error. If the console has no sign-in, reads are not logged, because the only user is the one
 * who started the command in this terminal.
 */
export function auditLog({ hasUsers, bus, logger }: AuditLogOptions): Audit {
  const log = logger ?? createLogger({ level: 'info', name: 'ui', pretty: process.stderr.isTTY });
  return (line, { isRead }) => {
    if (hasUsers || !isRead) log.info('console-action', line);
    if (!hasUsers || bus === undefined || !isStored(line)) return;
    const time = new Date().toISOString();
    recordAction(bus, { version: 1, time, ...line }).catch((error: unknown) =>
      log.error('console-action-not-stored', { error }),
    );
  };
}

/**
 * Returns whether an audit line is stored in the audit stream. Refused anonymous requests are not stored, because a flood of them would
 * evict users' actions from the stream. Failed sign-ins are stored, because they are rate-limited.
 */
function isStored({ user, outcome }: AuditLine): boolean {
  return user !== undefined || outcome === 'SIGN_IN_REFUSED';
}
