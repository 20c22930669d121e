import { clusterSpecFields } from '@etcd-ops/bus';
import { type Command, flagsOf, type NamedFlag, settingsByName } from '@etcd-ops/cli';
import { fleetFileSchema } from '@etcd-ops/daemon';
import { z } from 'zod';

type Schema = Record<string, unknown>;

/** The draft that the YAML language server of most editors supports best. */
const DRAFT = 'http://json-schema.org/draft-07/schema#';
/** The schema of a boolean setting. YAML 1.2 parses these words as strings, but etcd-ops accepts them as booleans. */
const SWITCH = {
  anyOf: [{ type: 'boolean' }, { type: 'string', pattern: '^([Yy]es|[Nn]o|[Oo]n|[Oo]ff|[Tt]rue|[Ff]alse)$' }],
};
/** A number as text, perhaps with a unit: `10s`, `10MB`. The program checks the unit. */
const NUMBER_WITH_UNIT = { type: 'string', pattern: '^[0-9]' };

/** Returns the JSON schemas that editors use to complete and validate configuration files, by file name. */
export function settingsSchemas(commands: readonly Command[]): Record<string, Schema> {
  return { 'config.schema.json': configSchema(commands), 'clusters.schema.json': clustersSchema() };
}

function configSchema(commands: readonly Command[]): Schema {
  const settings = Map.groupBy(commands.flatMap(settingsOf), ([name]) => name);
  const properties = Object.fromEntries(
    [...settings].map(([name, uses]) => [name, settingSchema(uses.map(([, named]) => named))]),
  );
  const sections = commands.map((command): [string, Schema] => {
    const names = settingsOf(command).map(([name]) => name);
    const section = {
      description: `Settings that apply only to etcd-ops ${command.name}`,
      allOf: [{ $ref: '#/definitions/settings' }],
      propertyNames: { pattern: `^(${[...names, ...claimedNames(command)].join('|')})$` },
    };
    // Some commands share their name with a flag, such as `verify`.
    return [command.name, settings.has(command.name) ? { anyOf: [section, reference(command.name)] } : section];
  });
  return {
    $schema: DRAFT,
    title: 'Settings of etcd-ops (--config)',
    type: ['object', 'null'],
    additionalProperties: false,
    properties: Object.fromEntries([...[...settings.keys()].map((name) => [name, reference(name)]), ...sections]),
    definitions: { settings: { type: 'object', properties }, switch: SWITCH },
  };
}

function reference(name: string): Schema {
  return { $ref: `#/definitions/settings/properties/${name}` };
}

function settingsOf(command: Command): [string, NamedFlag][] {
  return [...settingsByName(flagsOf(command))].filter(([, { flag }]) => flag.notInFile !== true);
}

function claimedNames(command: Command): string[] {
  return flagsOf(command).flatMap(({ name, flag }) => (flag.claims === undefined ? [] : [name]));
}

/**
 * Returns the schema of one setting. A flag name can have different meanings in different commands, so a value is valid if any command
 * accepts it.
 */
function settingSchema(uses: readonly NamedFlag[]): Schema {
  const { flag } = uses.find((named) => named.flag.kind !== 'unneeded') ?? uses[0]!;
  const forms = [...new Map(uses.map(valueSchema).map((form) => [JSON.stringify(form), form])).values()];
  return { description: flag.en, ...(forms.length === 1 ? forms[0] : { anyOf: forms }) };
}

function valueSchema({ flag }: NamedFlag): Schema {
  if (flag.choices !== undefined) return { enum: flag.choices };
  if (flag.kind === 'boolean') return { $ref: '#/definitions/switch' };
  if (flag.kind === 'list') return { type: ['array', 'string', 'number'] };
  if (flag.kind === 'unneeded') return { type: ['string', 'number', 'boolean'] };
  return { type: ['string', 'number'] };
}

function clustersSchema(): Schema {
  const [file, cluster] = [fleetFileSchema, clusterSpecFields.omit({ managedBy: true })].map(
    (schema) => z.toJSONSchema(schema, { io: 'input', target: 'draft-7', unrepresentable: 'any' }) as Schema,
  ) as [Schema, Schema];
  const { $schema: _, ...settings } = asWritten(cluster, '', true) as Schema;
  const fields = settings['properties'] as Schema;
  const { properties, ...top } = asWritten(file, '', false) as Schema;
  return {
    ...top,
    $schema: DRAFT,
    title: 'Clusters of etcd-ops (up, apply)',
    patternProperties: { '^x-': { description: 'Ignored by etcd-ops, so you can use it for YAML anchors' } },
    properties: {
      ...(properties as Schema),
      defaults: { $ref: '#/definitions/cluster' },
      clusters: { type: 'array', items: { allOf: [{ $ref: '#/definitions/cluster' }], required: ['name'] } },
    },
    definitions: {
      cluster: {
        ...settings,
        properties: { ...fields, endpoints: { type: ['array', 'string'], items: { type: 'string' } } },
      },
      switch: SWITCH,
    },
  };
}

/**
 * Widens a schema of parsed values so that it describes a configuration file, where values may be written as they are in flags. `isPartial`
 * makes every field optional, because a cluster can inherit any field from `defaults`.
 */
function asWritten(node: unknown, key: string, isPartial: boolean): unknown {
  if (Array.isArray(node)) return node.map((item) => asWritten(item, key, isPartial));
  if (typeof node !== 'object' || node === null) return node;
  const { default: _, ...schema } = node as Schema;
  if (schema['type'] === 'boolean') return { $ref: '#/definitions/switch' };
  if (schema['type'] === 'integer' || schema['type'] === 'number') return { anyOf: [schema, NUMBER_WITH_UNIT] };
  // A location may also name the provider and a folder: s3://bucket/folder.
  if (key === 'bucket') {
    return { type: 'string', description: 'A local directory, a bucket name, or a URL such as s3://bucket/folder' };
  }
  const entries = Object.entries(schema).flatMap(([keyword, value]): [string, unknown][] => {
    if (keyword === 'required' && isPartial) return [];
    if (keyword !== 'properties') return [[keyword === 'oneOf' ? 'anyOf' : keyword, asWritten(value, key, isPartial)]];
    const fields = Object.entries(value as Schema).map(([name, field]) => [name, asWritten(field, name, isPartial)]);
    return [[keyword, Object.fromEntries(fields)]];
  });
  return Object.fromEntries(entries);
}
