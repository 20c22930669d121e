import { writeFile } from 'node:fs/promises';
import { freePorts } from '@etcd-ops/local-servers';
import { findBuiltFile } from '../start-emulator.ts';
import { ACCESS_KEY, SECRET_KEY, type StoreServer } from './store-site.ts';

const INNER_PORTS = [
  ...['master', 'volume', 'filer'].flatMap((part) => [`${part}.port`, `${part}.port.grpc`]),
  's3.port.grpc',
];

export const SEAWEEDFS: StoreServer = {
  find: () => findBuiltFile('bin', 'weed'),
  async start(weed, { directory, port, serve }) {
    const user = { name: 'tests', credentials: [{ accessKey: ACCESS_KEY, secretKey: SECRET_KEY }], actions: ['Admin'] };
    await writeFile(directory.file('users.json'), JSON.stringify({ identities: [user] }));
    const ports = await freePorts(INNER_PORTS.length);
    await serve(weed, [
      'server',
      `-dir=${directory.path}`,
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
      '-master.telemetry=false',
      ...INNER_PORTS.map((flag, index) => `-${flag}=${ports[index]}`),
      // Each bucket takes seven volumes.
      '-volume.max=100',
      '-master.volumeSizeLimitMB=200',
      `-filer.localSocket=${directory.file('filer.sock')}`,
      '-s3',
      `-s3.port=${port}`,
      '-s3.port.iceberg=0',
      `-s3.localSocket=${directory.file('s3.sock')}`,
      `-s3.config=${directory.file('users.json')}`,
    ]);
  },
};
