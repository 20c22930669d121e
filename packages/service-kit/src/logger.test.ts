import { EtcdOpsError } from '@etcd-ops/core';
import { describe, expect, it } from 'vitest';
import { createLogger } from './logger.ts';
import { Redaction } from './redaction.ts';

function capture(options: { pretty?: boolean; redaction?: Redaction } = {}) {
  const lines: string[] = [];
  const logger = createLogger({
    level: 'info',
    name: 'scheduler',
    ...options,
    stream: { write: (line) => void lines.push(line) },
  });
  return { logger, lines };
}

describe('createLogger', () => {
  it('writes one JSON object per line, with the level as a word and the time in ISO format', () => {
    const { logger, lines } = capture();
    logger.info('cluster-added', { cluster: 'prod' });
    logger.debug('base-unseen', { reason: 'away' });
    expect(lines).toHaveLength(1);
    expect(JSON.parse(lines[0]!)).toMatchObject({
      level: 'info',
      name: 'scheduler',
      cluster: 'prod',
      msg: 'Cluster added',
      time: expect.stringMatching(/^\d{4}-.*Z$/),
    });
  });

  it('logs the failure of the work with that of its clean-up', () => {
    const { logger, lines } = capture();
    const error = new SuppressedError(new Error('EROFS'), new EtcdOpsError('STORE_FAILED', { message: 'no' }));
    logger.warn('capture-reopened', { error });
    expect(JSON.parse(lines[0]!)).toMatchObject({
      error: { code: 'STORE_FAILED', message: 'no', cleanUp: [{ message: 'EROFS' }] },
    });
  });

  it('names the event of a line, with and without facts, also in a child logger', () => {
    const { logger, lines } = capture();
    logger.info('cluster-added', { cluster: 'prod' });
    logger.child({ service: 'uploader' }).warn('capture-reopened', { error: new Error('x') });
    logger.info('ended');
    const events = lines.map((line) => (JSON.parse(line) as { event?: string }).event);
    expect(events).toEqual(['cluster-added', 'capture-reopened', 'ended']);
    expect(JSON.parse(lines[1]!)).toMatchObject({
      service: 'uploader',
      msg: 'Restarting capture',
      error: { message: 'x' },
    });
  });

  it('writes a recorded failure like an error', () => {
    const { logger, lines } = capture();
    const error = { code: 'STORE_UNREACHABLE', message: 'It is away' };
    logger.warn('capture-reopened', { error });
    expect(JSON.parse(lines[0]!)).toMatchObject({ error });
  });

  it('never writes a secret, wherever it is nested', () => {
    const redaction = new Redaction();
    redaction.add('s3cr3t-"token"');
    const { logger, lines } = capture({ redaction });
    const nested = { password: 'p1', auth: { password: 'p2', username: 'root' }, a: { b: { c: { token: 'p3' } } } };
    logger.child(nested).info('ended');
    // @ts-expect-error -- No event declares such fields, but they would be redacted.
    logger.info('ended', nested);
    logger.info('console-served', { address: 'nats://user:pa55@host:4222' });
    logger.warn('heartbeat-failed', { reason: 'no route to nats://tok3n@host' });
    logger.warn('heartbeat-failed', { reason: 'failed with s3cr3t-"token"' });
    logger.error('failed', { error: new Error('refused: s3cr3t-"token"') });
    const all = lines.join('');
    for (const secret of ['p1', 'p2', 'p3', 'pa55', 'tok3n@', 's3cr3t']) expect(all).not.toContain(secret);
    expect(all).toContain('root');
    expect(all).toContain('host:4222');
  });

  it('describes an operational error by code, message, remedy and causes, a bug by its stack', () => {
    const { logger, lines } = capture();
    logger.error('failed', {
      error: new EtcdOpsError('STORE_FAILED', { message: 'put failed', cause: new Error('disk full') }),
    });
    logger.error('failed', { error: new TypeError('a bug') });
    expect(JSON.parse(lines[0]!).error).toMatchObject({
      code: 'STORE_FAILED',
      message: 'put failed',
      cause: { message: 'disk full' },
    });
    expect(JSON.parse(lines[0]!).error.stack).toBeUndefined();
    expect(JSON.parse(lines[1]!).error.stack).toContain('logger.test');
  });

  it('writes readable lines for terminals', () => {
    const { logger, lines } = capture({ pretty: true });
    logger
      .child({ service: 'uploader' })
      .warn('stream-kept', { cluster: 'a b', error: new EtcdOpsError('BUS_FAILED', { message: 'no' }) });
    expect(lines[0]).toMatch(
      /^\d\d:\d\d:\d\d\.\d{3} WARN {2}uploader The event stream of a removed cluster stays event=stream-kept cluster="a b" error="BUS_FAILED: no"\n$/,
    );
  });
});
