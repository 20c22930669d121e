import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import { joinEntries, readPages, viewAnswerSchema, type Bus } from '@etcd-ops/bus';

const decompress = promisify(gunzip);

/**
 * Sends a request whose answer is JSON that restorers compress with gzip and send in pages.
 * @param onBegin Called once a restorer has begun, with its own subject if the answer names one.
 */
export async function requestPacked(
  bus: Bus,
  { endpoint, request }: { endpoint: string; request: object },
  onBegin: (reader?: string) => void = () => undefined,
): Promise<Buffer> {
  const pages = readPages(bus, endpoint, request, { answer: viewAnswerSchema, onProgress: () => onBegin() });
  const parts = async function* () {
    for await (const { reader, parts: found } of pages) {
      onBegin(reader);
      yield* found;
    }
  };
  for await (const { json } of joinEntries(parts(), 'json')) return Buffer.from(json, 'base64');
  throw new Error('A restorer answered without content');
}

export async function unpack(packed: Buffer): Promise<unknown> {
  return JSON.parse((await decompress(packed)).toString());
}
