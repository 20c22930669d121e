import { EtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import { CredentialFiles, type CredentialLocation, type CredentialValues } from '../common/credential-files.ts';
import { credentialValue } from '../common/credential-value.ts';
import type { Environment } from '../common/proxy-environment.ts';
import { parseKeyRecords, type KeyRecord } from './s3-key-records.ts';

/**
 * Maps each of our credential fields to the names that other tools use for it, normalised by `normalName`. `url` is deliberately not an
 * alias of `endpoint`, because in a key file downloaded from MinIO it is the address of the web console.
 */
const SPELLINGS: Readonly<Record<string, readonly string[]>> = {
  accessKeyID: ['accesskey', 'rootuser'],
  secretAccessKey: ['secretkey', 'accesskeysecret', 'rootpassword'],
  sessionToken: ['securitytoken'],
  region: ['defaultregion'],
  endpoint: ['endpointurls3', 'endpointurl', 'hostbase'],
  s3ForcePathStyle: [],
  insecureSkipVerify: [],
  trustedCaCert: [],
  sseCustomerKey: [],
  sseCustomerAlgorithm: [],
  roleARN: [],
  tokenPath: ['webidentitytokenfile'],
};
const KNOWN_NAMES = new Set(Object.entries(SPELLINGS).flat(2).map(normalName));
const LABELS_SHOWN_MAX = 10;
const FORMATS_REMEDY = {
  en: 'Provide the CSV or JSON file downloaded with a new access key, a file like ~/.aws/credentials, lines like AWS_ACCESS_KEY_ID=..., or {"accessKeyID": "...", "secretAccessKey": "..."}.',
  zh: '请提供新建密钥时得到的 CSV 或 JSON、形如 ~/.aws/credentials 的文件、形如 AWS_ACCESS_KEY_ID=... 的行，或 {"accessKeyID": "...", "secretAccessKey": "..."}。',
};
const CHOOSE_REMEDY = {
  en: 'Keep only one access key in the file, or select a profile with AWS_PROFILE.',
  zh: '请只在文件中保留一个密钥，或用 AWS_PROFILE 指定其 profile。',
};
const USE_PROFILE = {
  en: 'Use --store-profile instead of the file. If the file is outside ~/.aws, set AWS_SHARED_CREDENTIALS_FILE to its path.',
  zh: '请改用 --store-profile。~/.aws 之外的文件可用 AWS_SHARED_CREDENTIALS_FILE 指定。',
};

/** Returns a reader for a credentials folder, or for a file in any of the formats in which S3 access keys are distributed. */
export function s3CredentialFiles(location: CredentialLocation, environment: Environment): CredentialFiles {
  return new CredentialFiles(location, {
    parse: (path, text) => parseFile(path, text, environment['AWS_PROFILE'] || 'default'),
  });
}

async function parseFile(path: string, content: string, profile: string): Promise<CredentialValues> {
  // Replace comments and Markdown code fences with empty lines instead of removing them, so that the rows of a CSV table keep their
  // numbers.
  const text = content.replaceAll(/^[ \t]*(?:#|\/\/|```).*/gm, '');
  const records = await parseKeyRecords(text, (name) => KNOWN_NAMES.has(normalName(name)));
  const isJson = text.trimStart().startsWith('{');
  if (isJson && records.length === 0) {
    throw credentialsError(
      path,
      { en: 'begins with a brace, but is not JSON', zh: '以花括号开头，但不是 JSON' },
      FORMATS_REMEDY,
    );
  }
  const topLevel = records.find(({ label }) => label === '')?.fields ?? [];
  const has = (wanted: string): boolean => topLevel.some(([name]) => name === wanted);
  // A file in etcd-ops' own JSON format is read without aliases, so that extra fields cannot change its meaning.
  if (isJson && (has('roleARN') || (has('accessKeyID') && has('secretAccessKey')))) {
    return Object.fromEntries(topLevel.map(([name, value]) => [name, credentialValue(name, value)]));
  }
  const values = chooseRecord(path, records, profile);
  if ('roleARN' in values && !('tokenPath' in values)) {
    throw credentialsError(
      path,
      { en: 'names a role to assume instead of an access key', zh: '指定了需要扮演的角色' },
      USE_PROFILE,
    );
  }
  return values;
}

/**
 * Picks one access key from a file's records, which are profiles, CSV rows or JSON objects. It picks the record that `profile` names.
 * If no record has that name, a file with several different access keys is rejected.
 */
function chooseRecord(path: string, records: readonly KeyRecord[], profile: string): CredentialValues {
  const candidates = records
    .map((record) => ({ label: record.label, values: valuesOf(path, record) }))
    .filter(({ values }) => 'accessKeyID' in values || 'secretAccessKey' in values || 'roleARN' in values);
  const named = candidates.find(({ label }) => label === profile);
  const complete = candidates.filter(
    ({ values }) => 'roleARN' in values || ('accessKeyID' in values && 'secretAccessKey' in values),
  );
  if (named === undefined && new Set(complete.map(({ values }) => JSON.stringify(values))).size > 1) {
    const labels = complete
      .slice(0, LABELS_SHOWN_MAX)
      .map(({ label }) => label)
      .join(', ');
    throw credentialsError(
      path,
      { en: `contains several access keys: ${labels}`, zh: `含有多个密钥：${labels}` },
      CHOOSE_REMEDY,
    );
  }
  // An incomplete record is accepted here, so that the caller can report what it is missing.
  const chosen = named ?? complete[0] ?? candidates[0];
  if (chosen === undefined) {
    throw credentialsError(path, { en: 'contains no access key', zh: '中没有 access key' }, FORMATS_REMEDY);
  }
  return chosen.values;
}

/** Maps a record's fields to our names. For each name, the first spelling that occurs wins. Two different values for it are an error. */
function valuesOf(path: string, { fields }: KeyRecord): CredentialValues {
  const byName = Map.groupBy(
    fields.filter(([, value]) => value.trim() !== ''),
    ([name]) => normalName(name),
  );
  const values: Record<string, string> = {};
  for (const [name, aliases] of Object.entries(SPELLINGS)) {
    const found = [normalName(name), ...aliases].map((spelling) => byName.get(spelling)).find(Boolean) ?? [];
    const [value, other] = new Set(found.map(([, text]) => credentialValue(name, text)));
    if (other !== undefined) {
      throw credentialsError(
        path,
        { en: `has two values for ${name}`, zh: `中的 ${name} 有两个值` },
        { en: 'Keep only one of the two values.', zh: '请只保留一个。' },
      );
    }
    if (value) {
      values[name] = value;
    }
  }
  return values;
}

/** Reduces a name to lower-case letters and digits without a vendor prefix: `AWS_ACCESS_KEY_ID` becomes `accesskeyid`. */
function normalName(name: string): string {
  return name
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[^a-z\d]/g, '')
    .replace(/^(?:aws|minio|s3)/, '');
}

function credentialsError(path: string, { en, zh }: LocalizedText, remedy: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('STORE_CREDENTIALS', {
    message: { en: `The credentials file ${path} ${en}`, zh: `凭证文件 ${path} ${zh}` },
    remedy,
  });
}
