import { addressesOf, factsOf, objectIn, textIn } from '../../formats/kubernetes/object-facts.ts';
import type { JsonObject } from '../../formats/kubernetes/stored-object.ts';
import { formOf, PLAIN, type ClusterEvidence } from './cluster-evidence.ts';
import type { PastObject } from './read-past.ts';
import type { AcceptedRisk, LeftOutKey, UndeleteOptions } from './undelete-types.ts';

type Refusal = Pick<LeftOutKey, 'reason' | 'detail'>;

/**
 * Shared tables of service IPs and node ports: an old table would release addresses that are in use. The API server repairs them from the
 * services.
 */
const ALLOCATIONS = ['ranges', 'ipaddresses'];
/** Heartbeats of API servers. */
const HEARTBEATS = ['masterleases', 'peerserverleases'];

/** Returns the reason not to restore an object, judged on its own; its owners are checked separately. Undefined: no reason. */
export function judgeObject(
  past: PastObject,
  { evidence, options }: { evidence: ClusterEvidence; options: UndeleteOptions },
): Refusal | undefined {
  const { location, stored } = past;
  if (ALLOCATIONS.includes(location.plural)) return { reason: 'allocation' };
  if (HEARTBEATS.includes(location.plural)) return { reason: 'ephemeral' };
  if (!options.generated) {
    if (location.kind === 'Lease' || location.kind === 'LeaseCandidate') return { reason: 'ephemeral' };
    if (location.kind === 'Event') return { reason: 'event' };
  }
  if ('object' in stored) {
    if (factsOf(stored.object).isBeingDeleted) return { reason: 'deleted-then' };
    if (!options.generated && isGenerated(location.kind, stored.object)) return { reason: 'generated' };
  }
  return firstRisk(past, evidence, options.accept);
}

function firstRisk(past: PastObject, evidence: ClusterEvidence, accept: readonly AcceptedRisk[]): Refusal | undefined {
  const { encryption, apiVersion } = formOf(past.stored);
  const live = evidence.formsByKind.get(past.location.kindPrefix);
  // If no object of the kind exists, plain text is readable in a cluster that encrypts nothing.
  const opens = live?.encryptions.has(encryption) ?? (encryption === PLAIN && !evidence.encryptsAtRest);
  if (!opens && !accept.includes('encryption-key')) return { reason: 'encryption-key', detail: encryption };
  const decodes =
    apiVersion === undefined
      ? past.stored.form === 'encrypted'
      : live?.apiVersions.has(apiVersion) === true || evidence.servedVersions.has(apiVersion);
  if (!decodes && !accept.includes('api-version')) {
    return {
      reason: 'api-version',
      detail: apiVersion ?? ('problem' in past.stored ? past.stored.problem : undefined),
    };
  }
  const taken =
    past.location.kind === 'Service' && 'object' in past.stored
      ? takenBy(past, past.stored.object, evidence)
      : undefined;
  return taken === undefined || accept.includes('address') ? undefined : { reason: 'address', detail: taken };
}

function takenBy(
  { location }: PastObject,
  service: JsonObject,
  { takenAddresses }: ClusterEvidence,
): string | undefined {
  const { clusterIps, nodePorts } = addressesOf(service);
  const own = `${location.namespace}/${location.name}`;
  for (const address of [...clusterIps, ...nodePorts]) {
    const owner = takenAddresses.get(address);
    if (owner !== undefined && owner !== own) return `${address} by ${owner}`;
  }
  return undefined;
}

/** True for objects that a Kubernetes controller creates from another object, and creates again when that one returns. */
function isGenerated(kind: string | undefined, object: JsonObject): boolean {
  const { owners, labels } = factsOf(object);
  const maker = owners.find(({ isController }) => isController)?.kind;
  const annotations = objectIn(objectIn(object['metadata'])['annotations']);
  switch (kind) {
    case 'ControllerRevision':
    case 'Pod':
    case 'ReplicaSet':
      return maker !== undefined;
    case 'Job':
      return maker === 'CronJob';
    case 'EndpointSlice':
      return textIn(labels['endpointslice.kubernetes.io/managed-by']).endsWith('controller.k8s.io');
    case 'Endpoints':
      return (
        'endpoints.kubernetes.io/managed-by' in labels ||
        'endpoints.kubernetes.io/last-change-trigger-time' in annotations
      );
    default:
      return false;
  }
}
