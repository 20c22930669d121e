/**
 * Moves one file to or from an emulator and prints the milliseconds that it took, without the loading of libraries:
 *
 *     node cloud-transfer.ts <etcd-ops|library> <upload|stream|download> <file> <spec as JSON>
 */
import { createReadStream, createWriteStream, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { StoreSpec } from '@etcd-ops/core';

export type Direction = 'upload' | 'stream' | 'download';
type Transfers = Record<Direction, () => Promise<unknown>>;
type Spec = Exclude<StoreSpec, { provider: 'Local' }>;

const KEY = 'full.db';
const PART_BYTES = 5 * 1024 * 1024;
const PARTS = 5;

const [who, direction, file = '', written = ''] = process.argv.slice(2);
const spec = JSON.parse(written) as Spec;
const transfers = await (who === 'etcd-ops' ? ours() : spec.provider === 'ABS' ? azure() : google());
const begin = performance.now();
await transfers[direction as Direction]();
console.log(performance.now() - begin);
process.exit(0);

function source(): ReturnType<typeof createReadStream> {
  return createReadStream(file, { highWaterMark: 1024 * 1024 });
}

async function ours(): Promise<Transfers> {
  const store = await (await import('@etcd-ops/core')).openStore(spec);
  return {
    upload: async () => await store.putFile(KEY, file),
    stream: async () => await store.putStream(KEY, source()),
    download: async () => await pipeline(store.stream(KEY), createWriteStream(file)),
  };
}

async function azure(): Promise<Transfers> {
  const { BlockBlobClient, newPipeline, StorageSharedKeyCredential } = await import('@azure/storage-blob');
  const value = (name: string): string => readFileSync(join(spec.credentials!.directory!, name), 'utf8');
  const requests = newPipeline(new StorageSharedKeyCredential(value('storageAccount'), value('storageKey')));
  // Azurite rejects the newest API version of the service.
  requests.factories.push({
    create: (next) => ({
      async sendRequest(request) {
        request.headers.set('x-ms-version', '2026-02-06');
        return await next.sendRequest(request);
      },
    }),
  });
  const blob = new BlockBlobClient(`${spec.endpoint}/${spec.bucket}/${KEY}`, requests);
  return {
    upload: async () => await blob.uploadFile(file),
    stream: async () => await blob.uploadStream(source(), PART_BYTES, PARTS),
    download: async () => await blob.downloadToFile(file),
  };
}

async function google(): Promise<Transfers> {
  const [{ Storage }, { OAuth2Client }] = await Promise.all([
    import('@google-cloud/storage'),
    import('google-auth-library'),
  ]);
  // Supply a token, so that the library does not query a metadata server.
  const authClient = new OAuth2Client({
    credentials: { access_token: 'unused', expiry_date: Date.now() + 86_400_000 },
  });
  const bucket = new Storage({ apiEndpoint: spec.endpoint!, projectId: 'bench', authClient }).bucket(spec.bucket);
  return {
    upload: async () => await bucket.upload(file, { destination: KEY }),
    // Only with a chunk size can the library resume a stream, as etcd-ops does.
    stream: async () => await pipeline(source(), bucket.file(KEY).createWriteStream({ chunkSize: PARTS * PART_BYTES })),
    download: async () => await bucket.file(KEY).download({ destination: file }),
  };
}
