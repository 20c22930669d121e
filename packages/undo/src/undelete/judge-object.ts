import { addressesOf, splitApiVersion } from '@etcd-ops/kubernetes/objects';
import type { ClusterEvidence } from './cluster-evidence.ts';
import type { SavedObject } from './decode-key.ts';
import type { AcceptedRisk, LeftOutCause } from './undelete-types.ts';

/**
 * The old API versions in which API servers still store CRDs and APIServices in etcd. Every API server can decode these versions, although
 * Kubernetes has not served them to clients since 1.22.
 */
const ALWAYS_DECODED = new Set(['apiextensions.k8s.io/v1beta1', 'apiregistration.k8s.io/v1beta1']);
const VERSION = /^v(\d+)(?:(alpha|beta)(\d+))?$/;

interface Circumstances {
  evidence: ClusterEvidence;
  accept: readonly AcceptedRisk[];
  /** For a custom resource, the versions of its CRD, or `unknown` if the CRD is encrypted. */
  versions: readonly string[] | 'unknown' | undefined;
}

/**
 * Checks whether a backed-up object is safe to write into the live cluster. One risk is an API version that the API server may not decode.
 * The other is a Service IP or node port that may be in use. Returns the first risk found that the user has not accepted with `--accept`.
 */
export function firstRisk(saved: SavedObject, circumstances: Circumstances): LeftOutCause | undefined {
  const { accept } = circumstances;
  const { stored } = saved;
  if (stored.form !== 'encrypted' && !accept.includes('api-version')) {
    // Report a value that cannot be decompressed as `no-object`, and not as `api-version`. For `api-version`, the user would be advised to
    // write the value anyway with `--accept`. The API server could then no longer list that kind.
    if ('frameProblem' in stored) return { reason: 'no-object', detail: stored.problem };
    const { apiVersion } = stored;
    if (apiVersion === undefined || !canServerDecode(saved, apiVersion, circumstances)) {
      return { reason: 'api-version', detail: apiVersion ?? ('problem' in stored ? stored.problem : undefined) };
    }
  }
  if (saved.location.kind !== 'Service' || accept.includes('address')) return undefined;
  return addressRisk(saved, circumstances);
}

function canServerDecode(
  { location }: SavedObject,
  apiVersion: string,
  { evidence, versions }: Circumstances,
): boolean {
  // A custom resource needs its version in the CRD. A built-in kind's version must be served, in use, or older than a served one.
  if (versions !== undefined) return versions === 'unknown' || versions.includes(apiVersion);
  if (ALWAYS_DECODED.has(apiVersion) || evidence.servedVersions.has(apiVersion)) return true;
  if (evidence.formsByKind.get(location.kindPrefix)?.apiVersions.has(apiVersion) === true) return true;
  return [...evidence.servedVersions].some((served) => isLaterVersion(served, apiVersion));
}

/**
 * Returns whether `served` is a later version of the same API group as `stored`. If so, the API server can decode the stored version, even
 * if it does not serve that version. For example, Kubernetes 1.34 stores resource.k8s.io/v1beta2 and serves v1. An API server can decode
 * all beta and stable versions that precede the versions it serves (Kubernetes Deprecation Policy, note to rule 4a). Support for alpha
 * versions is removed.
 */
function isLaterVersion(served: string, stored: string): boolean {
  const [newer, older] = [splitApiVersion(served), splitApiVersion(stored)];
  const [high, low] = [rankOf(newer.version), rankOf(older.version)];
  return newer.group === older.group && high !== undefined && low !== undefined && high > low;
}

/** Ranks versions so that `v1beta1` < `v1beta2` < `v1` < `v2beta1`. Returns undefined for an alpha or unknown version. */
function rankOf(version: string): number | undefined {
  const [, major, stage, minor] = VERSION.exec(version) ?? [];
  if (major === undefined || stage === 'alpha') return undefined;
  return Number(major) * 1_000 + (stage === undefined ? 999 : Number(minor));
}

function addressRisk({ location, stored }: SavedObject, { evidence }: Circumstances): LeftOutCause | undefined {
  // Some existing Services are encrypted, so their addresses cannot be checked.
  if (evidence.hasHiddenAddresses) return { reason: 'address-unknown' };
  if (!('object' in stored)) return undefined;
  const { clusterIps, nodePorts } = addressesOf(stored.object);
  for (const address of [...clusterIps, ...nodePorts]) {
    const owner = evidence.takenAddresses.get(String(address));
    if (owner !== undefined && owner !== `${location.namespace}/${location.name}`) {
      return { reason: 'address', detail: `${address} by ${owner}` };
    }
  }
  return undefined;
}
