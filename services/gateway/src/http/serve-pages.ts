import { ReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance } from 'fastify';
import { ANONYMOUS } from '../access/session.ts';
import { acceptsGzip } from './accepts-gzip.ts';

/** Matches the file names that contain a content hash. Browsers may cache these files, which contain no cluster data. */
const HASHED = /(?:^|[/\\])assets[/\\][^/\\]+-[\w-]{8}\.\w+$/;
const TEXT = /^(?:text\/|image\/svg|application\/javascript)/;

const compress = promisify(gzip);

/**
 * Serves the console's built pages, compressed if the browser accepts that.
 * @param startupRequests The API requests that the pages send at startup. A signed-in browser preloads them with the scripts.
 * @param base The base path of this server. It is written into the HTML, so that the URL also works without a trailing slash.
 */
export async function servePages(
  app: FastifyInstance,
  directory: string,
  startupRequests: readonly string[] = [],
  base = '',
): Promise<void> {
  const preloads = startupRequests
    .map((path) => `<${base === '' ? '.' : base}${path}>; rel=preload; as=fetch; crossorigin`)
    .join(', ');
  /** Compressed files are cached by path, because compression is the slowest part of loading a page. */
  const compressed = new Map<string, Promise<Buffer>>();
  const readCompressed = async (file: ReadStream): Promise<Buffer> => {
    const path = String(file.path);
    if (!HASHED.test(path)) return await compress(await buffer(file));
    const known = compressed.get(path);
    if (known !== undefined) file.destroy();
    const content = known ?? buffer(file).then(async (plain) => await compress(plain));
    compressed.set(path, content);
    // A failed read is not cached, so the next request retries it.
    content.catch(() => compressed.delete(path));
    return await content;
  };
  await app.register(async (pages) => {
    pages.addHook('onSend', async (request, reply, payload) => {
      if (!(payload instanceof ReadStream) || !TEXT.test(String(reply.getHeader('content-type')))) return payload;
      void reply.header('vary', 'accept-encoding');
      const isDocument = String(reply.getHeader('content-type')).startsWith('text/html');
      if (isDocument && preloads !== '' && request.session !== ANONYMOUS) void reply.header('link', preloads);
      if (isDocument && base !== '') {
        const document = Buffer.from((await buffer(payload)).toString().replaceAll('="./', () => `="${base}/`));
        void reply.header('content-length', document.length);
        return document;
      }
      if (!acceptsGzip(request)) return payload;
      const body = await readCompressed(payload);
      void reply.header('content-encoding', 'gzip').header('content-length', body.length);
      return body;
    });
    await pages.register(fastifyStatic, {
      root: directory,
      cacheControl: false,
      etag: false,
      lastModified: false,
      acceptRanges: false,
      setHeaders: (reply, path) => {
        if (HASHED.test(path)) void reply.header('cache-control', 'private, max-age=31536000, immutable');
      },
    });
  });
}
