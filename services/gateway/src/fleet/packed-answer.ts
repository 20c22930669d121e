import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { joinEntries, readPages, viewAnswerSchema, type Bus } from '@etcd-ops/bus';

const compress = promisify(gzip);
const decompress = promisify(gunzip);

/**
 * Sends a NATS request to the restorer service, and joins the pages of the response. Returns gzipped JSON, which `unpack` decodes.
 * @param onBegin Called for each progress message and each page. Its argument `reader` is the endpoint of the responding restorer replica,
 * and is set only if the page names that endpoint.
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
  throw new Error('The restorer service sent an empty response');
}

export async function pack(answer: unknown): Promise<Buffer> {
  return await compress(JSON.stringify(answer));
}

export async function unpack(packed: Buffer): Promise<unknown> {
  return JSON.parse((await decompress(packed)).toString());
}
