import { createLogger } from '@etcd-ops/service-kit';
import { Writable } from 'node:stream';
import { expect, test } from 'vitest';
import { runUntilSignal } from './run-until-signal.ts';

test('the daemon can be stopped as soon as it logs that it is backing up', async () => {
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  const stop = (): Promise<void> => {
    resolve();
    return ended;
  };
  const listeners = process.listenerCount('SIGTERM');
  const lines: string[] = [];
  const stream = new Writable({
    write(line: Buffer, _, done) {
      lines.push((JSON.parse(String(line)) as { event: string }).event);
      // Simulates a signal that arrives at this very moment.
      if (lines.length === 1) expect(process.emit('SIGTERM', 'SIGTERM')).toBe(true);
      done();
    },
  });
  const logger = createLogger({ level: 'info', name: 'test', stream });
  expect(await runUntilSignal({ ended, stop, httpPort: 1 }, { logger, announce: {} })).toBe(true);
  expect(lines).toEqual(['backing-up', 'draining-last-delta']);
  expect(process.listenerCount('SIGTERM')).toBe(listeners);
});
