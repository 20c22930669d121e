import { z } from 'zod';
import { BACKUPS } from './etcd-backup.ts';
import { STORES } from './etcd-store.ts';
import { TASKS } from './etcd-task.ts';
import { GROUP, rules, VERSION, type Kind } from './fields.ts';

/** Limits the length of a resource's name. The name must fit into a label and, together with the namespace, into a repository name. */
const SHORT_NAME = rules(['size(self.metadata.name) <= 63', 'the name must have at most 63 characters']);

/** Returns the CustomResourceDefinitions by the names of their files. */
export function resourceDefinitions(): Record<string, object> {
  return Object.fromEntries([STORES, BACKUPS, TASKS].map((kind) => [`${kind.plural}.yaml`, definitionOf(kind)]));
}

function definitionOf({ kind, plural, description, spec, status, columns, laterColumns = [] }: Kind): object {
  const age = { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' };
  const openAPIV3Schema = {
    description,
    type: 'object',
    required: ['spec'],
    properties: {
      apiVersion: { type: 'string' },
      kind: { type: 'string' },
      metadata: { type: 'object' },
      spec: structuralSchema(spec.describe('The desired state.')),
      status: structuralSchema(status.describe('The state that the operator has observed.')),
    },
    ...SHORT_NAME,
  };
  const [usual, wide] = [undefined, 1].map((wanted) => columns.filter(({ priority }) => priority === wanted));
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${GROUP}`, labels: { 'app.kubernetes.io/name': 'etcd-ops' } },
    spec: {
      group: GROUP,
      scope: 'Namespaced',
      names: { kind, plural, singular: kind.toLowerCase(), categories: ['etcd-ops'] },
      versions: [
        {
          name: VERSION,
          served: true,
          storage: true,
          subresources: { status: {} },
          additionalPrinterColumns: [...usual!, age, ...wide!, ...laterColumns],
          schema: { openAPIV3Schema },
        },
      ],
    },
  };
}

/** Converts a zod schema into the subset of OpenAPI 3.0 that Kubernetes accepts ("Specifying a structural schema" in its documentation). */
function structuralSchema(schema: z.ZodType): object {
  return z.toJSONSchema(schema, {
    target: 'openapi-3.0',
    io: 'input',
    override: ({ jsonSchema }) => {
      // The API server validates the format itself, so zod's very long pattern is left out.
      if (jsonSchema.format === 'date-time') delete jsonSchema.pattern;
      // `textMatching` has turned the pattern into a CEL rule.
      if ('x-kubernetes-validations' in jsonSchema) delete jsonSchema.pattern;
      // Remove an empty `properties` map, as the API server does. Otherwise the generated file would differ from the stored CRD, and Helm 4
      // would report a conflict.
      if (Object.keys(jsonSchema.properties ?? {}).length === 0) delete jsonSchema.properties;
      if (jsonSchema.type === 'integer') jsonSchema.format = 'int64';
    },
  });
}
