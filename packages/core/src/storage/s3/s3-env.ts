import type { Environment } from '../common/proxy-environment.ts';

/** The environment variables that determine where a store is and how to reach it. The SDK itself reads the variables with credentials. */
const VARIABLES = [
  'AWS_APPLICATION_CREDENTIALS',
  'AWS_APPLICATION_CREDENTIALS_JSON',
  'AWS_CA_BUNDLE',
  'AWS_DEFAULT_REGION',
  'AWS_ENDPOINT_URL',
  'AWS_ENDPOINT_URL_S3',
  'AWS_ENDPOINT_URL_STS',
  'AWS_IGNORE_CONFIGURED_ENDPOINT_URLS',
  'AWS_PROFILE',
  'AWS_REGION',
  ...['HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY'].flatMap((name) => [name, name.toLowerCase()]),
];

export function awsEnvironment(): Environment {
  return Object.fromEntries(VARIABLES.map((name) => [name, process.env[name]]));
}
