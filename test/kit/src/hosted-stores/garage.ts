import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { eventually, freePorts } from '@etcd-ops/local-servers';
import { findBuiltFile } from '../start-emulator.ts';
import { ACCESS_KEY, SECRET_KEY, type StoreServer } from './store-site.ts';

export const GARAGE: StoreServer = {
  find: () => findBuiltFile('bin', 'garage'),
  async start(program, { directory, port, run, serve }) {
    const [rpcPort] = await freePorts(1);
    const config = directory.file('garage.toml');
    const lines = [
      `metadata_dir = "${directory.file('metadata')}"`,
      `data_dir = "${directory.file('data')}"`,
      'replication_factor = 1',
      `rpc_bind_addr = "127.0.0.1:${rpcPort}"`,
      `rpc_public_addr = "127.0.0.1:${rpcPort}"`,
      `rpc_secret = "${randomBytes(32).toString('hex')}"`,
      '[s3_api]',
      's3_region = "us-east-1"',
      `api_bind_addr = "127.0.0.1:${port}"`,
    ];
    await writeFile(config, lines.join('\n'), { mode: 0o600 });
    await serve(program, ['--config', config, 'server']);
    const garage = (...args: string[]): Promise<string> => run(program, ['--config', config, ...args]);
    await eventually(() => garage('status'), { timeoutMs: 90_000 });
    const [node] = (await garage('node', 'id', '--quiet')).split('@');
    await garage('layout', 'assign', '--zone=tests', '--capacity=1G', node!);
    await garage('layout', 'apply', '--version=1');
    await garage('key', 'import', '--yes', ACCESS_KEY, SECRET_KEY);
    await garage('key', 'allow', '--create-bucket', ACCESS_KEY);
  },
};
