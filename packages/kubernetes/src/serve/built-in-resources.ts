import { convertObject } from '../objects/convert-object.ts';
import { KINDS_OF_ALL } from '../objects/kind-words.ts';
import { splitApiVersion } from '../objects/object-facts.ts';
import { builtInKinds, pluralOf, resourceNamed, shortNamesOf } from '../objects/resources.ts';
import { builtInTable } from '../tables/object-table.ts';
import { builtInFields } from './field-selector.ts';
import type { ServedResource } from './served-resource.ts';

/** The kinds that are not served as resources: bodies of subresources, computed responses, and allocator records. */
const NOT_LISTED = new Set(['Binding', 'ComponentStatus', 'Eviction', 'RangeAllocation', 'Scale']);
const CLUSTER_WIDE = new Set(
  `APIService CSIDriver CSINode CertificateSigningRequest ClusterRole ClusterRoleBinding ClusterTrustBundle CustomResourceDefinition
  DeviceClass DeviceTaintRule FlowSchema IPAddress IngressClass MutatingAdmissionPolicy MutatingAdmissionPolicyBinding
  MutatingWebhookConfiguration Namespace Node PersistentVolume PriorityClass PriorityLevelConfiguration ResourcePoolStatusRequest
  ResourceSlice RuntimeClass ServiceCIDR StorageClass StorageVersion StorageVersionMigration ValidatingAdmissionPolicy
  ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration VolumeAttachment VolumeAttributesClass`.split(/\s+/),
);
const EXTENSION_GROUPS = new Set(['admissionregistration.k8s.io', 'apiextensions.k8s.io', 'apiregistration.k8s.io']);

/**
 * Returns the built-in resources of a cluster.
 * @param apiServices The names of the cluster's APIServices, such as `v1.apps`. An API server keeps one for each version that it serves. If
 * the backup has no APIServices, all stable versions are served.
 */
export function builtInResources(apiServices: readonly string[]): ServedResource[] {
  return builtInKinds().flatMap(([apiVersion, kinds]) => {
    const { group, version } = splitApiVersion(apiVersion);
    const isRegistered = apiServices.includes(`${version}.${group}`) || group === 'apiregistration.k8s.io';
    // `v1.` is the APIService of the core group. Its presence shows that the backup has APIServices.
    if (!(apiServices.includes('v1.') ? isRegistered : /^v\d+$/.test(version))) return [];
    return kinds
      .filter((kind) => !NOT_LISTED.has(kind))
      .map((kind): ServedResource => {
        const singular = kind.toLowerCase();
        const plural = pluralOf(singular);
        return {
          group,
          version,
          apiVersion,
          kind,
          listKind: `${kind}List`,
          plural,
          singular,
          shortNames: kind === 'IPAddress' ? ['ip'] : shortNamesOf(plural),
          categories: KINDS_OF_ALL.includes(plural) ? ['all'] : EXTENSION_GROUPS.has(group) ? ['api-extensions'] : [],
          isNamespaced: !CLUSTER_WIDE.has(kind),
          isAnnounced: true,
          path: resourceNamed(plural)!.path,
          fields: builtInFields(plural, group),
          table: () => builtInTable(kind),
          convert: (stored) => convertObject(stored, apiVersion),
        };
      });
  });
}
