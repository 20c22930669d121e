import { writeFile } from 'node:fs/promises';
import { AzureServer, GcsServer } from '@etcd-ops/test-kit';
import { tempDir, type TempDir } from '@etcd-ops/local-servers';
import type { ObjectStore } from '../common/object-store.ts';
import type { OpenStoreOptions } from '../common/store-meter.ts';
import type { SpecOf } from '../common/store-spec.ts';
import { openStore } from '../open-store.ts';

export const AZURE_KEY = Buffer.from('the key of the account in these tests').toString('base64');

/** A mock server for Azure or Google, with the settings to connect to it. */
export interface ImitatedCloud<Server extends AzureServer | GcsServer> extends AsyncDisposable {
  server: Server;
  directory: TempDir;
  open(spec?: Partial<Omit<SpecOf<'GCS'>, 'provider'>>, options?: OpenStoreOptions): Promise<ObjectStore>;
}

export async function imitateAzure(clock = Date.now): Promise<ImitatedCloud<AzureServer>> {
  const [server, directory] = [await AzureServer.start({ clock }), tempDir()];
  const file = directory.file('azure.json');
  await writeFile(file, JSON.stringify({ storageAccount: 'account', storageKey: AZURE_KEY }));
  return describeImitation(server, directory, {
    provider: 'ABS',
    bucket: 'backups',
    endpoint: server.endpoint,
    credentials: { file },
  });
}

export async function imitateGcs(): Promise<ImitatedCloud<GcsServer>> {
  const server = await GcsServer.start();
  return describeImitation(server, tempDir(), { provider: 'GCS', bucket: 'backups', endpoint: server.endpoint });
}

function describeImitation<Server extends AzureServer | GcsServer>(
  server: Server,
  directory: TempDir,
  base: SpecOf<'ABS'> | SpecOf<'GCS'>,
): ImitatedCloud<Server> {
  return {
    server,
    directory,
    open: async (spec, options) => await openStore({ ...base, ...spec }, options),
    [Symbol.asyncDispose]: async () => {
      await server.close();
      await directory.remove();
    },
  };
}

/** A clock whose pauses take no time; they are recorded in `waitsMs`. */
export function hurriedClock(waitsMs: number[] = []): NonNullable<OpenStoreOptions['clock']> {
  let nowMs = 0;
  return {
    now: () => nowMs,
    sleep: (ms) => {
      waitsMs.push(ms);
      nowMs += ms;
      return Promise.resolve();
    },
  };
}
