import { resourceDefinitions } from '@etcd-ops/operator';
import { stringify } from 'yaml';

const HEAD = '# Made by tools/docs/src/write-docs.ts from the schemas in services/operator/src/resources.\n';

/** Returns the files of deploy/helm/etcd-ops/crds by name. They are YAML 1.1, as Helm reads it, so strings such as `yes` are quoted. */
export function definitionFiles(): Record<string, string> {
  const options = { aliasDuplicateObjects: false, lineWidth: 0, version: '1.1' } as const;
  return Object.fromEntries(
    Object.entries(resourceDefinitions()).map(([name, definition]) => [name, HEAD + stringify(definition, options)]),
  );
}
