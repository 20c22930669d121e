import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Environment } from '../common/proxy-environment.ts';
import { credentialProfile, credentialsAt, withoutEmpty } from './oss-credential-files.ts';
import type { OssCredentialSource } from './oss-credentials.ts';
import { ecsRoleSource, oidcRoleSource } from './oss-role-credentials.ts';

/** The environment variables for the access key id, secret and token, as Alibaba's SDKs and tools read them. */
export const KEY_VARIABLES = [
  ['OSS_ACCESS_KEY_ID', 'OSS_ACCESS_KEY_SECRET', 'OSS_SESSION_TOKEN'],
  ['ALIBABA_CLOUD_ACCESS_KEY_ID', 'ALIBABA_CLOUD_ACCESS_KEY_SECRET', 'ALIBABA_CLOUD_SECURITY_TOKEN'],
  ['ALICLOUD_ACCESS_KEY', 'ALICLOUD_SECRET_KEY', 'ALICLOUD_SECURITY_TOKEN'],
] as const;

/**
 * Lists the places in which to look for an OSS access key, in order. If the store's configuration names a source (`named`), only that
 * source is used. A source named by `ALICLOUD_APPLICATION_CREDENTIALS` or `..._JSON` is also used exclusively. Otherwise the order is:
 * environment variables, OIDC role, CLI profile, ECS instance role.
 */
export function ossCredentialSources(
  named: { directory?: string; file?: string; profile?: string } | undefined,
  env: Environment = process.env,
): OssCredentialSource[] {
  const profilesPath = env['ALIBABA_CLOUD_CONFIG_FILE'] ?? join(homedir(), '.aliyun', 'config.json');
  if (named?.directory !== undefined) return [credentialsAt({ directory: named.directory })];
  if (named?.file !== undefined) return [credentialsAt({ file: named.file })];
  if (named?.profile !== undefined) return [credentialProfile(profilesPath, named.profile)];
  const directory = readVariable(env, 'ALICLOUD_APPLICATION_CREDENTIALS');
  if (directory !== undefined) return [credentialsAt({ directory })];
  const file = readVariable(env, 'ALICLOUD_APPLICATION_CREDENTIALS_JSON');
  if (file !== undefined) return [credentialsAt({ file })];
  return [
    ...KEY_VARIABLES.map((names) => variableSource(env, names)),
    ...oidcSources(env),
    credentialProfile(profilesPath, readVariable(env, 'ALIBABA_CLOUD_PROFILE')),
    ...ecsSources(env),
  ];
}

/** Reads the endpoint and region from the environment. They apply only if neither the configuration nor the credentials give them. */
export function ossAddressFromEnvironment(env: Environment = process.env): { endpoint?: string; region?: string } {
  const endpoint = readVariable(env, 'OSS_ENDPOINT');
  const region = readVariable(env, 'OSS_REGION') ?? readVariable(env, 'ALIBABA_CLOUD_REGION_ID');
  return { ...(endpoint === undefined ? {} : { endpoint }), ...(region === undefined ? {} : { region }) };
}

/** Returns the environment variables that may specify a proxy. */
export function machineEnvironment(env: NodeJS.ProcessEnv = process.env): NodeJS.ProcessEnv {
  return env;
}

/**
 * Loads a library with its debug output disabled. If the environment enables debug output for all libraries, the OSS SDK would otherwise
 * write its requests, including tokens, to standard error.
 */
export function loadedSilently<T>(load: () => T, env: NodeJS.ProcessEnv = process.env): T {
  const debugSetting = env['DEBUG'];
  delete env['DEBUG'];
  try {
    return load();
  } finally {
    if (debugSetting !== undefined) env['DEBUG'] = debugSetting;
  }
}

function variableSource(env: Environment, [id, secret, token]: (typeof KEY_VARIABLES)[number]): OssCredentialSource {
  return {
    name: `the environment variables ${id} and ${secret}`,
    read: async () => {
      const [accessKeyId, accessKeySecret] = [readVariable(env, id), readVariable(env, secret)];
      if (accessKeyId === undefined || accessKeySecret === undefined) return undefined;
      return withoutEmpty({ accessKeyId, accessKeySecret, securityToken: readVariable(env, token) });
    },
  };
}

function oidcSources(env: Environment): OssCredentialSource[] {
  const roleArn = readVariable(env, 'ALIBABA_CLOUD_ROLE_ARN');
  const providerArn = readVariable(env, 'ALIBABA_CLOUD_OIDC_PROVIDER_ARN');
  const tokenFile = readVariable(env, 'ALIBABA_CLOUD_OIDC_TOKEN_FILE');
  if (roleArn === undefined || providerArn === undefined || tokenFile === undefined) return [];
  const sessionName = readVariable(env, 'ALIBABA_CLOUD_ROLE_SESSION_NAME');
  return [oidcRoleSource({ roleArn, providerArn, tokenFile, sessionName, stsUrl: stsUrl(env) })];
}

/** Returns the URL of the Security Token Service. Pods may reach it only inside the cloud's network, not at its public address. */
function stsUrl(env: Environment): string {
  const region = readVariable(env, 'ALIBABA_CLOUD_STS_REGION');
  if (region === undefined) return 'https://sts.aliyuncs.com';
  const usesVpc = readVariable(env, 'ALIBABA_CLOUD_VPC_ENDPOINT_ENABLED')?.toLowerCase() === 'true';
  return `https://sts${usesVpc ? '-vpc' : ''}.${region}.aliyuncs.com`;
}

/** Returns the machine's RAM role as a source. `ALIBABA_CLOUD_ECS_METADATA` names the role, and `..._DISABLED=true` skips this source. */
function ecsSources(env: Environment): OssCredentialSource[] {
  if (readVariable(env, 'ALIBABA_CLOUD_ECS_METADATA_DISABLED')?.toLowerCase() === 'true') return [];
  // The hardened mode of the metadata service requires a session token.
  const hardenedOnly = readVariable(env, 'ALIBABA_CLOUD_IMDSV1_DISABLED')?.toLowerCase() === 'true';
  return [ecsRoleSource({ role: readVariable(env, 'ALIBABA_CLOUD_ECS_METADATA'), hardenedOnly })];
}

function readVariable(env: Environment, name: string): string | undefined {
  const value = env[name]?.trim();
  return value === '' ? undefined : value;
}
