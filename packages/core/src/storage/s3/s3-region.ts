import type { Environment } from '../common/proxy-environment.ts';
import { readS3Failure } from './s3-errors.ts';
import type { S3Endpoint } from './s3-places.ts';

/** A region becomes a part of a host name, so an answer may not name anything else. */
const REGION = /^[a-z\d][a-z\d-]{0,62}$/i;
const WRONG_REGION = ['AuthorizationHeaderMalformed', 'InvalidRegion'];
const PUBLIC_ENDPOINT =
  /^(https?:\/\/s3)(\.dualstack)?(?:[.-][a-z]{2}(?:-[a-z]+)+-\d)?(?=\.amazonaws\.com(?:\.cn)?\/?$)/;

/**
 * Returns the region in which a refused request should be repeated. Amazon names it in a header, which the SDK's regionRedirectMiddleware
 * reads, too. Other servers name it in the error, or not at all: then the variables are tried.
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

/** Moves settings to a region. Only a public endpoint of Amazon moves along: no request goes to a host that an answer names. */
export function inRegion<Settings extends S3Endpoint>(settings: Settings, region: string | undefined): Settings {
  return region === undefined
    ? settings
    : { ...settings, region, endpoint: settings.endpoint?.replace(PUBLIC_ENDPOINT, `$1$2.${region}`) };
}
