import { WrongAnswer } from '../common/wrong-answer.ts';
import { readS3Failure } from './s3-errors.ts';
import { regionToFollow } from './s3-region.ts';
import type { S3Target } from './s3-targets.ts';

/** The error codes of servers that require virtual-hosted addressing, with the bucket's name in the host name. */
const STYLE_REFUSED = ['SecondLevelDomainForbidden', 'PathStyleDomainForbidden', 'VirtualHostDomainRequired'];
/** Errors which show that the host does not serve the bucket: its name does not exist, or its certificate is for other names. */
const NO_SUCH_HOST = ['ENOTFOUND', 'ERR_TLS_CERT_ALTNAME_INVALID'];
const OTHER_STYLE = [...STYLE_REFUSED, ...NO_SUCH_HOST];

/**
 * What a failed probe means:
 * - `here`: the bucket was reached, and only the permission to list it is missing.
 * - `another style`: try the next addressing style (bucket name in the path, or in the host name).
 * - `another way`: the proxy did not reach the store, so try a direct connection.
 * - `unknown`: the failure has some other cause, so stop.
 */
type Verdict = 'here' | 'another style' | 'another way' | 'unknown';

/**
 * Finds out how to reach a bucket. Each candidate (`S3Target`) combines an endpoint, an addressing style and a proxy setting. The
 * candidates are tried in order with one read each, until one reaches the bucket. After a denied request or a timeout, no other addressing
 * style is tried.
 * @throws the S3 error that names the bucket's region; WrongAnswer when no response comes from S3; otherwise the first error. Callers must
 * never treat any of these errors as an empty bucket.
 */
export async function findS3Target(
  targets: readonly S3Target[],
  read: (target: S3Target) => Promise<void>,
): Promise<S3Target> {
  const failures: { target: S3Target; error: unknown }[] = [];
  let failedProxy: S3Target['proxyEnv'] | undefined;
  // If the endpoint already contains the bucket's name, the server may read the bucket name from another part of the URL. "No such bucket"
  // then does not prove that our bucket is missing.
  const isNameInHost = new Set(targets.map(({ endpoint }) => endpoint)).size > 1;
  for (const [index, target] of targets.entries()) {
    // The targets behind one proxy share the same object, so this skips all that are left of them.
    if (target.proxyEnv === failedProxy) continue;
    try {
      await read(target);
      return target;
    } catch (error) {
      const verdict = verdictOf(error, { target, isNameInHost });
      if (verdict === 'here') return target;
      // The caller repeats the search in the region that the error names.
      if (regionToFollow(error, {}) !== undefined) {
        throw error;
      }
      failures.push({ target, error });
      if (verdict === 'another style') continue;
      // The proxy did not reach the store. Give up if no direct connection is left to try.
      const hasNoOtherRoute = targets.slice(index).every(({ proxyEnv }) => proxyEnv === target.proxyEnv);
      if (verdict === 'unknown' || hasNoOtherRoute) throw failures[0]!.error;
      failedProxy = target.proxyEnv;
    }
  }
  // Every style has failed. If something other than S3 has responded, list what each attempt got.
  if (!failures.some(({ error }) => error instanceof WrongAnswer)) throw failures[0]!.error;
  throw new WrongAnswer(failures.map(({ target, error }) => `${describeTarget(target)}: ${textOf(error)}`).join('; '));
}

function verdictOf(error: unknown, { target, isNameInHost }: { target: S3Target; isNameInHost: boolean }): Verdict {
  const { status, reason } = readS3Failure(error);
  if (error instanceof WrongAnswer || OTHER_STYLE.includes(reason)) return 'another style';
  // The server has interpreted the bucket name as an object name or an unknown path.
  if ((status === 404 && (reason !== 'NoSuchBucket' || isNameInHost)) || status === 405) return 'another style';
  // The credentials are valid but have no permission to list objects, so the bucket is at this endpoint.
  if (status === 403 && reason === 'AccessDenied') return 'here';
  const isProxied = Object.keys(target.proxyEnv).length > 0;
  // An error response with an S3 error code came from the store. Any other came from the proxy.
  return isProxied && (status === undefined || /^HTTP \d/.test(reason)) ? 'another way' : 'unknown';
}

function describeTarget({ endpoint = 'Amazon S3', pathStyle }: S3Target): string {
  return `${endpoint} with the bucket in the ${pathStyle ? 'path' : 'host name'}`;
}

function textOf(error: unknown): string {
  return error instanceof WrongAnswer ? error.message : readS3Failure(error).reason;
}
