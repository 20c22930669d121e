import { closeSync, existsSync, openSync } from 'node:fs';
import { access, constants } from 'node:fs/promises';
import { join } from 'node:path';
import { loadSharedConfigFiles } from '@smithy/core/config';
import { systemErrorCode } from '../common/local-errors.ts';
import { setVariables } from '../common/machine-env.ts';
import type { Environment } from '../common/proxy-environment.ts';

/** Endpoint and region from the configuration of Amazon's SDKs. */
export interface ConfiguredAddress {
  endpoint?: string | undefined;
  region?: string | undefined;
}

/**
 * Reads the endpoint and region for a profile. The SDK cannot be used, because it always reads the default profile, even if another is
 * named (getEndpointFromConfig of @smithy/core).
 *
 * The endpoint is looked up in the order that the SDKs' reference documents ("Service-specific endpoints"): AWS_ENDPOINT_URL_S3,
 * AWS_ENDPOINT_URL, the profile's services section, and the profile's `endpoint_url`. `ignore_configured_endpoint_urls` disables all of
 * these.
 */
export async function configuredAddress(
  environment: Environment,
  profile: string | undefined,
  files: { configFilepath?: string; filepath?: string } = {},
): Promise<ConfiguredAddress> {
  const { configFile, credentialsFile } = await loadSharedConfigFiles(files);
  const name = profile ?? nonEmpty(environment['AWS_PROFILE']) ?? 'default';
  const settings: Readonly<Record<string, string | undefined>> = { ...credentialsFile[name], ...configFile[name] };
  // AWS_REGION overrides the profile's region, and AWS_DEFAULT_REGION comes last.
  const region =
    nonEmpty(environment['AWS_REGION']) ?? nonEmpty(settings['region']) ?? nonEmpty(environment['AWS_DEFAULT_REGION']);
  const ignoresEndpoints =
    nonEmpty(environment['AWS_IGNORE_CONFIGURED_ENDPOINT_URLS']) ?? settings['ignore_configured_endpoint_urls'];
  if (ignoresEndpoints?.toLowerCase() === 'true') return { region };
  const services = configFile[`services.${settings['services'] ?? ''}`];
  const endpoint =
    nonEmpty(environment['AWS_ENDPOINT_URL_S3']) ??
    nonEmpty(environment['AWS_ENDPOINT_URL']) ??
    nonEmpty(services?.['s3.endpoint_url']) ??
    nonEmpty(settings['endpoint_url']);
  return { endpoint, region };
}

/** Returns the access key id, secret and session token that the SDK would use. As in the SDK, a named profile overrides the environment. */
export async function configuredKeys(
  environment: Environment,
  profile: string | undefined,
): Promise<(string | undefined)[]> {
  const names = ['aws_access_key_id', 'aws_secret_access_key', 'aws_session_token'];
  const named = profile ?? nonEmpty(environment['AWS_PROFILE']);
  const ofVariables = names.map((name) => nonEmpty(environment[name.toUpperCase()]));
  if (named === undefined && ofVariables[0] !== undefined) return ofVariables;
  const { configFile, credentialsFile } = await loadSharedConfigFiles();
  const settings = { ...configFile[named ?? 'default'], ...credentialsFile[named ?? 'default'] };
  // Ignore the keys of a profile that has a role. They are used only to assume that role, and not to access the bucket.
  return 'role_arn' in settings ? [] : names.map((name) => nonEmpty(settings[name]));
}

/**
 * Returns the file in AWS_CA_BUNDLE, which the AWS CLI reads but the SDK for JavaScript does not. A missing or unreadable file is ignored,
 * because a container or a service often inherits the environment variable without the file.
 */
export async function configuredCaFile(environment: Environment): Promise<string | undefined> {
  const path = nonEmpty(environment['AWS_CA_BUNDLE']);
  return (
    path &&
    (await access(path, constants.R_OK).then(
      () => path,
      () => undefined,
    ))
  );
}

/**
 * Returns a configuration file that could have provided credentials or a CA, but that this user may not read. The SDK silently treats
 * such a file as empty (`loadSharedConfigFiles` of @smithy/core).
 */
export function findUnreadableConfiguration(needed: 'credentials' | 'ca'): string | undefined {
  const environment = setVariables();
  // A service may have no access to its home directory at all, and then expects nothing there.
  const folder = join(environment['HOME'] ?? '/', '.aws');
  // An empty array stands for "no path", and is removed by `flat`.
  const sharedFile = (variable: string, name: string) =>
    environment[variable] ?? (existsSync(folder) ? join(folder, name) : []);
  const paths =
    needed === 'ca'
      ? [environment['AWS_CA_BUNDLE'] ?? []].flat()
      : [sharedFile('AWS_SHARED_CREDENTIALS_FILE', 'credentials'), sharedFile('AWS_CONFIG_FILE', 'config')].flat();
  return paths.find((path) => {
    try {
      // `O_NONBLOCK` keeps a FIFO from blocking this call.
      closeSync(openSync(path, constants.O_RDONLY | constants.O_NONBLOCK));
      return false;
    } catch (error) {
      return systemErrorCode(error) === 'EACCES';
    }
  });
}

function nonEmpty(value: string | undefined): string | undefined {
  const text = value?.trim();
  return text === '' ? undefined : text;
}
