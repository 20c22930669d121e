import { z } from 'zod';
import { EtcdOpsError } from '../../base/errors.ts';
import { tryParseJson } from '../../base/lenient-json.ts';
import { decodeLines, NotTextError, readBounded } from '../../base/text-file.ts';
import { CredentialFiles, requireDecodedValues, type CredentialLocation } from '../common/credential-files.ts';
import { systemErrorCode } from '../common/local-errors.ts';
import type { OssCredentials, OssCredentialSource } from './oss-credentials.ts';

const FILE_BYTES_MAX = 64 * 1024;

/**
 * Reads credentials from a directory of files, as the Go etcd-ops uses, or from a JSON file, as Gardener uses. Those tools define
 * `accessKeyID`, `accessKeySecret` and `storageEndpoint`. This version also accepts `securityToken` and `region`.
 */
export function credentialsAt(location: CredentialLocation): OssCredentialSource {
  const files = new CredentialFiles(location);
  return {
    name: `the ${'directory' in location ? 'directory' : 'file'} ${files.path}`,
    read: async () => {
      const values = await files.read();
      files.require(values, ['accessKeyID', 'accessKeySecret']);
      const { accessKeyID = '', accessKeySecret = '', storageEndpoint, securityToken, region } = values;
      return withoutEmpty({
        accessKeyId: accessKeyID,
        accessKeySecret,
        endpoint: storageEndpoint,
        securityToken,
        region,
      });
    },
  };
}

const profilesSchema = z.object({
  current: z.string().optional(),
  profiles: z.array(
    z.object({
      name: z.string(),
      mode: z.string().optional(),
      access_key_id: z.string().optional(),
      access_key_secret: z.string().optional(),
      sts_token: z.string().optional(),
      region_id: z.string().optional(),
    }),
  ),
});

/**
 * Reads credentials from the configuration file of the `aliyun` CLI. Only profiles with the mode `AK` or `StsToken` are supported. If no
 * profile is named, the CLI's current profile is used, and an unsupported mode yields no credentials. If a profile is named, an unsupported
 * mode is an error.
 */
export function credentialProfile(path: string, wanted: string | undefined): OssCredentialSource {
  const name = wanted === undefined ? `the file ${path}` : `the profile ${wanted} of ${path}`;
  return {
    name,
    read: async () => {
      const text = await readText(path, name);
      const config = text === undefined ? undefined : parseJson(text, profilesSchema, name);
      const profile = config?.profiles.find((candidate) => candidate.name === (wanted ?? config.current));
      // A profile without a mode counts as `AK`.
      if (profile === undefined || !['AK', 'StsToken', undefined].includes(profile.mode)) {
        if (wanted === undefined) return undefined;
        throw credentialsError(name, 'there is no such profile with the mode AK or StsToken');
      }
      requireDecodedValues(path, profile);
      const {
        access_key_id: accessKeyId = '',
        access_key_secret: accessKeySecret = '',
        sts_token: token,
        region_id: defaultRegion,
      } = profile;
      const securityToken = profile.mode === 'StsToken' ? token : undefined;
      if (accessKeyId === '' || accessKeySecret === '') {
        throw credentialsError(name, 'the profile contains no access key');
      }
      return withoutEmpty({ accessKeyId, accessKeySecret, securityToken, defaultRegion });
    },
  };
}

type RawCredentials = { [Field in keyof OssCredentials]?: OssCredentials[Field] | undefined };

/** Trims the values and omits empty ones. */
export function withoutEmpty(found: RawCredentials & { accessKeyId: string; accessKeySecret: string }): OssCredentials {
  const { accessKeyId, accessKeySecret, securityToken, endpoint, region, defaultRegion, expiresAtMs } = found;
  const trimmedField = (field: string, value: string | undefined): object =>
    value === undefined || value.trim() === '' ? {} : { [field]: value.trim() };
  return {
    accessKeyId: accessKeyId.trim(),
    accessKeySecret: accessKeySecret.trim(),
    ...trimmedField('securityToken', securityToken),
    ...trimmedField('endpoint', endpoint),
    ...trimmedField('region', region),
    ...trimmedField('defaultRegion', defaultRegion),
    ...(expiresAtMs === undefined ? {} : { expiresAtMs }),
  };
}

/** Returns undefined if the file does not exist. `name` describes the source in error messages. */
async function readText(path: string, name: string): Promise<string | undefined> {
  try {
    return decodeLines(await readBounded(path, FILE_BYTES_MAX));
  } catch (error) {
    if (error instanceof NotTextError) throw error.inFile(path, 'STORE_CREDENTIALS');
    const code = systemErrorCode(error);
    if (code === 'ENOENT') return undefined;
    if (code === '') throw error;
    throw credentialsError(name, `${path} cannot be read (${code})`);
  }
}

/** Parses and validates a JSON credentials file. The parser's error message is dropped, because it would quote secrets from the file. */
function parseJson<T>(text: string, schema: z.ZodType<T>, name: string): T {
  const value = tryParseJson(text);
  if (value === undefined) throw credentialsError(name, 'it is not JSON');
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw credentialsError(
    name,
    `missing or invalid: ${parsed.error.issues.map(({ path }) => path.join('.')).join(', ')}`,
  );
}

function credentialsError(name: string, reason: string): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', {
    message: `The credentials for OSS in ${name} cannot be used: ${reason}`,
    remedy: {
      en: 'Specify a profile with the mode AK or StsToken, and make sure that the user that runs etcd-ops can read its file.',
      zh: '请指定模式为 AK 或 StsToken 的 profile，且运行 etcd-ops 的用户能读取其文件。',
    },
  });
}
