import { expect, test } from 'vitest';
import { resourceDefinitions } from './definitions.ts';
import type { Column } from './fields.ts';

interface Schema {
  description?: string;
  pattern?: string;
  properties?: Record<string, Schema>;
  items?: Schema;
}

function fieldsOf({ properties = {} }: Schema, path: string): [string, Schema][] {
  return Object.entries(properties).flatMap(([name, field]): [string, Schema][] => [
    [`${path}.${name}`, field],
    ...fieldsOf(field.items ?? field, `${path}.${name}`),
  ]);
}

const FIELDS = Object.entries(resourceDefinitions()).flatMap(([file, definition]) => {
  const { spec } = definition as { spec: { versions: [{ schema: { openAPIV3Schema: Schema } }] } };
  const fields = fieldsOf(spec.versions[0].schema.openAPIV3Schema, file.replace('.yaml', ''));
  return fields.filter(([path]) => /^\w+\.(?:spec|status)/.test(path));
});
const pathsWhere = (isMet: (field: Schema) => boolean) => FIELDS.flatMap(([path, field]) => (isMet(field) ? path : []));

test('each field has a description', () => {
  expect(FIELDS.map(([path]) => path)).toContain('etcdtasks.status.plan.members.data.claim');
  expect(pathsWhere(({ description }) => description === undefined)).toEqual([]);
});

test('no field has a bare pattern, which would be the whole message', () => {
  expect(pathsWhere(({ pattern, items }) => (pattern ?? items?.pattern) !== undefined)).toEqual([]);
});

test('health and times follow the other columns, also with -o wide', () => {
  const { spec } = resourceDefinitions()['etcdbackups.yaml'] as {
    spec: { versions: [{ additionalPrinterColumns: Column[] }] };
  };
  const names = spec.versions[0].additionalPrinterColumns.map(({ name, priority }) =>
    priority === 1 ? `(${name})` : name,
  );
  expect(names.join(' ')).toBe(
    'Ready Reason From To Proven Lag Recovery Observed Age (Since) (Message) Healthy From-Time To-Time',
  );
});
