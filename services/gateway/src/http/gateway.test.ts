import { gzipSync } from 'node:zlib';
import type { Bus } from '@etcd-ops/bus';
import type { LiveState } from '@etcd-ops/http-api';
import type { Reads } from '@etcd-ops/actions/browse';
import { expect, test } from 'vitest';
import type { FleetConnection } from './fleet-routes.ts';
import { createGateway } from './gateway.ts';

const HOST = { host: '127.0.0.1' };

test('shows running clusters as soon as the connection for them is there', async () => {
  const fleet = {
    absence: 'WRITER_MISSING',
    lines: { read: async () => ({ atMs: 0, clusters: [] }) },
    flags: [],
    bus: { nc: { subscribe: () => ({ closed: Promise.resolve(), unsubscribe: () => undefined }) } },
  } as unknown as FleetConnection;
  await using gateway = await createGateway({
    version: '0.0.0',
    onFault: () => undefined,
    fleet,
    reads: { [Symbol.asyncDispose]: async () => undefined } as unknown as Reads,
    describeFailure: (_language, { message, remedy }) => ({ message, why: message, remedy }),
  });
  const { headers } = await gateway.app.inject({ url: gateway.newLink(), headers: HOST });
  const cookie = String(headers['set-cookie']).split(';')[0]!;
  const state = async (): Promise<LiveState> =>
    (await gateway.app.inject({ url: '/api/v1/clusters/prod/live', headers: { ...HOST, cookie } })).json<LiveState>();
  expect(await state()).toMatchObject({ state: 'none', hindrance: { code: 'WRITER_MISSING' } });
  const answer = { state: 'live', revision: 7, endpoints: [], hasObjects: false, canWrite: true };
  const json = gzipSync(JSON.stringify({ answer })).toString('base64');
  const request = async (): Promise<object> => ({
    string: () => JSON.stringify({ read: 'view', parts: [{ json }] }),
  });
  fleet.writer = { maxPayloadBytes: 1_000_000, nc: { request } } as unknown as Bus;
  expect(await state()).toEqual(answer);
});
