import { rmSync, writeFileSync } from 'node:fs';
import {
  createNatsOperator,
  eventually,
  findBinary,
  freePorts,
  missingBinary,
  oldestAndNewestNats,
  startNats,
  tempDir,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { connectBus, type BusStatus } from './connection.ts';
import { createUserKey } from './rights/user-key.ts';
import { ensureTopology } from './topology.ts';

const USER = { name: 'operator', account: 'CORE', publish: ['>'], subscribe: ['>'] };

describe.each(oldestAndNewestNats())('nats-server %s with an operator and JWTs', (version) => {
  test('connects with a credentials file, and with its renewed contents after expiry', async (context) => {
    if (findBinary('nats-server', version) === undefined) context.skip(missingBinary('nats-server', version));
    await using dir = tempDir();
    const operator = createNatsOperator({ accounts: ['CORE'] });
    const credsFile = dir.file('operator.creds');
    const credentials = operator.credentials(USER);
    writeFileSync(credsFile, credentials);
    await using nats = await startNats({ version, config: operator.config, access: { creds: credentials } });
    await using lasting = await connectBus({ url: nats.url, name: 'lasting', credsFile });
    await ensureTopology(lasting);

    await using bus = await eventually(async () => {
      writeFileSync(credsFile, operator.credentials(USER, { expiresInSeconds: 4 }));
      return await connectBus({ url: nats.url, name: 'expiring', credsFile });
    });
    const seen: BusStatus[] = [];
    bus.onStatus((status) => seen.push(status));
    // The credentials expire and are refused several times while there are no others; the client keeps trying to connect.
    // Within the second of their expiry, the server still accepts them briefly at each attempt.
    await eventually(() => seen.filter(({ type }) => type === 'error').length >= 4 && !bus.connected);
    rmSync(credsFile);
    writeFileSync(credsFile, credentials);
    await bus.whenConnected(AbortSignal.timeout(30_000));
    await ensureTopology(bus);
    expect(JSON.stringify(seen)).not.toContain(/SU[A-Z0-9]{56}/.exec(credentials)![0]);
  });
});

test('errors of a credentials file name the file and do not quote its contents', async () => {
  await using dir = tempDir();
  const path = dir.file('x.creds');
  const [unused] = await freePorts(1);
  const connect = (options: object): Promise<unknown> =>
    connectBus({ url: `nats://127.0.0.1:${unused}`, name: 'x', ...options });
  await expect(connect({ credsFile: path })).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: `The NATS credentials file ${path} cannot be read`,
  });
  const { seed } = createUserKey();
  writeFileSync(path, `${seed.slice(0, -3)}${seed.endsWith('AAA') ? 'BAA' : 'AAA'}`);
  for (const options of [{ credsFile: path }, { nkeyFile: path }]) {
    const refused = expect.objectContaining({ message: `The NATS credentials file ${path} contains no credentials` });
    await expect(connect(options)).rejects.toEqual(refused);
    await expect(connect(options)).rejects.not.toMatchObject({ cause: expect.anything() });
  }
});
