import { mkdir } from 'node:fs/promises';
import { findBuiltFile } from '../start-emulator.ts';
import { ACCESS_KEY, SECRET_KEY, type StoreServer } from './store-site.ts';

export const RCLONE: StoreServer = {
  find: () => findBuiltFile('bin', 'rclone'),
  async start(rclone, { directory, port, serve }) {
    const data = directory.file('data');
    await mkdir(data);
    await serve(rclone, ['serve', 's3', data, `--addr=127.0.0.1:${port}`, `--auth-key=${ACCESS_KEY},${SECRET_KEY}`]);
  },
};
