import { monotonicMs, systemClock, type Clock } from '../../base/clock.ts';
import { NoCredentialsError } from '../common/store-failures.ts';

/** An OSS access key, which may be temporary, and the settings that were stored with it. */
export interface OssCredentials {
  accessKeyId: string;
  accessKeySecret: string;
  /** The security token. Only temporary access keys have one. */
  securityToken?: string;
  expiresAtMs?: number;
  /** The endpoint and the region that were stored together with the access key, if any. */
  endpoint?: string;
  region?: string;
  /** The region of a CLI profile. It is only a default for all Alibaba Cloud services, so the bucket may be in another region. */
  defaultRegion?: string;
}

/** One possible source of an OSS access key. */
export interface OssCredentialSource {
  /** A description for users, such as `the directory /data`. It contains no secret. */
  readonly name: string;
  /** Returns undefined if the source is empty, and throws if its content is not a valid key. */
  read(signal?: AbortSignal): Promise<OssCredentials | undefined>;
}

/** Interval at which files are read again, to notice changed keys. */
const REREAD_INTERVAL_MS = 10_000;
/** Temporary keys are renewed this long before they expire. */
const RENEWED_BEFORE_MS = 5 * 60_000;
/** The minimum interval between attempts to renew an access key, if the source keeps returning a key that expires soon. */
const RENEWAL_INTERVAL_MS_MIN = 30_000;

/** Provides the access key from the first source that has one. It is read again periodically, to replace rotated or expiring keys. */
export class OssCredentialChain {
  readonly #sources: readonly OssCredentialSource[];
  readonly #clock: Pick<Clock, 'now' | 'monotonic'>;
  #current: { credentials: OssCredentials; readAtMs: number } | undefined;
  #reading: Promise<OssCredentials> | undefined;

  constructor(sources: readonly OssCredentialSource[], clock: Pick<Clock, 'now' | 'monotonic'> = systemClock) {
    this.#sources = sources;
    this.#clock = clock;
  }

  /** Returns the current access key, as the same object until the key changes. It throws if no source has a key. */
  async get(): Promise<OssCredentials> {
    const current = this.#current;
    if (current !== undefined && !this.#isDue(current)) return current.credentials;
    return await this.renew();
  }

  /** Reads the sources now, because the current key is due or was refused. Concurrent callers share one read. */
  async renew(): Promise<OssCredentials> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    return await this.#reading;
  }

  #isDue({ credentials, readAtMs }: { credentials: OssCredentials; readAtMs: number }): boolean {
    const age = monotonicMs(this.#clock) - readAtMs;
    const { expiresAtMs } = credentials;
    if (expiresAtMs === undefined) return age >= REREAD_INTERVAL_MS;
    return expiresAtMs - this.#clock.now() < RENEWED_BEFORE_MS && age >= RENEWAL_INTERVAL_MS_MIN;
  }

  async #read(): Promise<OssCredentials> {
    const found = await this.#findFirst();
    const before = this.#current?.credentials;
    // Keep the same object if nothing has changed, because callers compare by identity.
    const credentials = before !== undefined && isSameKey(before, found) ? before : found;
    this.#current = { credentials, readAtMs: monotonicMs(this.#clock) };
    return credentials;
  }

  async #findFirst(): Promise<OssCredentials> {
    for (const source of this.#sources) {
      const found = await this.#readSource(source);
      if (found !== undefined) return found;
    }
    throw new NoCredentialsError({
      message: `No credentials for OSS were found; checked ${this.#sources.map(({ name }) => name).join(', ')}`,
      remedy: {
        en: 'Set ALICLOUD_APPLICATION_CREDENTIALS to a directory with the files accessKeyID, accessKeySecret and storageEndpoint.',
        zh: '请把 ALICLOUD_APPLICATION_CREDENTIALS 设为一个目录，其中包含 accessKeyID、accessKeySecret 和 storageEndpoint 三个文件。',
      },
    });
  }

  /** A source can fail temporarily, for example while its file is replaced. The current key is then kept for as long as it is valid. */
  async #readSource(source: OssCredentialSource): Promise<OssCredentials | undefined> {
    try {
      return await source.read();
    } catch (error) {
      const before = this.#current?.credentials;
      if (before === undefined || (before.expiresAtMs ?? Infinity) <= this.#clock.now()) throw error;
      return before;
    }
  }
}

function isSameKey(left: OssCredentials, right: OssCredentials): boolean {
  const fields = [
    'accessKeyId',
    'accessKeySecret',
    'securityToken',
    'expiresAtMs',
    'endpoint',
    'region',
    'defaultRegion',
  ] as const;
  return fields.every((field) => left[field] === right[field]);
}
