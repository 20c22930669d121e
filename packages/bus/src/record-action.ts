import { stretched } from '@etcd-ops/core';
import { toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { consoleActionSchema, type ConsoleAction } from './messages/console-action.ts';
import { auditSubject } from './names.ts';

/** Adds an entry to the audit stream of the console. */
export async function recordAction(bus: Bus, action: ConsoleAction): Promise<void> {
  const subject = auditSubject(action.cluster);
  try {
    await bus.js.publish(subject, JSON.stringify(consoleActionSchema.parse(action)), {
      timeout: stretched(bus.requestTimeoutMs),
    });
  } catch (error) {
    throw toBusError(error, `Recording to ${subject}`);
  }
}
