import { z } from 'zod';
import { EtcdOpsError } from '../../base/errors.ts';
import { tryParseJson } from '../../base/lenient-json.ts';
import { responseTimeout } from '../../base/response-timer.ts';
import { decodeToken, NotTextError, readBounded } from '../../base/text-file.ts';
import { proxiedFetch } from '../common/proxied-fetch.ts';
import type { OssCredentials, OssCredentialSource } from './oss-credentials.ts';

const METADATA_URL = 'http://100.100.100.200';
/** The metadata service is link-local, so if it does not respond quickly, this machine is not in Alibaba Cloud. */
const METADATA_TIMEOUT_MS = 2000;
const STS_TIMEOUT_MS = 15_000;
const SESSION_SECONDS = 3600;
const TOKEN_BYTES_MAX = 64 * 1024;
const ROLE_NAME = /^[A-Za-z0-9._@-]{1,128}$/;

export interface EcsRoleOptions {
  /** The name of the RAM role. By default, the role that is attached to the machine is used. */
  role?: string | undefined;
  /** Requires a session token for requests to the metadata service. */
  hardenedOnly?: boolean;
  baseUrl?: string;
  timeoutMs?: number;
}

const temporaryKeySchema = z.object({
  AccessKeyId: z.string().min(1),
  AccessKeySecret: z.string().min(1),
  SecurityToken: z.string().min(1),
  Expiration: z.string(),
});
const metadataSchema = temporaryKeySchema.extend({ Code: z.literal('Success') });

/** Reads the machine's RAM role (ECS) from its metadata service; undefined when there is no such service or role. */
export function ecsRoleSource({
  role,
  hardenedOnly = false,
  baseUrl = METADATA_URL,
  timeoutMs = METADATA_TIMEOUT_MS,
}: EcsRoleOptions): OssCredentialSource {
  const name = role === undefined ? 'the RAM role of this machine' : `the RAM role ${role} of this machine`;
  const rolesUrl = `${baseUrl}/latest/meta-data/ram/security-credentials/`;
  const request = async (url: string, init: RequestInit = {}): Promise<Response> =>
    await fetch(url, { ...init, redirect: 'error', signal: responseTimeout(timeoutMs) });
  return {
    name,
    read: async () => {
      let token: string | undefined;
      try {
        token = await metadataToken(request, baseUrl);
      } catch (error) {
        // Without a named role, no response only means that this machine is not in Alibaba Cloud.
        if (role === undefined) return undefined;
        throw unreachable(name, 'the metadata service does not respond', error);
      }
      if (token === undefined && hardenedOnly) {
        throw credentialsError(name, 'the metadata service returned no session token');
      }
      const headers: Record<string, string> = token === undefined ? {} : { 'X-aliyun-ecs-metadata-token': token };
      const fetchText = async (url: string): Promise<string | undefined> => {
        const answer = await request(url, { headers });
        return answer.ok ? (await answer.text()).trim() : undefined;
      };
      const roleName = role ?? (await fetchText(rolesUrl));
      if (roleName === undefined || roleName === '') return undefined;
      if (!ROLE_NAME.test(roleName)) throw credentialsError(name, 'the response is not a role name');
      const body = await fetchText(`${rolesUrl}${roleName}`);
      if (body === undefined) throw credentialsError(name, 'the metadata service has no credentials for it');
      return toCredentials(parse(body, metadataSchema, name));
    },
  };
}

/** Requests a session token. Returns undefined if the service responds, but issues none. */
async function metadataToken(
  request: (url: string, init: RequestInit) => Promise<Response>,
  baseUrl: string,
): Promise<string | undefined> {
  const headers = { 'X-aliyun-ecs-metadata-token-ttl-seconds': '21600' };
  const answer = await request(`${baseUrl}/latest/api/token`, { method: 'PUT', headers });
  return answer.ok ? (await answer.text()).trim() : undefined;
}

export interface OidcRoleOptions {
  roleArn: string;
  providerArn: string;
  /** The path of the service account token. The file is read each time, because Kubernetes replaces it. */
  tokenFile: string;
  sessionName?: string | undefined;
  /** The URL of the Security Token Service, such as `https://sts.aliyuncs.com`. */
  stsUrl: string;
}

const assumedSchema = z.object({ Credentials: temporaryKeySchema });
const refusalSchema = z.object({ Code: z.string().max(200) });

/** Uses a RAM role assigned to a Kubernetes service account (RRSA): exchanges its token for a temporary key. */
export function oidcRoleSource({
  roleArn,
  providerArn,
  tokenFile,
  sessionName,
  stsUrl,
}: OidcRoleOptions): OssCredentialSource {
  const name = `the RAM role ${roleArn} (assumed with OIDC)`;
  return {
    name,
    read: async () => {
      const token = await readToken(tokenFile, name);
      const url = new URL(stsUrl);
      url.search = new URLSearchParams({
        Action: 'AssumeRoleWithOIDC',
        Version: '2015-04-01',
        Format: 'JSON',
        // The time without milliseconds.
        Timestamp: new Date().toISOString().replace(/\.\d+Z$/, 'Z'),
      }).toString();
      const body = new URLSearchParams({
        RoleArn: roleArn,
        OIDCProviderArn: providerArn,
        OIDCToken: token,
        RoleSessionName: sessionName ?? 'etcd-ops',
        DurationSeconds: String(SESSION_SECONDS),
      });
      let answer: Response;
      let text: string;
      try {
        answer = await proxiedFetch(url, {
          method: 'POST',
          body,
          signal: responseTimeout(STS_TIMEOUT_MS),
        });
        text = await answer.text();
      } catch (error) {
        throw unreachable(name, `${url.host} does not respond`, error);
      }
      if (!answer.ok) {
        throw credentialsError(name, `${url.host} rejected the request with ${refusalCode(text)} (${answer.status})`);
      }
      return toCredentials(parse(text, assumedSchema, name).Credentials);
    },
  };
}

async function readToken(tokenFile: string, name: string): Promise<string> {
  try {
    return decodeToken(await readBounded(tokenFile, TOKEN_BYTES_MAX));
  } catch (error) {
    if (error instanceof NotTextError) throw error.inFile(tokenFile, 'STORE_CREDENTIALS');
    throw credentialsError(name, `the token file ${tokenFile} cannot be read`, error);
  }
}

function toCredentials(found: z.infer<typeof temporaryKeySchema>): OssCredentials {
  const expiresAtMs = Date.parse(found.Expiration);
  return {
    accessKeyId: found.AccessKeyId,
    accessKeySecret: found.AccessKeySecret,
    securityToken: found.SecurityToken,
    ...(Number.isNaN(expiresAtMs) ? {} : { expiresAtMs }),
  };
}

function parse<T>(text: string, schema: z.ZodType<T>, name: string): T {
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    // The original error is dropped, because it would quote secrets from the response.
    throw credentialsError(name, 'the response contains no access key');
  }
}

function refusalCode(text: string): string {
  return refusalSchema.safeParse(tryParseJson(text)).data?.Code ?? 'an unrecognised response';
}

function credentialsError(name: string, reason: string, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', {
    message: `No credentials for OSS could be obtained from ${name}: ${reason}`,
    remedy: {
      en: 'Check that the role exists, that it trusts this machine or service account, and that the service that issues its credentials can be reached.',
      zh: '请确认该角色存在、信任本机或该服务账号，并且能连接到签发凭证的服务。',
    },
    ...(cause === undefined ? {} : { cause }),
  });
}

function unreachable(name: string, reason: string, cause: unknown): EtcdOpsError {
  return new EtcdOpsError('STORE_UNREACHABLE', {
    message: `No credentials for OSS could be obtained from ${name}: ${reason}`,
    remedy: {
      en: 'Check the network connection to the service that issues credentials.',
      zh: '请检查到签发凭证的服务的网络连接。',
    },
    cause,
  });
}
