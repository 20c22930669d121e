import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Writes packages/kubernetes/src/objects/types.json: the fields of all kinds that an API server stores as protobuf, from the published
 * Go modules k8s.io/api and k8s.io/apimachinery (Apache-2.0). `generated.proto` contains numbers and types; the tags of the Go structs show
 * which fields JSON omits. Field numbers never change, so the newest release reads older objects as well. The kinds and fields that a
 * release has removed are kept from the existing table, because older backups contain them.
 *
 * go mod download -json k8s.io/api@v0.38.0 k8s.io/apimachinery@v0.38.0    (prints both folders, `Dir`)
 * node tools/build/kubernetes-types.ts <folder of api> <folder of apimachinery>
 */
const TARGET = join(import.meta.dirname, '../../packages/kubernetes/src/objects/types.json');

/** Groups whose objects an API server returns but never stores. */
const NEVER_STORED = /^(admission|apidiscovery|authentication|authorization|imagepolicy)\.|^meta\.|^testapigroup\./;
const SCALARS: Record<string, string> = { string: 's', int32: 'i', int64: 'i', bool: 'b', bytes: 'B' };

interface ProtoField {
  number: number;
  name: string;
  type: string;
  shape: '' | '*' | '%';
}

interface Table {
  /** The release of k8s.io/api, which bin/outdated compares with the newest. */
  version: string;
  /** apiVersion -> package: the message of an object is `<package>.<kind>`. */
  groups: Record<string, string>;
  /** apiVersion -> kinds that are stored. */
  kinds: Record<string, string>;
  /**
   * The fields of each message, by message name. A field is written as its number, its shape (`*` list, `%` map), its flags, its JSON name
   * and its type. The flags are `^` (inline), `?` (omitted from JSON when zero) and `!` (null in JSON when empty).
   */
  messages: Record<string, string>;
}

interface GoPackage {
  /** `k8s.io.api.apps.v1`. */
  name: string;
  messages: Map<string, ProtoField[]>;
  /** For each struct: field number to the field's JSON tag and whether it is a pointer. */
  tags: Map<string, Map<number, { json: string; pointer: boolean }>>;
  /** The apiVersion, if the package registers any kinds. */
  apiVersion: string | undefined;
  kinds: string[];
}

function readPackage(folder: string): GoPackage {
  const proto = readFileSync(join(folder, 'generated.proto'), 'utf8');
  const go = readdirSync(folder)
    .filter((name) => name.endsWith('.go') && !/_test\.go$|generated|zz_/.test(name))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('\n');
  const group = /const GroupName = "([^"]*)"/.exec(go)?.[1];
  const version = /GroupVersion\{Group: GroupName, Version: "([^"]+)"\}/.exec(go)?.[1];
  return {
    name: /^package (.+);$/m.exec(proto)![1]!,
    messages: readMessages(proto),
    tags: readTags(go),
    apiVersion:
      group === undefined || version === undefined ? undefined : group === '' ? version : `${group}/${version}`,
    kinds: [...go.matchAll(/^\t\t&(\w+)\{\},$/gm)].map(([, kind]) => kind!),
  };
}

function readMessages(proto: string): Map<string, ProtoField[]> {
  const messages = new Map<string, ProtoField[]>();
  for (const [, message, body] of proto.matchAll(/^message (\w+) \{\n([\s\S]*?)^\}/gm)) {
    const fields = [...body!.matchAll(/^ {2}(optional|repeated|map<string, ([\w.]+)>) ?([\w.]+)? (\w+) = (\d+);$/gm)];
    messages.set(
      message!,
      fields.map(([, label, mapped, type, name, number]) => ({
        number: Number(number),
        name: name!,
        type: mapped ?? type!,
        shape: mapped !== undefined ? '%' : label === 'repeated' ? '*' : '',
      })),
    );
  }
  return messages;
}

function readTags(go: string): GoPackage['tags'] {
  const structs = new Map<string, Map<number, { json: string; pointer: boolean }>>();
  for (const [, struct, body] of go.matchAll(/^type (\w+) struct \{\n([\s\S]*?)^\}/gm)) {
    const tags = new Map<number, { json: string; pointer: boolean }>();
    for (const [, type, json, number] of body!.matchAll(
      /^\t([^\n`/]*)`json:"([^"]*)"[^`]* protobuf:"\w+,(\d+),[^`]*`/gm,
    )) {
      tags.set(Number(number), { json: json!, pointer: type!.includes('*') });
    }
    structs.set(struct!, tags);
  }
  return structs;
}

/** Shortens a type name: `k8s.io.api.core.v1.Pod` becomes `core.v1.Pod`, or `.Pod` if the type is in the package `own`. */
function shorten(type: string, own: string): string {
  const full = type.startsWith('.') ? type.slice(1) : `${own}.${type}`;
  if (full.slice(0, full.lastIndexOf('.')) === own) return full.slice(own.length);
  return shortName(full);
}

function shortName(full: string): string {
  return full.replace(/^k8s\.io\.(api|apimachinery\.pkg\.(apis|api|util)|apimachinery\.pkg)\./, '');
}

function describeField(field: ProtoField, own: GoPackage, message: string): string {
  const tag = own.tags.get(message)?.get(field.number);
  const [jsonName = '', ...options] = tag?.json.split(',') ?? [field.name];
  const isInline = tag !== undefined && jsonName === '';
  const scalar = SCALARS[field.type];
  const isPlainScalar = tag?.pointer === false && scalar !== undefined && field.shape === '';
  const omitsZero = (options.includes('omitempty') && isPlainScalar) || options.includes('omitzero');
  const hasEntries = field.shape !== '' && tag !== undefined;
  const isNeverOmitted = hasEntries && !options.includes('omitempty') && !omitsZero;
  const flags = field.shape + (isInline ? '^' : '') + (omitsZero ? '?' : '') + (isNeverOmitted ? '!' : '');
  return `${field.number}${flags}${isInline ? field.name : jsonName}:${scalar ?? shorten(field.type, own.name)}`;
}

function foldersWithMessages(root: string): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('generated.proto'))
    .map((path) => join(root, path, '..'))
    .toSorted();
}

const wordsOf = (text = ''): string[] => text.split(' ').filter((word) => word !== '');

/** Joins the fields of a message in two releases. If both have a field number, the newer description is used. */
function withRemovedFields(fields: readonly string[], older: readonly string[]): string[] {
  const numbers = new Set(fields.map((field) => Number.parseInt(field, 10)));
  return [...fields, ...older.filter((field) => !numbers.has(Number.parseInt(field, 10)))];
}

function makeTable(roots: readonly string[], older: Table): Table {
  const version = /@v(\d+\.\d+\.\d+)\/?$/.exec(roots[0]!)?.[1];
  if (version === undefined) throw new Error(`${roots[0]} is not the folder of a release, such as api@v0.38.0`);
  const packages = roots.flatMap(foldersWithMessages).map(readPackage);
  const described = new Map(
    packages.flatMap((own) =>
      [...own.messages].map(([message, fields]) => [
        shortName(`${own.name}.${message}`),
        fields.map((field) => describeField(field, own, message)),
      ]),
    ),
  );
  const [groups, kindsOf] = [{ ...older.groups }, { ...older.kinds }];
  for (const { name, apiVersion, kinds } of packages) {
    const short = shortName(name);
    if (apiVersion === undefined || NEVER_STORED.test(short)) continue;
    groups[apiVersion] = short;
    const stored = kinds.filter((kind) => described.get(`${short}.${kind}`)?.includes('1metadata:meta.v1.ObjectMeta'));
    kindsOf[apiVersion] = [...new Set([...stored, ...wordsOf(kindsOf[apiVersion])])].toSorted().join(' ');
  }
  const wanted = Object.entries(kindsOf).flatMap(([apiVersion, kinds]) =>
    wordsOf(kinds).map((kind) => `${groups[apiVersion]}.${kind}`),
  );
  const messages: Record<string, string> = {};
  while (wanted.length > 0) {
    const name = wanted.pop()!;
    if (messages[name] !== undefined) continue;
    if (!described.has(name) && older.messages[name] === undefined) throw new Error(`no message ${name}`);
    const fields = withRemovedFields(described.get(name) ?? [], wordsOf(older.messages[name]));
    messages[name] = fields.join(' ');
    const types = fields.map((field) => field.slice(field.indexOf(':') + 1)).filter((type) => type.includes('.'));
    wanted.push(...types.map((type) => (type.startsWith('.') ? name.slice(0, name.lastIndexOf('.')) + type : type)));
  }
  const sorted = <Value>(record: Record<string, Value>): Record<string, Value> =>
    Object.fromEntries(Object.entries(record).toSorted(([left], [right]) => (left < right ? -1 : 1)));
  return { version, groups: sorted(groups), kinds: sorted(kindsOf), messages: sorted(messages) };
}

if (import.meta.main) {
  const roots = process.argv.slice(2);
  if (roots.length !== 2) throw new Error('usage: kubernetes-types.ts <folder of api> <folder of apimachinery>');
  const table = makeTable(roots, JSON.parse(readFileSync(TARGET, 'utf8')) as Table);
  writeFileSync(TARGET, `${JSON.stringify(table, undefined, 2)}\n`);
  console.log(`${Object.keys(table.messages).length} messages`);
}
