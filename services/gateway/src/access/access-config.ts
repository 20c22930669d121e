import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { dirname, resolve } from 'node:path';
import { SESSION_AGE_MS_MAX } from '@etcd-ops/bus';
import {
  decodeToken,
  durationMs,
  EtcdOpsError,
  issueText,
  joinTexts,
  type LocalizedText,
  NotTextError,
  rule,
} from '@etcd-ops/core';
import { NoPlainValue, plainValue, readSettingsText, readYaml } from '@etcd-ops/service-kit/settings-files';
import { z } from 'zod';
import { grantSchema } from './grants.ts';

/** Parses a duration into milliseconds. An invalid text becomes 0, which the refinement rejects. */
const durationSchema = (byDefault: string) =>
  z
    .string()
    .default(byDefault)
    .transform((text) => durationMs(text) ?? 0)
    .refine((ms) => ms > 0, rule({ en: 'must be a duration such as 12h', zh: '必须是时长，如 12h' }));

const oidcSchema = z.strictObject({
  issuer: z.url(),
  clientId: z.string().min(1),
  /** The file with the client secret. A public client has none, and is protected by PKCE alone. */
  clientSecretFile: z.string().min(1).exactOptional(),
  /** The name of the provider, which the sign-in button shows. */
  name: z.string().min(1).max(60).default('OpenID Connect'),
  /** The scopes to request. The default is `openid profile email`, plus `groups` if grants name groups and the provider offers it. */
  scopes: z.string().exactOptional(),
  userClaim: z.string().default('preferred_username'),
  groupsClaim: z.string().default('groups'),
  /** The roles that the provider's users get. A grant without `groups` applies to every user of the provider. */
  grants: z.array(grantSchema.extend({ groups: z.array(z.string()).min(1).exactOptional() })),
});
export type OidcConfig = z.infer<typeof oidcSchema>;

export const accessConfigSchema = z
  .strictObject({
    listen: z
      .string()
      .regex(
        /^(\[[0-9a-fA-F:]+\]|[^:[\]]+):\d{1,5}$/,
        rule({ en: 'must be an address and a port, such as 0.0.0.0:8443', zh: '必须是地址加端口，如 0.0.0.0:8443' }),
      )
      .default('127.0.0.1:8080'),
    /** The URL at which browsers reach this server. */
    url: z.url({ protocol: /^https?$/ }).exactOptional(),
    tls: z.strictObject({ certFile: z.string().min(1), keyFile: z.string().min(1) }).exactOptional(),
    /** The addresses or networks whose X-Forwarded headers are trusted. */
    proxies: z
      .array(
        z.string().refine(
          isNetwork,
          rule({
            en: 'must be an address such as 10.0.0.7, or a network such as 10.0.0.0/8',
            zh: '必须是地址（如 10.0.0.7）或网段（如 10.0.0.0/8）',
          }),
        ),
      )
      .default([]),
    usersFile: z.string().min(1).exactOptional(),
    /**
     * The path of the session key, which all gateway replicas of a fleet use to sign their cookies. Without this file, the gateway
     * generates a new key at each start, so a restart ends all sessions.
     */
    sessionKeyFile: z.string().min(1).exactOptional(),
    /** A session ends after this time without a request, and at the latest after `lifetime`. */
    idle: durationSchema('1h'),
    lifetime: durationSchema('12h').refine(
      (ms) => ms <= SESSION_AGE_MS_MAX,
      rule({ en: 'must be at most 7d', zh: '不能超过 7d' }),
    ),
    oidc: oidcSchema.exactOptional(),
  })
  .refine(({ oidc, url }) => oidc === undefined || url !== undefined, {
    path: ['url'],
    ...rule({
      en: 'is required for oidc, because the sign-in provider redirects browsers back to this URL',
      zh: '是 oidc 必需的：身份提供方会把浏览器重定向回该地址',
    }),
  });
export type AccessConfig = z.infer<typeof accessConfigSchema>;

function isNetwork(text: string): boolean {
  const [address = '', bits = '0', ...rest] = text.split('/');
  const version = isIP(address);
  return rest.length === 0 && version !== 0 && /^\d{1,3}$/.test(bits) && Number(bits) <= (version === 4 ? 32 : 128);
}

const FILE_BYTES_MAX = 1024 * 1024;
const REMEDY = {
  en: 'See docs/operations/console.md for the valid access settings.',
  zh: '各项设置见 docs/zh/operations/console.md。',
};

/**
 * Reads the access settings of a multi-user console. Paths in the file are relative to the file's directory.
 * @throws EtcdOpsError CONFIG_INVALID with a list of all mistakes, or UsageError for a file that is empty or not text.
 */
export async function readAccessConfig(path: string): Promise<AccessConfig> {
  const { data, error } = accessConfigSchema.safeParse(await readSettings(path));
  if (error !== undefined) {
    const reasons = error.issues.map((issue) => {
      const [at, { en, zh }] = [issue.path.join('.'), issueText(issue)];
      return { en: `${at} ${en}`.trim(), zh: `${at} ${zh}`.trim() };
    });
    throw invalidSettingsError(path, joinTexts(reasons));
  }
  const resolvePath = (file: string): string => resolve(dirname(path), file);
  const { tls, usersFile, sessionKeyFile, oidc, ...rest } = data;
  return {
    ...rest,
    ...(tls === undefined ? {} : { tls: { certFile: resolvePath(tls.certFile), keyFile: resolvePath(tls.keyFile) } }),
    ...(usersFile === undefined ? {} : { usersFile: resolvePath(usersFile) }),
    ...(sessionKeyFile === undefined ? {} : { sessionKeyFile: resolvePath(sessionKeyFile) }),
    ...(oidc === undefined ? {} : { oidc: withResolvedSecret(oidc, resolvePath) }),
  };
}

async function readSettings(path: string): Promise<unknown> {
  const text = await readSettingsText(path, { code: 'CONFIG_INVALID', bytesMax: FILE_BYTES_MAX, remedy: REMEDY });
  const { document, faults } = readYaml(text, { uniqueKeys: true });
  if (faults.length > 0) {
    throw invalidSettingsError(
      path,
      joinTexts(
        faults.map(({ line, problem }) => ({ en: `line ${line}: ${problem.en}`, zh: `第 ${line} 行：${problem.zh}` })),
      ),
    );
  }
  try {
    // A file with only comments parses as null.
    const settings = plainValue(document) ?? undefined;
    // `/dev/null` means that the user wants no settings file.
    if (settings !== undefined || path === '/dev/null') return settings ?? {};
    throw invalidSettingsError(path, { en: 'the file is empty, apart from comments', zh: '除注释外，该文件是空的' });
  } catch (error) {
    throw error instanceof NoPlainValue ? invalidSettingsError(path, error.said) : error;
  }
}

function withResolvedSecret(oidc: OidcConfig, resolvePath: (file: string) => string): OidcConfig {
  return oidc.clientSecretFile === undefined ? oidc : { ...oidc, clientSecretFile: resolvePath(oidc.clientSecretFile) };
}

function invalidSettingsError(path: string, reason: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The access settings in ${path} are not valid: ${reason.en}`,
      zh: `${path} 中的访问设置无效：${reason.zh}`,
    },
    remedy: REMEDY,
  });
}

/** Reads the client secret for the identity provider. @throws EtcdOpsError CONFIG_INVALID if it is missing, empty or not text. */
export async function readClientSecret(path: string): Promise<string> {
  try {
    return requireLength(path, decodeToken(await readSecretFile(path)), 1);
  } catch (error) {
    if (!(error instanceof NotTextError)) throw error;
    throw error.inFile({ en: `The clientSecretFile ${path}`, zh: `clientSecretFile ${path}` });
  }
}

/**
 * Reads the key that signs sessions. Only the consoles use it, so it need not be text, and may come straight from /dev/urandom.
 * @throws EtcdOpsError CONFIG_INVALID if it is missing or shorter than `lengthMin`.
 */
export async function readSessionKey(path: string, lengthMin: number): Promise<string> {
  return requireLength(path, (await readSecretFile(path)).toString().trim(), lengthMin);
}

async function readSecretFile(path: string): Promise<Buffer> {
  return await readFile(path).catch((cause: unknown) => {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: `The file ${path} cannot be read`, zh: `无法读取文件 ${path}` },
      remedy: {
        en: 'Check that the file exists, and that the user that runs the console can read it.',
        zh: '请确认该文件存在，且此进程的用户可读。',
      },
      cause,
    });
  });
}

function requireLength(path: string, secret: string, lengthMin: number): string {
  if (secret.length >= lengthMin) return secret;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The secret in ${path} is shorter than ${lengthMin} characters`,
      zh: `${path} 中的密钥不足 ${lengthMin} 个字符`,
    },
    remedy: {
      en: 'Generate a random secret, for example with `openssl rand -hex 32`.',
      zh: '请写入随机值，例如用 `openssl rand -hex 32` 生成。',
    },
  });
}
