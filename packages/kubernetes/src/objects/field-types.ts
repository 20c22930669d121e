import table from './types.json' with { type: 'json' };

/** A field of a Kubernetes protobuf message. tools/build/kubernetes-types.ts generates the table of all messages. */
export interface FieldType {
  number: number;
  jsonName: string;
  /** `s` for a string, `i` for an integer, `b` for a bool, `B` for bytes, or the name of a message such as `core.v1.PodSpec`. */
  type: string;
  shape: 'one' | 'list' | 'map';
  /** True if the field's own fields are inlined into the parent in JSON. */
  isInline: boolean;
  /** True if the zero value is omitted in JSON. */
  omitsZero: boolean;
}

export interface MessageType {
  fields: ReadonlyMap<number, FieldType>;
  /** The highest field number of this message in any Kubernetes release that the table covers. A higher one is from a newer release. */
  lastNumber: number;
  /** JSON names of the lists and maps that are null in JSON when they have no entries. */
  neverOmitted: readonly string[];
}

const GROUPS: Readonly<Record<string, string>> = table.groups;
const MESSAGES = new Map(Object.entries(table.messages));
/**
 * For each message whose highest-numbered field was removed from Kubernetes, this table has the number of that field. Without the table,
 * the removed field would look like a new, unknown field. Older API servers wrote these fields in every object, even when the fields were
 * empty. For example, each NetworkPolicy stored by 1.24 to 1.27 has an empty `status`. Source: generated.proto of k8s.io/api, all releases
 * from 1.9 on.
 */
const REMOVED_LAST: Readonly<Record<string, number>> = {
  'core.v1.EphemeralVolumeSource': 2,
  'core.v1.EventSeries': 3,
  'events.v1beta1.EventSeries': 3,
  'extensions.v1beta1.NetworkPolicy': 3,
  'networking.v1.NetworkPolicy': 3,
};
const parsedMessages = new Map<string, MessageType>();
/**
 * A field in the generated table: `<number><flags><JSON name>:<type>`. The flags are `*` list, `%` map, `^` inline, `?` zero value omitted,
 * and `!` null when empty. A type that begins with a dot is in the same package as its message. An example is `2*!containers:.Container`.
 */
const FIELD = /^(\d+)([*%]?)(\^?)(\??)(!?)(.+):([\w.]+)$/;
const SHAPES = { '': 'one', '*': 'list', '%': 'map' } as const;

/** Returns the name of the protobuf message for a Kubernetes kind, or undefined if this version of etcd-ops does not know the kind. */
export function messageOfKind(apiVersion: string, kind: string): string | undefined {
  const group = Object.hasOwn(GROUPS, apiVersion) ? GROUPS[apiVersion] : undefined;
  const name = `${group}.${kind}`;
  return MESSAGES.has(name) ? name : undefined;
}

export function messageType(name: string): MessageType {
  let message = parsedMessages.get(name);
  if (message === undefined) {
    const text = MESSAGES.get(name);
    if (text === undefined) throw new Error(`no message type ${name}`);
    const fields = text === '' ? [] : text.split(' ').map((field) => parseField(field, name));
    const neverOmitted = fields.filter((field) => field.isNullWhenEmpty).map(({ jsonName }) => jsonName);
    const lastNumber = Math.max(REMOVED_LAST[name] ?? 0, ...fields.map(({ number }) => number));
    message = { fields: new Map(fields.map((field) => [field.number, field])), lastNumber, neverOmitted };
    parsedMessages.set(name, message);
  }
  return message;
}

function parseField(text: string, message: string): FieldType & { isNullWhenEmpty: boolean } {
  const [, number, shape, inline, omitsZeroFlag, nullWhenEmpty, jsonName, type] = FIELD.exec(text)!;
  const packageName = message.slice(0, message.lastIndexOf('.'));
  return {
    number: Number(number),
    jsonName: jsonName!,
    type: type!.startsWith('.') ? packageName + type : type!,
    shape: SHAPES[shape as keyof typeof SHAPES],
    isInline: inline !== '',
    omitsZero: omitsZeroFlag !== '',
    isNullWhenEmpty: nullWhenEmpty !== '',
  };
}
