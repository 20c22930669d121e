import { hash, randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { ServerFaultEffect } from './server-faults.ts';
import {
  element,
  elementsOf,
  emptyAnswer,
  StorageServiceError,
  xmlAnswer,
  type StorageAnswer,
} from './storage-answer.ts';
import { StorageServer, type StorageServerOptions } from './storage-server.ts';
import { rangeOf, VersionedObjects, type StoredVersion } from './versioned-objects.ts';

interface AzureRequest {
  operation: string;
  method: string;
  headers: Readonly<Record<string, string | undefined>>;
  container: string;
  key: string;
  query: URLSearchParams;
}

const OPERATIONS: Readonly<Record<string, string>> = {
  'PUT ': 'PutBlob',
  'PUT block': 'PutBlock',
  'PUT blocklist': 'PutBlockList',
  'PUT immutabilityPolicies': 'SetImmutabilityPolicy',
  'GET ': 'GetBlob',
  'GET list': 'ListBlobs',
  'HEAD ': 'GetBlobProperties',
  'DELETE ': 'DeleteBlob',
};

/**
 * A mock of Azure Blob Storage with one container at `/<account>/backups`, based on the REST reference of the Blob service. Unlike Azurite,
 * it supports versions, immutability policies and fault injection. It does not check signatures, which the tests with Azurite cover.
 */
export class AzureServer extends StorageServer<AzureRequest> {
  readonly objects = new VersionedObjects();
  pageSize = 5000;
  /** Whether a container of an account with versioning also has version-level immutability. */
  allowsVersionLocks = true;
  /** Staged blocks, and those of the last commit, by key and id. */
  readonly #blocks = new Map<string, Map<string, Buffer>>();

  static async start(options: StorageServerOptions = {}): Promise<AzureServer> {
    const server = new AzureServer(options);
    await server.listen();
    return server;
  }

  /** Source: "List Blobs", Remarks: with a hierarchical namespace, `/` has the lowest sort order in a recursive listing. */
  useHierarchicalNamespace(): void {
    this.objects.sortKey = (key) => key.replaceAll('/', '\0');
  }

  protected parse({ method = '', url = '', headers }: IncomingMessage): AzureRequest {
    const { pathname, searchParams: query } = new URL(url, 'http://azure.invalid');
    const [, , container = '', ...rest] = decodeURIComponent(pathname).split('/');
    const isAboutContainer = query.get('restype') === 'container' && !query.has('comp');
    const operation = isAboutContainer ? 'GetContainerProperties' : OPERATIONS[`${method} ${query.get('comp') ?? ''}`];
    return {
      operation: operation ?? '',
      method,
      headers: headers as AzureRequest['headers'],
      container,
      key: rest.join('/'),
      query,
    };
  }

  protected answer(
    request: AzureRequest,
    { raw, effect, nowMs }: { raw: Buffer; effect: ServerFaultEffect | undefined; nowMs: number },
  ): StorageAnswer {
    const common = { 'x-ms-request-id': randomUUID(), date: new Date(nowMs).toUTCString() };
    try {
      if (effect?.kind === 'refuse') {
        throw new StorageServiceError(effect.status, effect.code, effect.message ?? 'Refused.');
      }
      if (request.container !== 'backups') throw refusal(404, 'ContainerNotFound');
      const answer = this.#route(request, raw, nowMs);
      return { ...answer, headers: { ...answer.headers, ...common } };
    } catch (error) {
      if (!(error instanceof StorageServiceError)) throw error;
      const seconds = effect?.kind === 'refuse' ? effect.retryAfterSeconds : undefined;
      const headers = {
        ...common,
        'x-ms-error-code': error.code,
        ...(seconds === undefined ? {} : { 'retry-after': `${seconds}` }),
      };
      return {
        ...xmlAnswer('Error', [element('Code', error.code), element('Message', error.message)], headers),
        status: error.status,
      };
    }
  }

  #route(request: AzureRequest, raw: Buffer, nowMs: number): StorageAnswer {
    const { operation, key, query, headers } = request;
    const stated = headers['x-ms-blob-content-md5'] ?? headers['content-md5'];
    if (stated !== undefined && stated !== hash('md5', raw, 'base64')) throw refusal(400, 'Md5Mismatch');
    switch (operation) {
      case 'PutBlob':
        return this.#commit(request, { body: raw, checksum: hash('md5', raw, 'base64') }, nowMs);
      case 'PutBlock':
        this.#blocks.set(key, (this.#blocks.get(key) ?? new Map<string, Buffer>()).set(query.get('blockid')!, raw));
        return emptyAnswer(201);
      case 'PutBlockList': {
        const staged = this.#blocks.get(key) ?? new Map<string, Buffer>();
        const blocks = elementsOf(raw.toString(), 'Latest').map((id) => [id, staged.get(id)!] as const);
        if (blocks.some(([, block]) => block === undefined)) throw refusal(400, 'InvalidBlockList');
        const answer = this.#commit(request, { body: Buffer.concat(blocks.map(([, block]) => block)) }, nowMs);
        this.#blocks.set(key, new Map(blocks));
        return answer;
      }
      case 'GetBlob':
      case 'GetBlobProperties':
        return this.#read(request);
      case 'DeleteBlob':
        this.#find(request);
        // Unlike on S3 and Google Cloud Storage, a locked blob cannot be overwritten even with versioning. Source: "Version-level WORM
        // policies for immutable blob data", Scenarios.
        if (this.objects.isLocked(key, nowMs)) throw refusal(409, 'BlobImmutableDueToPolicy');
        this.objects.delete(key, nowMs);
        return emptyAnswer(202);
      case 'SetImmutabilityPolicy': {
        const version = this.#find(request);
        const untilMs = Date.parse(headers['x-ms-immutability-policy-until-date']!);
        if (version.lock?.isLocked === true && untilMs < version.lock.untilMs) {
          throw refusal(409, 'OperationNotAllowed');
        }
        version.lock = { untilMs, isLocked: headers['x-ms-immutability-policy-mode'] === 'Locked' };
        return emptyAnswer(200);
      }
      case 'ListBlobs':
        return query.has('delimiter') ? this.#listLevel(query) : this.#list(query);
      case 'GetContainerProperties':
        return emptyAnswer(200, {
          'x-ms-immutable-storage-with-versioning-enabled': `${this.objects.keepsVersions && this.allowsVersionLocks}`,
        });
      default:
        throw refusal(400, 'UnsupportedHttpVerb');
    }
  }

  #find({ key, query }: AzureRequest): StoredVersion {
    const id = query.get('versionid');
    const version = this.objects.find(key, id === null ? undefined : Date.parse(id) * 1000 + Number(id.slice(23, 26)));
    if (version === undefined) throw refusal(404, 'BlobNotFound');
    return version;
  }

  #commit({ key, headers }: AzureRequest, content: { body: Buffer; checksum?: string }, nowMs: number): StorageAnswer {
    if (headers['if-none-match'] === '*' && this.objects.find(key) !== undefined) {
      throw refusal(409, 'BlobAlreadyExists');
    }
    if (this.objects.isIrreplaceable(key, nowMs)) throw refusal(409, 'BlobImmutableDueToPolicy');
    this.#blocks.delete(key);
    const version = this.objects.write({ key, ...content }, nowMs);
    return emptyAnswer(201, {
      etag: etagOf(version),
      ...(this.objects.keepsVersions ? { 'x-ms-version-id': idOf(version) } : {}),
    });
  }

  #read(request: AzureRequest): StorageAnswer {
    const version = this.#find(request);
    const { 'if-match': tag, 'x-ms-range': range } = request.headers;
    if (tag !== undefined && tag !== etagOf(version)) throw refusal(412, 'ConditionNotMet');
    const part = range?.startsWith('bytes=-') === true ? undefined : rangeOf(version.body, range);
    if (part === undefined) throw refusal(416, 'InvalidRange');
    const { lock, checksum } = version;
    const headers = {
      ...part.headers,
      etag: etagOf(version),
      'last-modified': timeOf(version),
      ...(checksum === undefined || part.status !== 200 ? {} : { 'content-md5': checksum }),
      ...(lock && {
        'x-ms-immutability-policy-until-date': new Date(lock.untilMs).toUTCString(),
        'x-ms-immutability-policy-mode': lock.isLocked ? 'locked' : 'unlocked',
      }),
    };
    return { ...part, headers };
  }

  /** Lists the folders directly below the prefix. The blobs beside them are left out, because no caller reads them. */
  #listLevel(query: URLSearchParams): StorageAnswer {
    const prefix = query.get('prefix') ?? '';
    const { versions } = this.objects.page({ prefix, from: '', withVersions: false, size: Infinity, token: null });
    const all = new Set(versions.map(({ key }) => key.slice(0, key.indexOf('/', prefix.length) + 1)));
    all.delete('');
    const start = Number(query.get('marker'));
    const end = start + this.pageSize;
    const folders = [...all].slice(start, end).map((name) => `<BlobPrefix>${element('Name', name)}</BlobPrefix>`);
    return xmlAnswer('EnumerationResults', [
      `<Blobs>${folders.join('')}</Blobs>`,
      end < all.size ? element('NextMarker', end) : '<NextMarker />',
    ]);
  }

  #list(query: URLSearchParams): StorageAnswer {
    const { versions, next } = this.objects.page({
      prefix: query.get('prefix') ?? '',
      from: query.get('startFrom') ?? '',
      withVersions: query.get('include') === 'versions',
      size: Math.min(this.pageSize, Number(query.get('maxresults') ?? Infinity)),
      token: query.get('marker'),
    });
    const blobs = versions.map((version) => {
      const isCurrent = version.endedAtMs === undefined ? element('IsCurrentVersion', 'true') : '';
      const id = this.objects.keepsVersions ? element('VersionId', idOf(version)) + isCurrent : '';
      const properties = element('Last-Modified', timeOf(version)) + element('Content-Length', version.body.length);
      return `<Blob>${element('Name', version.key)}${id}<Properties>${properties}${element('Content-MD5', version.checksum ?? '')}</Properties></Blob>`;
    });
    return xmlAnswer('EnumerationResults', [
      `<Blobs>${blobs.join('')}</Blobs>`,
      next === undefined ? '<NextMarker />' : element('NextMarker', next),
    ]);
  }
}

function refusal(status: number, code: string): StorageServiceError {
  return new StorageServiceError(status, code, `${code}.\nRequestId:1\nTime:0`);
}

/** `2026-12-01T08:00:00.1234560Z` */
function idOf({ createdAtUs }: StoredVersion): string {
  return `${new Date(Math.floor(createdAtUs / 1000)).toISOString().slice(0, -1)}${String(createdAtUs % 1000).padStart(3, '0')}0Z`;
}

function etagOf({ createdAtUs }: StoredVersion): string {
  return `"0x${createdAtUs.toString(16)}"`;
}

function timeOf({ createdAtUs }: StoredVersion): string {
  return new Date(createdAtUs / 1000).toUTCString();
}
