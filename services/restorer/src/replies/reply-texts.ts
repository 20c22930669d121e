import type { TaskSummary } from '@etcd-ops/bus';
import { commandPrefix, withCommandPrefix } from '@etcd-ops/texts';
import { isFields, type Fields } from './loose-fields.ts';

type RestoreField = keyof TaskSummary<'restore'>;

/** The reply fields that contain text for people. Other fields may contain machine-readable times or user data, and are never rewritten. */
export const SENTENCES = [
  ...(['warnings', 'missing'] satisfies RestoreField[]),
  'message',
  'remedy',
  'advice',
  'note',
  'earlier',
  'lines',
];
/** The reply fields whose text may suggest a command. */
const FIELDS_WITH_COMMANDS = [...SENTENCES, 'hint', ...(['notes', 'startNotes'] satisfies RestoreField[])];
/** The reply fields that hold nested objects, which may themselves contain text for people. */
const NESTED_FIELDS = new Set(
  'error correction choices failure failures waitingFor summary moment list report undo verdict problems clusters'.split(
    ' ',
  ),
);

/** Applies `rewrite` to the texts in the reply fields that `names` lists. */
export function rewriteFields(reply: Fields, names: readonly string[], rewrite: (text: string) => string): Fields {
  const visit = (name: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((one) => visit(name, one));
    if (typeof value === 'string' && names.includes(name)) return rewrite(value);
    return NESTED_FIELDS.has(name) && isFields(value) ? rewriteFields(value, names, rewrite) : value;
  };
  return Object.fromEntries(Object.entries(reply).map(([name, value]) => [name, visit(name, value)]));
}

/** Adds the deployment's command prefix to the commands in a reply. */
export function withPrefixedCommands(reply: Fields): Fields {
  return withPaste(rewriteFields(reply, FIELDS_WITH_COMMANDS, (text) => withCommandPrefix(text, commandPrefix())));
}

/**
 * Adds the field `paste`, which is the suggested command with the deployment's command prefix, such as `docker compose exec ...`. The
 * fields `command` and `follow` stay unchanged, because scripts add their own prefix to them.
 */
function withPaste(part: Fields): Fields {
  const fields = Object.entries(part).flatMap(([name, value]): [string, unknown][] => {
    if (NESTED_FIELDS.has(name) && isFields(value)) return [[name, withPaste(value)]];
    if (name === 'choices' && Array.isArray(value)) return [[name, value.map(withPaste)]];
    const isCommand = typeof value === 'string' && (name === 'command' || name === 'follow');
    const paste = isCommand ? withCommandPrefix(value, commandPrefix()) : value;
    // `paste` goes directly before its command, and only if a prefix was added.
    return Object.entries({ ...(paste !== value && { paste }), [name]: value });
  });
  return Object.fromEntries(fields);
}
