import { countValues, EtcdOpsError, tryParseJson } from '@etcd-ops/core';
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

/** The largest valid requests list 1,000 keys. */
const VALUES_MAX = 20_000;

/**
 * Refuses a request before its validation, which needs some hundred bytes for each wrong value. A megabyte can hold half a million values.
 * @throws EtcdOpsError USAGE
 */
export function requireFewValues(body: unknown): void {
  if (countValues(body) <= VALUES_MAX) return;
  throw new EtcdOpsError('USAGE', {
    message: { en: `The request has more than ${VALUES_MAX} values`, zh: `请求包含超过 ${VALUES_MAX} 个值` },
    remedy: { en: 'Select the keys by a prefix, or send several requests.', zh: '请用前缀选择 key，或分多次请求。' },
  });
}

/**
 * A request header that a client sets if it formats the reply itself. The service then omits the additions for human readers, which are the
 * overall verdict, the suggested correction and the time zone conversion.
 */
export const PLAIN_HEADER = 'Etcd-Ops-Plain';
