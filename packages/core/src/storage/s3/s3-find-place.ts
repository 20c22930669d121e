import { WrongAnswer } from '../common/wrong-answer.ts';
import { readS3Failure } from './s3-errors.ts';
import type { S3Place } from './s3-places.ts';
import { regionToFollow } from './s3-region.ts';

/** Error codes of servers that require the bucket's name before the host. */
const STYLE_REFUSED = ['SecondLevelDomainForbidden', 'PathStyleDomainForbidden', 'VirtualHostDomainRequired'];
/** Errors which show that the host does not serve the bucket: its name does not exist, or its certificate is for other names. */
const NO_SUCH_HOST = ['ENOTFOUND', 'ERR_TLS_CERT_ALTNAME_INVALID'];
const OTHER_STYLE = [...STYLE_REFUSED, ...NO_SUCH_HOST];

type Verdict = 'here' | 'another style' | 'another way' | 'unknown';

/**
 * Finds out how to reach a bucket, with one read per candidate; the first that S3 answers is used. Another style is tried only after an
 * answer that does not come from a bucket, never after a refusal (403) or a timeout. The direct connection is tried only if the proxy does
 * not reach the store.
 * @throws a refusal that names the bucket's region; the first error, if no candidate decides; WrongAnswer when no answer comes from S3. An error never means "no backups".
 */
export async function findPlace(places: readonly S3Place[], read: (place: S3Place) => Promise<void>): Promise<S3Place> {
  const failures: { place: S3Place; error: unknown }[] = [];
  let skipped: S3Place['proxyEnv'] | undefined;
  // If the endpoint already contains the bucket's name, "no such bucket" may refer to a different name.
  const isNameInHost = new Set(places.map(({ endpoint }) => endpoint)).size > 1;
  for (const [index, place] of places.entries()) {
    if (place.proxyEnv === skipped) continue;
    try {
      await read(place);
      return place;
    } catch (error) {
      const verdict = verdictOf(error, { place, isNameInHost });
      if (verdict === 'here') return place;
      if (regionToFollow(error, {}) !== undefined) {
        throw error;
      }
      failures.push({ place, error });
      if (verdict === 'another style') continue;
      const isLastWay = places.slice(index).every(({ proxyEnv }) => proxyEnv === place.proxyEnv);
      if (verdict === 'unknown' || isLastWay) throw failures[0]!.error;
      skipped = place.proxyEnv;
    }
  }
  if (!failures.some(({ error }) => error instanceof WrongAnswer)) throw failures[0]!.error;
  throw new WrongAnswer(failures.map(({ place, error }) => `${placeText(place)}: ${textOf(error)}`).join('; '));
}

function verdictOf(error: unknown, { place, isNameInHost }: { place: S3Place; isNameInHost: boolean }): Verdict {
  const { status, reason } = readS3Failure(error);
  if (error instanceof WrongAnswer || OTHER_STYLE.includes(reason)) return 'another style';
  // The server took the bucket for an object's name, or for an unknown path.
  if ((status === 404 && (reason !== 'NoSuchBucket' || isNameInHost)) || status === 405) return 'another style';
  // The key is valid but may not list objects: the bucket is here.
  if (status === 403 && reason === 'AccessDenied') return 'here';
  const isProxied = Object.keys(place.proxyEnv).length > 0;
  // A refusal with an S3 error code came from the store, any other from the proxy.
  return isProxied && (status === undefined || /^HTTP \d/.test(reason)) ? 'another way' : 'unknown';
}

function placeText({ endpoint = 'Amazon S3', pathStyle }: S3Place): string {
  return `${endpoint} with the bucket in the ${pathStyle ? 'path' : 'host name'}`;
}

function textOf(error: unknown): string {
  return error instanceof WrongAnswer ? error.message : readS3Failure(error).reason;
}
