import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import type { EtcdAccess, EtcdCluster } from '@etcd-ops/etcd-client';
import { describe, expect, it, vi } from 'vitest';
import { etcdAccess, EtcdConnections } from './etcd-connections.ts';
import { createLogger } from './logger.ts';

const logger = createLogger({ level: 'silent', name: 'test' });

function makeSpec(endpoint = 'a:1', username = 'root'): ClusterSpec {
  return clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: [endpoint],
    auth: { username, passwordFile: '/secret' },
    store: { provider: 'Local', bucket: '/b' },
  });
}

function setUp({ idleMs = 60_000 } = {}) {
  const made: { access: EtcdAccess; closed: boolean }[] = [];
  const pending: (() => void)[] = [];
  let failure: EtcdOpsError | undefined;
  let isPaused = false;
  const connections = new EtcdConnections({
    logger,
    idleMs,
    async connect(access) {
      if (isPaused) await new Promise<void>((resolve) => pending.push(resolve));
      if (failure !== undefined) throw failure;
      const entry = { access, closed: false };
      made.push(entry);
      return { [Symbol.asyncDispose]: () => Promise.resolve(void (entry.closed = true)) } as EtcdCluster;
    },
  });
  return {
    connections,
    made,
    fail: (error: EtcdOpsError | undefined) => (failure = error),
    pauseConnects: () => (isPaused = true),
    release: () => pending.splice(0).forEach((resolve) => resolve()),
  };
}

describe('EtcdConnections', () => {
  it('shares one connection, and keeps it open after all users have released it', async () => {
    const { connections, made } = setUp();
    const loans = await Promise.all([connections.borrow(makeSpec()), connections.borrow(makeSpec())]);
    expect(loans[0].cluster).toBe(loans[1].cluster);
    for (const loan of loans) await loan[Symbol.asyncDispose]();
    await connections.borrow(makeSpec());
    expect(made).toHaveLength(1);
    await connections.close();
    expect(made[0]!.closed).toBe(true);
    await expect(connections.borrow(makeSpec())).rejects.toMatchObject({ code: 'CANCELLED' });
  });

  it.each([
    ['ETCD_WRONG_CLUSTER', [true, false]],
    ['ETCD_TIMEOUT', [false]],
  ] as const)('repeats work once on a new connection only if the cluster has another id: %s', async (code, closed) => {
    const { connections, made } = setUp();
    const work = vi.fn<() => Promise<never>>(() => Promise.reject(new EtcdOpsError(code, { message: code })));
    await expect(connections.use(makeSpec(), {}, work)).rejects.toMatchObject({ code });
    expect(work).toHaveBeenCalledTimes(closed.length);
    expect(made.map((one) => one.closed)).toEqual(closed);
  });

  it('reconnects when the access changed, and closes the old connection after its last user', async () => {
    const { connections, made } = setUp();
    const old = await connections.borrow(makeSpec('a:1'));
    const next = await connections.borrow(makeSpec('b:1'));
    expect(made.map(({ access }) => access.endpoints)).toEqual([['a:1'], ['b:1']]);
    expect(made[0]!.closed).toBe(false);
    await old[Symbol.asyncDispose]();
    await old[Symbol.asyncDispose]();
    expect(made.map(({ closed }) => closed)).toEqual([true, false]);
    connections.forget('prod');
    await next[Symbol.asyncDispose]();
    expect(made[1]!.closed).toBe(true);
  });

  it('closes connections unused for a while, and checks the rights once per access', async () => {
    vi.useFakeTimers();
    try {
      let tried = 0;
      const made: { closed: boolean }[] = [];
      const connections = new EtcdConnections({
        logger,
        idleMs: 1_000,
        connect() {
          const entry = { closed: false };
          made.push(entry);
          return Promise.resolve({
            checkRights: () => Promise.resolve((tried++, [])),
            [Symbol.asyncDispose]: () => Promise.resolve(void (entry.closed = true)),
          } as unknown as EtcdCluster);
        },
      });
      const closed = (): boolean[] => made.map((entry) => entry.closed);
      const first = await connections.borrow(makeSpec());
      const second = await connections.borrow(makeSpec());
      await first[Symbol.asyncDispose]();
      await vi.advanceTimersByTimeAsync(5_000);
      expect(closed()).toEqual([false]);
      await second[Symbol.asyncDispose]();
      await vi.advanceTimersByTimeAsync(999);
      const third = await connections.borrow(makeSpec());
      await vi.advanceTimersByTimeAsync(5_000);
      expect(closed()).toEqual([false]);
      await third[Symbol.asyncDispose]();
      await vi.advanceTimersByTimeAsync(1_000);
      expect(closed()).toEqual([true]);
      await connections.borrow(makeSpec());
      expect(closed()).toEqual([true, false]);
      await vi.advanceTimersByTimeAsync(0);
      expect(tried).toBe(1);
      await connections.borrow(makeSpec('b:1'));
      await vi.advanceTimersByTimeAsync(0);
      expect(tried).toBe(2);
      await connections.close();
    } finally {
      vi.useRealTimers();
    }
  });

  it('retries after a failure', async () => {
    const { connections, made, fail } = setUp();
    fail(new EtcdOpsError('ETCD_UNREACHABLE', { message: 'away' }));
    await expect(connections.borrow(makeSpec())).rejects.toMatchObject({ code: 'ETCD_UNREACHABLE' });
    fail(undefined);
    await connections.borrow(makeSpec());
    expect(made).toHaveLength(1);
  });

  it('an aborted caller stops waiting, and connecting continues for the others', async () => {
    const { connections, made, pauseConnects, release } = setUp();
    pauseConnects();
    const stop = new AbortController();
    const impatient = expect(connections.borrow(makeSpec(), { signal: stop.signal })).rejects.toMatchObject({
      code: 'CANCELLED',
    });
    const patient = connections.borrow(makeSpec());
    stop.abort();
    await impatient;
    release();
    await patient;
    expect(made).toHaveLength(1);
  });

  it('reports missing rights, and warnings of a connection', async () => {
    const lines: string[] = [];
    const stream = { write: (line: string) => void lines.push(line) };
    const error = new EtcdOpsError('ETCD_AUTH', { message: 'the user reader is missing a permission' });
    let warn: EtcdAccess['onWarning'];
    await using connections = new EtcdConnections({
      logger: createLogger({ level: 'info', name: 'test', stream }),
      connect: (access) => {
        warn = access.onWarning;
        const missing = [{ credential: 'maintenance', calls: ['Snapshot'], error }];
        return Promise.resolve({
          checkRights: () => Promise.resolve(missing),
          [Symbol.asyncDispose]: () => Promise.resolve(),
        } as unknown as EtcdCluster);
      },
    });
    await connections.borrow(makeSpec());
    warn!(new EtcdOpsError('ETCD_TLS', { message: 'The new TLS files are not used' }));
    warn!(new EtcdOpsError('ETCD_TLS', { message: 'The new TLS files are not used' }));
    await vi.waitFor(() => expect(lines).toHaveLength(2), 60_000);
    expect(lines.join('')).toContain('the user reader is missing a permission');
    expect(lines.join('')).toContain('The new TLS files are not used');
  });

  it('passes a password on only as its file', () => {
    expect(etcdAccess(makeSpec())).toEqual({
      endpoints: ['a:1'],
      connectTimeoutMs: 10_000,
      requestTimeoutMs: 10_000,
      auth: { username: 'root', passwordFile: '/secret' },
    });
    const maintenanceAuth = { username: 'keeper', passwordFile: '/other' };
    expect(etcdAccess({ ...makeSpec(), maintenanceAuth })).toMatchObject({
      auth: { username: 'root' },
      maintenanceAuth,
    });
  });
});
