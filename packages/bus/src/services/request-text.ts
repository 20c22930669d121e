import { tryParseJson } from '@etcd-ops/core';
import { apiSubject } from '../names.ts';

/**
 * Returns the `nats req` command that sends a request. Apostrophes and `{{` in the request are written as JSON escapes. Otherwise an
 * apostrophe would end the shell's quoting, and `nats` would read `{{` as the start of a Go template (see `nats req --help`).
 */
export function requestCommand(endpoint: string, request: object, flags: readonly string[] = []): string {
  const body = JSON.stringify(request)
    .replaceAll("'", String.raw`\u0027`)
    .replaceAll(/(?<=\{)\{/g, String.raw`\u007b`);
  return ['nats req', ...flags, apiSubject(endpoint), `'${body}'`].join(' ');
}

/**
 * Parses the body of a request, or returns undefined if it is not JSON. Backslash-escaped JSON is accepted too, because a command that a
 * user copies from a JSON reply still has those backslashes.
 */
export function parseRequestText(text: string): unknown {
  if (text === '') return {};
  return tryParseJson(text.startsWith(String.raw`{\"`) ? String(tryParseJson(`"${text}"`)) : text);
}

/**
 * A request header that a client sets if it formats the reply itself. The service then omits the additions for human readers, which are the
 * overall verdict, the suggested correction and the time zone conversion.
 */
export const PLAIN_HEADER = 'Etcd-Ops-Plain';
