import { type ErrorDetails, EtcdOpsError, type SpecificCode } from '../../base/errors.ts';
import type { Remedy } from '../../base/remedy/remedy.ts';

export type ProviderPage = 'azure.md' | 'gcs.md';

/** The details of a failed request to a store. */
export interface RequestFailure {
  /** The attempted action with its key: `Writing prod/t00000001/full/...`. */
  action: string;
  /** The bucket's description: `S3 backups at https://s3.example.com`. */
  store: string;
  /** The HTTP status, or undefined if there was no response. */
  status?: number | undefined;
  /** The error code of the service (`NoSuchBucket`) or of the system (`ECONNREFUSED`). */
  reason: string;
  /** The message from the server or library. Texts listed in `secrets` are removed from it before it is shown. */
  detail: string;
  requestId?: string | undefined;
  /** The provider's own page of the manual. Without it, the general remedies name the page for S3 and OSS. */
  page?: ProviderPage | undefined;
  /** A file that the SDK skipped because it may not read it, which may have caused the failure. */
  unreadableFile?: string | undefined;
  /** Delay requested by the server. */
  retryAfterMs?: number | undefined;
  /** Texts to remove from messages. */
  secrets?: readonly string[];
}

/** Matches OpenSSL's error texts for a server that responds without TLS. */
const PLAIN_HTTP = /wrong version number|packet length too long|http request/i;
const DETAIL_CHARACTERS_MAX = 300;
const RETRY_AFTER_MS_MAX = 10 * 60_000;

/** The store requested a retry later. */
export class StoreBusyError extends EtcdOpsError {
  readonly retryAfterMs: number;

  constructor(details: { message: string; cause: unknown }, retryAfterMs: number) {
    super('STORE_BUSY', details);
    this.retryAfterMs = Math.min(retryAfterMs, RETRY_AFTER_MS_MAX);
  }
}

/** No source provided credentials. The error is retriable, because a slow cloud metadata service looks like an absent one. */
export class NoCredentialsError extends EtcdOpsError {
  constructor(details: ErrorDetails) {
    super('STORE_CREDENTIALS', details);
  }

  override get retriable(): boolean {
    return true;
  }
}

/**
 * The response came from something other than the store. The error is retriable, because the cause may be temporary, such as a restarting
 * gateway or an expired proxy session.
 */
export class WrongAnswerError extends EtcdOpsError {
  constructor({ place, came }: { place: string; came: string }) {
    super('STORE_FAILED', {
      message: `${place}: the response did not come from an object store: ${came}`,
      remedy: (say) =>
        `Check ${say.option('store-endpoint')} including its port, ${say.option('store-addressing')}, and any proxy or sign-in page in front of the store.`,
      facts: { foreignAnswer: came },
    });
  }
}

/** Maps error codes from S3, OSS, Azure, Google and Node to etcd-ops error codes. They are grouped by what the user has to do. */
const CODE_OF_REASON: Readonly<Record<string, SpecificCode>> = {
  NoSuchBucket: 'STORE_NO_BUCKET',
  PermanentRedirect: 'STORE_NO_BUCKET',
  TemporaryRedirect: 'STORE_NO_BUCKET',
  AuthorizationHeaderMalformed: 'STORE_NO_BUCKET',
  IllegalLocationConstraintException: 'STORE_NO_BUCKET',
  InvalidBucketName: 'STORE_NO_BUCKET',
  NoSuchKey: 'STORE_NOT_FOUND',
  NoSuchVersion: 'STORE_NOT_FOUND',
  NoSuchUpload: 'STORE_NOT_FOUND',
  NotFound: 'STORE_NOT_FOUND',
  AccessDenied: 'STORE_DENIED',
  Forbidden: 'STORE_DENIED',
  AccessForbidden: 'STORE_DENIED',
  AllAccessDisabled: 'STORE_DENIED',
  AccountProblem: 'STORE_DENIED',
  UserDisable: 'STORE_DENIED',
  FileImmutable: 'STORE_DENIED',
  InvalidObjectState: 'STORE_REFUSED',
  InvalidAccessKeyId: 'STORE_CREDENTIALS',
  SignatureDoesNotMatch: 'STORE_CREDENTIALS',
  ExpiredToken: 'STORE_CREDENTIALS',
  ExpiredTokenException: 'STORE_CREDENTIALS',
  InvalidToken: 'STORE_CREDENTIALS',
  TokenRefreshRequired: 'STORE_CREDENTIALS',
  SecurityTokenExpired: 'STORE_CREDENTIALS',
  InvalidSecurityToken: 'STORE_CREDENTIALS',
  CredentialsProviderError: 'STORE_CREDENTIALS',
  RequestTimeTooSkewed: 'STORE_CLOCK_SKEW',
  SlowDown: 'STORE_BUSY',
  Throttling: 'STORE_BUSY',
  ThrottlingException: 'STORE_BUSY',
  TooManyRequests: 'STORE_BUSY',
  ServiceUnavailable: 'STORE_BUSY',
  InternalError: 'STORE_BUSY',
  ConditionalRequestConflict: 'STORE_BUSY',
  OperationAborted: 'STORE_BUSY',
  RequestTimeout: 'STORE_UNREACHABLE',
  TimeoutError: 'STORE_UNREACHABLE',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'STORE_TLS',
  SELF_SIGNED_CERT_IN_CHAIN: 'STORE_TLS',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'STORE_TLS',
  UNABLE_TO_GET_ISSUER_CERT: 'STORE_TLS',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'STORE_TLS',
  CERT_HAS_EXPIRED: 'STORE_TLS',
  CERT_NOT_YET_VALID: 'STORE_TLS',
  ERR_TLS_CERT_ALTNAME_INVALID: 'STORE_TLS',
  EPROTO: 'STORE_TLS',
  ContainerNotFound: 'STORE_NO_BUCKET',
  ContainerBeingDeleted: 'STORE_NO_BUCKET',
  InvalidResourceName: 'STORE_NO_BUCKET',
  // The uploaded blocks were discarded, because another upload of the same blob was committed first.
  InvalidBlockList: 'STORE_NOT_FOUND',
  BlobImmutableDueToPolicy: 'STORE_DENIED',
  BlobImmutableDueToLegalHold: 'STORE_DENIED',
  AuthenticationFailed: 'STORE_CREDENTIALS',
  InvalidAuthenticationInfo: 'STORE_CREDENTIALS',
  authError: 'STORE_CREDENTIALS',
  rateLimitExceeded: 'STORE_BUSY',
};

const ARCHIVED = ['InvalidObjectState', 'BlobArchived'];

const TOKEN_EXPIRED = {
  en: 'The session token has expired. Get a new token from the service that issued it. A changed credentials file is picked up without a restart.',
  zh: '会话 token 已过期：请在其来源处续期；文件变更后无需重启即可生效。',
};

const NAME_CREDENTIALS: Remedy = (say) => ({
  en: `Specify ${say.option('store-credentials-dir')}, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (S3), AZURE_STORAGE_KEY (Azure) or GOOGLE_APPLICATION_CREDENTIALS (Google).`,
  zh: '请指定 --store-credentials-dir，或设置 AWS_ACCESS_KEY_ID 与 AWS_SECRET_ACCESS_KEY（S3）、AZURE_STORAGE_KEY（Azure）或 GOOGLE_APPLICATION_CREDENTIALS（Google）。',
});

/** The default access scopes of a machine allow only reading (Compute Engine's manual, "Service accounts", section "Default scopes"). */
const ACCESS_SCOPE = {
  en: ' A Compute Engine machine also needs the access scope cloud-platform or storage-rw, whatever its roles.',
  zh: '无论具有哪些角色，Compute Engine 实例还需要 cloud-platform 或 storage-rw 访问权限范围（access scope）。',
};

function remedyOnPage(code: SpecificCode, page: ProviderPage | undefined): Remedy | undefined {
  if (page === undefined) return undefined;
  const [en, zh] = [`docs/operations/${page}`, `docs/zh/operations/${page}`];
  if (code === 'STORE_REFUSED') {
    return { en: `See the store's response, and ${en}.`, zh: `请查看存储返回的信息，以及 ${zh}。` };
  }
  if (code !== 'STORE_DENIED') return undefined;
  const scope = page === 'gcs.md' ? ACCESS_SCOPE : { en: '', zh: '' };
  return {
    en: `Grant the permissions that ${en} lists.${scope.en} If a deletion was denied, the cause may instead be a retention policy or a hold.`,
    zh: `请授予 ${zh} 所列的权限。${scope.zh}若被拒绝的是删除，原因也可能是保留策略或保全（hold）。`,
  };
}

const REMEDY_OF_REASON: Readonly<Record<string, Remedy>> = {
  InvalidObjectState: {
    en: 'Restore the object first from the archive storage class (`aws s3api restore-object`, `ossutil restore`). That takes hours; try again afterwards. Also remove the lifecycle rule that archives backups.',
    zh: '请先解冻该对象（`aws s3api restore-object`、`ossutil restore`，需要数小时），然后重试；并删除会归档备份的生命周期规则。',
  },
  // This applies to buckets in mainland China, for Alibaba Cloud accounts that were opened since March 2025.
  PublicEndpointForbidden: {
    en: 'This account is not allowed to use the public endpoint of OSS. Inside Alibaba Cloud, use --store-endpoint oss-REGION-internal.aliyuncs.com. Elsewhere, bind your own domain to the bucket, and use that domain as the endpoint, with --store-addressing cname.',
    zh: '该账号不能使用 OSS 的外网 endpoint。在阿里云内请使用 --store-endpoint oss-REGION-internal.aliyuncs.com；在云外请为 bucket 绑定自定义域名，以它为 endpoint 并加上 --store-addressing cname。',
  },
  ExpiredToken: TOKEN_EXPIRED,
  SecurityTokenExpired: TOKEN_EXPIRED,
  BlobArchived: {
    en: 'Rehydrate the blob first (`az storage blob set-tier --tier Hot`). That takes hours; try again afterwards. Also remove the lifecycle rule that archives backups.',
    zh: '请先解冻该 blob（`az storage blob set-tier --tier Hot`，需要数小时），然后重试；并删除会归档备份的生命周期规则。',
  },
  AuthenticationFailed: {
    en: 'The account key does not belong to this storage account, or the SAS token has expired or is for another container.',
    zh: '密钥不属于该账户，或 SAS 已过期或属于另一个容器。',
  },
  AuthorizationFailure: {
    en: "Check the account key, and whether the account's firewall allows access from this host.",
    zh: '请检查密钥，以及该账户的防火墙是否允许本机访问。',
  },
  AuthorizationPermissionMismatch: {
    en: 'Grant the role or the SAS permissions that docs/operations/azure.md lists.',
    zh: '请授予 docs/zh/operations/azure.md 所列的角色或 SAS 权限。',
  },
  PermanentRedirect: (say) => ({
    en: `The bucket is at another endpoint or in another region: correct ${say.option('store-region')} or ${say.option('store-endpoint')}.`,
    zh: '该 bucket 位于其他端点或地域：请更正 --store-region 或 --store-endpoint。',
  }),
  AuthorizationHeaderMalformed: (say) => ({
    en: `The bucket is in another region: correct ${say.option('store-region')}.`,
    zh: '该 bucket 位于其他地域：请更正 --store-region。',
  }),
  SignatureDoesNotMatch: {
    en: 'The secret key does not match the access key, or a proxy has modified the request.',
    zh: 'secret key 与 access key 不匹配，或请求被代理改动。',
  },
};

/**
 * Converts a failed request to one of the errors that `ObjectStore` defines. A library's error is never set as the cause, because it may
 * contain headers with signatures.
 */
export function storeFailure(failure: RequestFailure): EtcdOpsError {
  const { action, store, status, reason, requestId } = failure;
  const detail = withoutSecrets(failure.detail, failure.secrets ?? []);
  if (reason === 'AbortError') return new EtcdOpsError('CANCELLED', { message: `${action} was cancelled` });
  if (reason === 'WrongAnswer') return new WrongAnswerError({ place: `${action} failed at ${store}`, came: detail });
  const code = CODE_OF_REASON[reason] ?? codeOfStatus(status);
  if (code === 'STORE_TLS' && PLAIN_HTTP.test(failure.detail)) {
    return new EtcdOpsError(code, {
      message: `${action} failed at ${store}: the server uses plain HTTP, not TLS`,
      remedy: (say) =>
        `Include the scheme in ${say.option('store-endpoint')}: http://host:port. The default is https://.`,
      facts: { speaks: 'http' },
    });
  }
  const responseParts = [
    reason,
    status === undefined ? '' : `HTTP ${status}`,
    requestId === undefined ? '' : `request ${requestId}`,
  ];
  const cause = new Error(`${responseParts.filter((part) => part !== '').join(', ')}: ${detail}`);
  // Only the message reaches `status`, notifications and a command that waits for a task, so it includes why the store has refused.
  const explanation = code === 'STORE_DENIED' || code === 'STORE_REFUSED' ? explanationIn(detail, reason) : '';
  const message = `${action} failed at ${store}: ${withoutSecrets(describeReason(reason, code), failure.secrets ?? [])}${explanation}`;
  if (code === 'STORE_BUSY' && failure.retryAfterMs !== undefined) {
    return new StoreBusyError({ message, cause }, failure.retryAfterMs);
  }
  const { unreadableFile: path } = failure;
  const fileRemedy =
    path === undefined
      ? undefined
      : {
          en: `The file ${path} cannot be read: permission denied. Give this user permission to read it and to access its parent directories.`,
          zh: `无法读取文件 ${path}：没有权限。请允许当前用户读取该文件并进入其所在目录。`,
        };
  if (reason === 'CredentialsProviderError') {
    return new NoCredentialsError({ message, cause, remedy: fileRemedy ?? NAME_CREDENTIALS });
  }
  const remedy = fileRemedy ?? REMEDY_OF_REASON[reason] ?? remedyOnPage(code, failure.page);
  const facts = ARCHIVED.includes(reason) ? { archived: reason } : {};
  return new EtcdOpsError(code, { message, cause, facts, ...(remedy === undefined ? {} : { remedy }) });
}

/**
 * Returns the error for a download whose bytes do not match the checksum that the store reported.
 * @param mismatch The end of the error message, such as `its CRC-64 is 1, not 2`.
 */
export function changedOnItsWay(key: string, { from, mismatch }: { from: string; mismatch: string }): EtcdOpsError {
  return new EtcdOpsError('OBJECT_DAMAGED', {
    message: `The object ${key} was corrupted during the download from ${from}: ${mismatch}`,
    remedy: {
      en: 'Try again. If the error recurs, something between this host and the store is modifying the data.',
      zh: '请重试。若再次出现，说明数据在本机与存储之间的传输途中被改动。',
    },
  });
}

/** Parses the `Retry-After` header of a response, which holds either seconds or a date. */
export function parseRetryAfter(value: string | undefined, nowMs: number): number | undefined {
  if (value === undefined) return undefined;
  const seconds = Number(value);
  const waitMs = Number.isFinite(seconds) ? seconds * 1000 : Date.parse(value) - nowMs;
  return Number.isFinite(waitMs) && waitMs >= 0 ? waitMs : undefined;
}

/** Maps an HTTP status to an error code. An undefined status means that the connection failed, whichever error code Node reported. */
function codeOfStatus(status: number | undefined): SpecificCode {
  if (status === undefined) return 'STORE_UNREACHABLE';
  if (status === 408) return 'STORE_UNREACHABLE';
  // 501 means that the server does not implement the request, so a retry cannot help.
  if (status === 429 || status >= 500) return status === 501 ? 'STORE_REFUSED' : 'STORE_BUSY';
  if (status === 401 || status === 403) return 'STORE_DENIED';
  if (status === 404) return 'STORE_NOT_FOUND';
  // A redirect means that the bucket is at another endpoint.
  if (status >= 300 && status < 400) return 'STORE_NO_BUCKET';
  return status >= 400 ? 'STORE_REFUSED' : 'STORE_FAILED';
}

/** Returns the store's message as the end of a sentence, or '' if it only repeats the error code, as `Access Denied.` does. */
function explanationIn(detail: string, reason: string): string {
  const letters = (text: string): string => text.replaceAll(/[\s.]/g, '').toLowerCase();
  const line = detail.replaceAll(/\s+/g, ' ').trim();
  // The S3 SDK reports a response without a body as `UnknownError`.
  return [letters(reason), 'unknownerror', ''].includes(letters(line)) ? '' : `: ${line.replace(/(?<!\.)\.$/, '')}`;
}

function describeReason(reason: string, code: SpecificCode): string {
  switch (code) {
    case 'STORE_NO_BUCKET':
      return `the bucket does not exist at this endpoint (${reason})`;
    case 'STORE_NOT_FOUND':
      return 'it does not exist';
    case 'STORE_DENIED':
      return `access denied (${reason})`;
    case 'STORE_CREDENTIALS':
      if (reason === 'CredentialsProviderError') return 'no credentials could be obtained';
      return `the credentials are not accepted (${reason})`;
    case 'STORE_CLOCK_SKEW':
      return 'the clocks of this host and the store differ too much';
    case 'STORE_TLS':
      return `the certificate is not trusted (${reason})`;
    case 'STORE_UNREACHABLE':
      return `the connection failed (${reason})`;
    case 'STORE_BUSY':
      return `the store is busy or unavailable (${reason})`;
    default:
      return ARCHIVED.includes(reason) ? `it is archived (${reason})` : reason;
  }
}

function withoutSecrets(text: string, secrets: readonly string[]): string {
  let clean = text;
  for (const secret of secrets) if (secret !== '') clean = clean.replaceAll(secret, '***');
  return clean.length > DETAIL_CHARACTERS_MAX ? `${clean.slice(0, DETAIL_CHARACTERS_MAX)}...` : clean;
}
