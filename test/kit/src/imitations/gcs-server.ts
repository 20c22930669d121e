import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { ServerFaultEffect } from './server-faults.ts';
import { emptyAnswer, StorageServiceError, type StorageAnswer } from './storage-answer.ts';
import { StorageServer, type StorageServerOptions } from './storage-server.ts';
import { rangeOf, VersionedObjects, type StoredVersion } from './versioned-objects.ts';

const TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let state = byte;
  for (let bit = 0; bit < 8; bit++) state = (state >>> 1) ^ (state & 1 ? 0x82f63b78 : 0);
  return state;
});

/** Returns the checksum in Google's format: CRC-32C, big-endian, in base64. It shares no code with the implementation under test. */
function gcsCrc32c(body: Buffer): string {
  let state = -1;
  for (let at = 0; at < body.length; at++) state = TABLE[(state ^ body[at]!) & 0xff]! ^ (state >>> 8);
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(~state);
  return bytes.toString('base64');
}

interface GcsRequest {
  operation: string;
  method: string;
  headers: Readonly<Record<string, string | undefined>>;
  bucket: string;
  key: string;
  query: URLSearchParams;
}

interface Session {
  key: string;
  stored: Buffer;
  done?: StoredVersion;
}

const PIECE_UNIT = 256 * 1024;

/**
 * A mock of Google Cloud Storage with the bucket `backups`, based on the JSON API reference. Unlike fake-gcs-server, it supports Google's
 * resumable uploads, paginated version listings, locks and fault injection. It does not check tokens.
 */
export class GcsServer extends StorageServer<GcsRequest> {
  readonly objects = new VersionedObjects();
  readonly sessions = new Map<string, Session>();
  /** Further fields of the bucket's resource, such as `lifecycle`. */
  settings: object = {};
  /** Further fields of every object's metadata, such as those that follow from a policy of the bucket. */
  objectFields: object = {};
  pageSize = 1000;
  /** The server keeps at most this many bytes of each upload request. The real service may also keep only part of a request. */
  keptBytesMax = Infinity;

  static async start(options: StorageServerOptions = {}): Promise<GcsServer> {
    const server = new GcsServer(options);
    await server.listen();
    return server;
  }

  protected parse({ method = '', url = '', headers }: IncomingMessage): GcsRequest {
    const { pathname, searchParams: query } = new URL(url, 'http://gcs.invalid');
    const [, bucket = '', objects, key = ''] = /\/storage\/v1\/b\/([^/]+)(\/o)?\/?([^/]*)$/.exec(pathname) ?? [];
    const operation = objects === undefined ? 'bucket' : operationOf(method, key, query);
    return {
      operation,
      method,
      headers: headers as GcsRequest['headers'],
      bucket,
      key: decodeURIComponent(key),
      query,
    };
  }

  protected answer(
    request: GcsRequest,
    { raw, effect, nowMs }: { raw: Buffer; effect: ServerFaultEffect | undefined; nowMs: number },
  ): StorageAnswer {
    try {
      if (effect?.kind === 'refuse') {
        throw new StorageServiceError(effect.status, effect.code, effect.message ?? 'Refused.');
      }
      if (request.bucket !== 'backups') {
        throw new StorageServiceError(404, 'notFound', 'The specified bucket does not exist.');
      }
      return this.#route(request, raw, nowMs);
    } catch (error) {
      if (!(error instanceof StorageServiceError)) throw error;
      const { status, code: reason, message } = error;
      const seconds = effect?.kind === 'refuse' ? effect.retryAfterSeconds : undefined;
      const answer =
        request.operation === 'download'
          ? {
              headers: { 'content-type': 'text/html; charset=UTF-8', 'x-guploader-uploadid': '1' },
              body: Buffer.from(message),
            }
          : jsonAnswer({ error: { code: status, message, errors: [{ reason, message }] } });
      return {
        ...answer,
        status,
        headers: { ...answer.headers, ...(seconds === undefined ? {} : { 'retry-after': `${seconds}` }) },
      };
    }
  }

  #route(request: GcsRequest, raw: Buffer, nowMs: number): StorageAnswer {
    const { operation, query, key } = request;
    switch (operation) {
      case 'insert':
        return this.#insert(request, raw, nowMs);
      case 'start': {
        const id = randomUUID();
        this.sessions.set(id, { key: query.get('name')!, stored: Buffer.alloc(0) });
        return emptyAnswer(200, {
          location: `https://gcs.invalid/upload/storage/v1/b/backups/o?uploadType=resumable&upload_id=${id}`,
        });
      }
      case 'append':
        return this.#append(request, raw, nowMs);
      case 'cancel':
        this.sessions.delete(query.get('upload_id')!);
        return emptyAnswer(499);
      case 'download': {
        const { body, createdAtUs, checksum } = this.#find(request);
        const part = rangeOf(body, request.headers['range']);
        if (part === undefined) {
          throw new StorageServiceError(416, 'requestedRangeNotSatisfiable', 'Request range not satisfiable');
        }
        return {
          ...part,
          headers: { ...part.headers, 'x-goog-generation': `${createdAtUs}`, 'x-goog-hash': `crc32c=${checksum}` },
        };
      }
      case 'get':
        return jsonAnswer({ ...resourceOf(this.#find(request)), ...this.objectFields });
      case 'delete':
        this.#find(request);
        this.#refuseProtected(key, nowMs);
        this.objects.delete(key, nowMs);
        return emptyAnswer(204);
      case 'patch':
        return this.#retain(this.#find(request), raw);
      case 'list': {
        const { versions, next } = this.objects.page({
          prefix: query.get('prefix') ?? '',
          from: query.get('startOffset') ?? '',
          withVersions: query.get('versions') === 'true',
          size: this.pageSize,
          token: query.get('pageToken'),
        });
        return jsonAnswer({
          kind: 'storage#objects',
          items: versions.length === 0 ? undefined : versions.map(resourceOf),
          nextPageToken: next,
        });
      }
      default:
        return jsonAnswer({
          kind: 'storage#bucket',
          versioning: { enabled: this.objects.keepsVersions },
          ...this.settings,
        });
    }
  }

  #find({ key, query }: GcsRequest): StoredVersion {
    const version = this.objects.find(key, query.has('generation') ? Number(query.get('generation')) : undefined);
    if (version === undefined) throw new StorageServiceError(404, 'notFound', `No such object: backups/${key}`);
    return version;
  }

  #refuseProtected(key: string, nowMs: number): void {
    if (this.objects.isIrreplaceable(key, nowMs)) {
      throw new StorageServiceError(403, 'retentionPolicyNotMet', 'It is retained.');
    }
  }

  #write(key: string, body: Buffer, { stated, nowMs }: { stated: string | undefined; nowMs: number }): StoredVersion {
    const checksum = gcsCrc32c(body);
    if (stated !== checksum) throw new StorageServiceError(400, 'invalid', 'The CRC32C is missing or does not match.');
    this.#refuseProtected(key, nowMs);
    return this.objects.write({ key, body, checksum }, nowMs);
  }

  #insert({ headers, query }: GcsRequest, raw: Buffer, nowMs: number): StorageAnswer {
    const delimiter = `\r\n--${headers['content-type']!.split('boundary=')[1]}`;
    const second = raw.indexOf(delimiter);
    const { name, crc32c } = JSON.parse(raw.toString('utf8', raw.indexOf('\r\n\r\n'), second)) as {
      name: string;
      crc32c?: string;
    };
    if (query.get('ifGenerationMatch') === '0' && this.objects.find(name) !== undefined) {
      throw new StorageServiceError(
        412,
        'conditionNotMet',
        'At least one of the pre-conditions you specified did not hold.',
      );
    }
    const body = raw.subarray(raw.indexOf('\r\n\r\n', second) + 4, raw.lastIndexOf(`${delimiter}--`));
    return jsonAnswer(resourceOf(this.#write(name, body, { stated: crc32c, nowMs })));
  }

  /** Appends to a resumable upload. Ignores bytes that were already received, and rejects a gap. A finished upload returns its object. */
  #append({ headers, query }: GcsRequest, raw: Buffer, nowMs: number): StorageAnswer {
    const session = this.sessions.get(query.get('upload_id')!);
    if (session === undefined) throw new StorageServiceError(404, 'notFound', 'No such upload.');
    if (session.done !== undefined) return jsonAnswer(resourceOf(session.done));
    const [, first, total] = /^bytes (?:(\d+)-\d+|\*)\/(\d+|\*)$/.exec(headers['content-range']!)!;
    const offset = Number(first ?? session.stored.length);
    if (offset > session.stored.length || (raw.length % PIECE_UNIT !== 0 && offset + raw.length !== Number(total))) {
      throw new StorageServiceError(400, 'invalid', 'The piece leaves a gap, or is no multiple of 256 KiB.');
    }
    session.stored = Buffer.concat([session.stored, raw.subarray(session.stored.length - offset, this.keptBytesMax)]);
    const { length } = session.stored;
    if (length !== Number(total)) return emptyAnswer(308, length === 0 ? {} : { range: `bytes=0-${length - 1}` });
    session.done = this.#write(session.key, session.stored, {
      stated: headers['x-goog-hash']?.slice('crc32c='.length),
      nowMs,
    });
    return jsonAnswer(resourceOf(session.done));
  }

  #retain(version: StoredVersion, raw: Buffer): StorageAnswer {
    const { retention } = JSON.parse(raw.toString()) as { retention: { mode: string; retainUntilTime: string } };
    const untilMs = Date.parse(retention.retainUntilTime);
    if (untilMs < (version.lock?.untilMs ?? 0)) {
      throw new StorageServiceError(403, 'forbidden', 'The retention cannot be reduced.');
    }
    version.lock = { untilMs, isLocked: retention.mode === 'Locked' };
    return jsonAnswer(resourceOf(version));
  }
}

function operationOf(method: string, key: string, query: URLSearchParams): string {
  if (query.has('upload_id')) return method === 'DELETE' ? 'cancel' : 'append';
  if (method === 'POST') return query.get('uploadType') === 'resumable' ? 'start' : 'insert';
  if (key === '') return 'list';
  return query.get('alt') === 'media' ? 'download' : method.toLowerCase();
}

function resourceOf({ key, body, createdAtUs, endedAtMs, checksum, lock }: StoredVersion): object {
  const until = lock && new Date(lock.untilMs).toISOString();
  return {
    kind: 'storage#object',
    name: key,
    size: `${body.length}`,
    generation: `${createdAtUs}`,
    crc32c: checksum,
    timeCreated: new Date(createdAtUs / 1000).toISOString(),
    timeDeleted: endedAtMs === undefined ? undefined : new Date(endedAtMs).toISOString(),
    retention: lock && { mode: lock.isLocked ? 'Locked' : 'Unlocked', retainUntilTime: until },
    retentionExpirationTime: until,
  };
}

function jsonAnswer(document: object): StorageAnswer {
  return {
    status: 200,
    headers: { 'content-type': 'application/json; charset=UTF-8' },
    body: Buffer.from(JSON.stringify(document)),
  };
}
