import { tryParseJson } from '@etcd-ops/core';
import { apiSubject } from '../names.ts';

/**
 * Returns the command that sends a request. An apostrophe would end the shell's quotes, and `nats` reads `{{` as a template of Go
 * (`nats req --help`), so both are written as escapes of JSON.
 */
export function requestCommand(endpoint: string, request: object, flags: readonly string[] = []): string {
  const body = JSON.stringify(request)
    .replaceAll("'", String.raw`\u0027`)
    .replaceAll(/(?<=\{)\{/g, String.raw`\u007b`);
  return ['nats req', ...flags, apiSubject(endpoint), `'${body}'`].join(' ');
}

/**
 * Parses the body of a request, or returns undefined if it is no JSON. A command that was copied from a reply on the screen still has the
 * backslashes of that reply's JSON, so it is read with them, too.
 */
export function parseRequestText(text: string): unknown {
  if (text === '') return {};
  return tryParseJson(text.startsWith(String.raw`{\"`) ? String(tryParseJson(`"${text}"`)) : text);
}

/** The header of a request whose sender words the answer itself. It spares the service the verdict, the correction and the zones. */
export const PLAIN_HEADER = 'Etcd-Ops-Plain';
