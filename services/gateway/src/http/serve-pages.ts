import { ReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import fastifyStatic from '@fastify/static';
import type { FastifyInstance } from 'fastify';
import { ANONYMOUS } from '../access/session.ts';
import { acceptsGzip } from './accepts-gzip.ts';

/** Matches the file names that contain a content hash. Browsers may cache these files, which contain no cluster data. */
const HASHED_ASSET = /(?:^|[/\\])assets[/\\][^/\\]+-[\w-]{8}\.\w+$/;
const COMPRESSIBLE_TYPE = /^(?:text\/|image\/svg|application\/javascript)/;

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
    if (!HASHED_ASSET.test(path)) return await compress(await buffer(file));
    const cached = compressed.get(path);
    // The file has already been opened, and must be closed if the cache makes reading it unnecessary.
    if (cached !== undefined) file.destroy();
    const content = cached ?? buffer(file).then(async (plain) => await compress(plain));
    compressed.set(path, content);
    // A failed read is not cached, so the next request retries it.
    content.catch(() => compressed.delete(path));
    return await content;
  };
  await app.register(async (pages) => {
    pages.addHook('onSend', async (request, reply, payload) => {
      if (!(payload instanceof ReadStream) || !COMPRESSIBLE_TYPE.test(String(reply.getHeader('content-type')))) {
        return payload;
      }
      void reply.header('vary', 'accept-encoding');
      const isDocument = String(reply.getHeader('content-type')).startsWith('text/html');
      if (isDocument && preloads !== '' && request.session !== ANONYMOUS) void reply.header('link', preloads);
      if (isDocument && base !== '') {
        // Makes the relative URLs in the HTML, such as `src="./assets/x.js"`, begin with the base path.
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
        if (HASHED_ASSET.test(path)) void reply.header('cache-control', 'private, max-age=31536000, immutable');
      },
    });
  });
}
