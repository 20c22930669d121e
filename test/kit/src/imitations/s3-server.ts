import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { checkS3Access, type S3Account } from './s3-access.ts';
import { FOREIGN_ANSWERS } from './foreign-answers.ts';
import { S3_LIST_ROUTES } from './s3-list-routes.ts';
import { S3_MULTIPART_ROUTES } from './s3-multipart-routes.ts';
import { S3_OBJECT_ROUTES, type S3Conditions, type S3PartRules } from './s3-object-routes.ts';
import { checkPayload } from './s3-payload.ts';
import { checkS3Policy, type S3Policy } from './s3-policy.ts';
import { parseS3Request, type S3Request } from './s3-request.ts';
import { S3Bucket } from './s3-state.ts';
import type { ServerFaultEffect } from './server-faults.ts';
import { StorageServer, type StorageServerOptions } from './storage-server.ts';
import { element, emptyAnswer, type StorageAnswer, StorageServiceError, xmlAnswer } from './storage-answer.ts';

const ROUTES = { ...S3_OBJECT_ROUTES, ...S3_LIST_ROUTES, ...S3_MULTIPART_ROUTES };

export interface S3ServerOptions extends StorageServerOptions {
  accounts: S3Account[];
  /** Names of buckets that exist at the start. */
  buckets: string[];
  /** Default `us-east-1`. */
  region?: string;
  /** Handling of conditional puts; default `honoured`. */
  conditions?: S3Conditions;
  /** A domain whose subdomains are bucket names, as with MINIO_DOMAIN. Without a domain, the bucket must be in the path. */
  domain?: string;
  /** Product name in responses; default `AmazonS3`. */
  product?: string;
}

interface Asked {
  raw: Buffer;
  effect: ServerFaultEffect | undefined;
  nowMs: number;
}

/** A mock of the S3 operations that a backup store uses. It checks signatures and checksums as strictly as the real service. */
export class S3Server extends StorageServer<S3Request> {
  /** May be changed at any time, as in key rotation. */
  accounts: S3Account[];
  /** An IAM policy that, if set, applies to all accounts. */
  policy: S3Policy | undefined;
  partRules: S3PartRules = { partsMax: 10_000, partBytesMin: 5 * 1024 * 1024, areEqual: false };
  readonly region: string;
  readonly #buckets: ReadonlyMap<string, S3Bucket>;
  readonly #conditions: S3Conditions;
  readonly #domain: string | undefined;
  readonly #product: string;

  private constructor(options: S3ServerOptions) {
    super(options);
    this.accounts = options.accounts;
    this.region = options.region ?? 'us-east-1';
    this.#domain = options.domain;
    this.#product = options.product ?? 'AmazonS3';
    this.#conditions = options.conditions ?? 'honoured';
    this.#buckets = new Map(options.buckets.map((name) => [name, new S3Bucket(name)]));
  }

  static async start(options: S3ServerOptions): Promise<S3Server> {
    const server = new S3Server(options);
    await server.listen();
    return server;
  }

  bucket(name: string): S3Bucket {
    const bucket = this.#buckets.get(name);
    if (bucket === undefined) throw new Error(`no bucket ${name}`);
    return bucket;
  }

  protected override parse(incoming: IncomingMessage): S3Request {
    return parseS3Request(incoming, { domain: this.#domain });
  }

  protected override answer(request: S3Request, asked: Asked): StorageAnswer {
    const { effect, nowMs } = asked;
    const requestId = randomBytes(8).toString('hex').toUpperCase();
    const common = { server: this.#product, date: new Date(nowMs).toUTCString(), 'x-amz-request-id': requestId };
    try {
      const answer = this.#route(request, asked);
      return { ...answer, headers: { ...common, ...answer.headers } };
    } catch (error) {
      if (!(error instanceof StorageServiceError)) throw error;
      const answer = s3RefusalAnswer(error, { head: request.method === 'HEAD', requestId });
      const waitSeconds = effect?.kind === 'refuse' ? effect.retryAfterSeconds : undefined;
      const wait = waitSeconds === undefined ? {} : { 'retry-after': String(waitSeconds) };
      return { ...answer, headers: { ...common, ...wait, ...answer.headers } };
    }
  }

  #route(request: S3Request, { raw, effect, nowMs }: Asked): StorageAnswer {
    if (effect?.kind === 'refuse') {
      throw new StorageServiceError(effect.status, effect.code, effect.message ?? 'As the test wants it.');
    }
    const signed = checkS3Access(request, { accounts: this.accounts, region: this.region, nowMs });
    if (request.operation === 'ListBuckets') return FOREIGN_ANSWERS['the list of all buckets']!;
    const bucket = this.#buckets.get(request.bucket);
    if (bucket === undefined) {
      const details = { BucketName: request.bucket };
      throw new StorageServiceError(404, 'NoSuchBucket', 'The specified bucket does not exist', details);
    }
    const route = ROUTES[request.operation];
    if (route === undefined) {
      throw new StorageServiceError(
        405,
        'MethodNotAllowed',
        'The specified method is not allowed against this resource.',
      );
    }
    const checked = checkPayload(request, raw, signed);
    if (this.policy !== undefined) {
      checkS3Policy(checked, this.policy);
    }
    return route({ request: checked, bucket, nowMs, conditions: this.#conditions, partRules: this.partRules });
  }
}

/** Returns the response for an error. For a HEAD it has only a status. */
function s3RefusalAnswer(
  { status, code, message, details }: StorageServiceError,
  { head, requestId }: { head: boolean; requestId: string },
): StorageAnswer {
  if (head) return emptyAnswer(status);
  const elements = [element('Code', code), element('Message', message), element('RequestId', requestId)];
  elements.push(...Object.entries(details).map(([name, value]) => element(name, value)));
  const { headers, body } = xmlAnswer('Error', elements);
  // Clients search for an error at the very end of a response with status 200, so there must be no line break after it.
  return { status, headers, body: Buffer.from(body.toString().trimEnd()) };
}
