import type { Fields } from '../tables/fields.ts';
import { StatusError } from './refusals.ts';

export type SelectableFields = ReadonlyMap<string, (object: Fields) => string>;

export interface FieldRequirement {
  field: string;
  value: string;
  isEqual: boolean;
}

type Field = readonly [name: string, read: (object: Fields) => string];

/** Defines a selectable field that is read from `path`. `zero` is its value if the object omits it. */
const field = (name: string, path = name, zero = ''): Field => [name, (object) => object.text(path) || zero];
const plain = (...names: string[]): Field[] => names.map((name) => field(name));
/** The fields of an event's object reference, which is stored as `involvedObject` whatever name the API group gives it. */
const reference = (name: string): Field[] =>
  ['kind', 'namespace', 'name', 'uid', 'apiVersion', 'resourceVersion', 'fieldPath'].map((part) =>
    field(`${name}.${part}`, `involvedObject.${part}`),
  );
const REPLICAS = [field('status.replicas', 'status.replicas', '0')];

/** The selectable fields of built-in kinds, by `<plural>.<group>`. Source: the functions ToSelectableFields in kubernetes/pkg/registry. */
const BUILT_IN: Readonly<Record<string, readonly Field[]>> = {
  'pods.': [
    ...plain('spec.nodeName', 'spec.restartPolicy', 'spec.schedulerName', 'spec.serviceAccountName'),
    ...plain('status.phase', 'status.podIP', 'status.nominatedNodeName'),
    field('spec.hostNetwork', 'spec.hostNetwork', 'false'),
    field('spec.host', 'spec.nodeName'),
    // An API server accepts this field, but always treats its value as an empty string.
    ['status.podIPs', () => ''],
  ],
  'events.': [
    ...reference('involvedObject'),
    ...plain('reason', 'reportingComponent', 'type'),
    ['source', (event) => event.text('source.component') || event.text('reportingComponent')],
  ],
  'events.events.k8s.io': [
    ...reference('regarding'),
    ...plain('reason', 'type'),
    field('reportingController', 'reportingComponent'),
  ],
  'secrets.': plain('type'),
  'namespaces.': plain('status.phase'),
  'services.': plain('spec.clusterIP', 'spec.type'),
  'nodes.': [field('spec.unschedulable', 'spec.unschedulable', 'false')],
  'replicationcontrollers.': REPLICAS,
  'replicasets.apps': REPLICAS,
  'jobs.batch': [field('status.successful', 'status.succeeded', '0')],
  'certificatesigningrequests.certificates.k8s.io': plain('spec.signerName'),
  'clustertrustbundles.certificates.k8s.io': plain('spec.signerName'),
  'leasecandidates.coordination.k8s.io': plain('spec.leaseName'),
  'resourceslices.resource.k8s.io': plain('spec.nodeName', 'spec.driver'),
};
const OF_ALL_KINDS: SelectableFields = new Map(plain('metadata.name', 'metadata.namespace'));

export function builtInFields(plural: string, group: string): SelectableFields {
  return new Map(BUILT_IN[`${plural}.${group}`]);
}

/** Returns the fields of a custom kind that a field selector may name. `version` is an entry of `spec.versions` in its CRD. */
export function customFields(version: Fields): SelectableFields {
  // A JSON path begins with a dot, which the field's name does not have.
  return new Map(version.texts('selectableFields', 'jsonPath').map((path) => field(path.slice(1))));
}

/** Parses `status.phase!=Running,spec.nodeName=a`, or throws StatusError. A backslash escapes `,`, `=` or itself in a value. */
export function parseFieldSelector(selector: string): FieldRequirement[] {
  // Split at the commas that are not escaped. Each term is a name, an operator, and a value without a bare `=`.
  return (selector.match(/(?:\\.|[^,])+/gs) ?? []).map((term) => {
    const [, name, operator, value] = /^(.*?)(!=|==?)((?:\\[\\,=]|[^\\=])*)$/s.exec(term) ?? [];
    if (name === undefined || value === undefined) {
      throw new StatusError('BadRequest', `invalid selector: '${selector}'; can't understand '${term}'`);
    }
    return { field: name.trim(), value: value.replaceAll(/\\(.)/gs, '$1').trim(), isEqual: operator !== '!=' };
  });
}

/**
 * Compiles the requirements of a field selector into a predicate.
 * @throws StatusError for a field that the kind does not support, because such a selector would silently match all objects or none.
 */
export function fieldMatcher(
  requirements: readonly FieldRequirement[],
  fields: SelectableFields,
): (object: Fields) => boolean {
  const tests = requirements.map(({ field: name, value, isEqual }) => {
    const read = fields.get(name) ?? OF_ALL_KINDS.get(name);
    if (read === undefined) throw new StatusError('BadRequest', `field label not supported: ${name}`);
    return (object: Fields) => (read(object) === value) === isEqual;
  });
  return (object) => tests.every((test) => test(object));
}
