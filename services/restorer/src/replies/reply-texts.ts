import { withCommandPrefix } from '@etcd-ops/texts';
import { isFields, type Fields } from './loose-fields.ts';

/** The fields of replies that are sentences. Others may hold times for programs, or data of users. */
export const SENTENCES = ['message', 'remedy', 'advice', 'note', 'warnings', 'missing', 'earlier', 'lines'];
/** The fields whose sentences may advise a command. */
const WITH_COMMANDS = [...SENTENCES, 'hint', 'notes', 'startNotes', 'staleWatches'];
/** The fields that lead to those above. */
const PARTS = new Set(
  'error correction failure failures waitingFor summary moment list report undo verdict problems clusters'.split(' '),
);

/** Rewrites the texts of a reply that are in fields with these names. */
export function rewriteFields(reply: Fields, names: readonly string[], rewrite: (text: string) => string): Fields {
  const visit = (name: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((one) => visit(name, one));
    if (typeof value === 'string' && names.includes(name)) return rewrite(value);
    return PARTS.has(name) && isFields(value) ? rewriteFields(value, names, rewrite) : value;
  };
  return Object.fromEntries(Object.entries(reply).map(([name, value]) => [name, visit(name, value)]));
}

/** Gives the commands in a reply the prefix of the deployment. */
export function withPrefixedCommands(reply: Fields): Fields {
  return withPaste(rewriteFields(reply, WITH_COMMANDS, (text) => withCommandPrefix(text)));
}

/** Scripts run `command` and `follow` with a prefix of their own, so these stay as they are. The field `paste` before them has ours. */
function withPaste(part: Fields): Fields {
  const fields = Object.entries(part).flatMap(([name, value]): [string, unknown][] => {
    if (PARTS.has(name) && isFields(value)) return [[name, withPaste(value)]];
    const isCommand = typeof value === 'string' && (name === 'command' || name === 'follow');
    const paste = isCommand ? withCommandPrefix(value) : value;
    return Object.entries({ ...(paste !== value && { paste }), [name]: value });
  });
  return Object.fromEntries(fields);
}
