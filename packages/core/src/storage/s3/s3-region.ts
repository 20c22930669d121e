import type { Environment } from '../common/proxy-environment.ts';
import { readS3Failure } from './s3-errors.ts';
import type { S3Endpoint } from './s3-targets.ts';

/** The pattern of a valid region. A region becomes part of a host name, so any other value in a response is ignored. */
const REGION = /^[a-z\d][a-z\d-]{0,62}$/i;
const WRONG_REGION = ['AuthorizationHeaderMalformed', 'InvalidRegion'];
const PUBLIC_ENDPOINT =
  /^(https?:\/\/s3)(\.dualstack)?(?:[.-][a-z]{2}(?:-[a-z]+)+-\d)?(?=\.amazonaws\.com(?:\.cn)?\/?$)/;

/**
 * Returns the region in which to retry a rejected request. Amazon reports the correct region in a header, which the SDK's
 * regionRedirectMiddleware reads too. Other servers report it in the error. If the response names no region, the region from the
 * environment variables is tried.
 */
export function regionToFollow(error: unknown, environment: Environment): string | undefined {
  const { status = 0, reason, detail } = readS3Failure(error);
  if (![301, 307, 400].includes(status)) {
    return undefined;
  }
  const { $response, Region } = error as { $response?: { headers?: Environment }; Region?: unknown };
  const candidates = WRONG_REGION.includes(reason)
    ? [Region, /expecting '([^']+)'/.exec(detail)?.[1], environment['AWS_REGION'], environment['AWS_DEFAULT_REGION']]
    : [];
  return [$response?.headers?.['x-amz-bucket-region'], ...candidates]
    .filter((region) => typeof region === 'string')
    .find((region) => REGION.test(region));
}

/**
 * Changes the settings to another region. The endpoint changes only if it is a public Amazon endpoint, so that no request is ever sent to a
 * host name taken from a response.
 */
export function inRegion<Settings extends S3Endpoint>(settings: Settings, region: string | undefined): Settings {
  return region === undefined
    ? settings
    : { ...settings, region, endpoint: settings.endpoint?.replace(PUBLIC_ENDPOINT, `$1$2.${region}`) };
}
