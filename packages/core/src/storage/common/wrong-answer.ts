/** Maximum number of bytes searched for the root element of a document. */
const HEAD_BYTES_MAX = 2048;
const TAIL_BYTES_MAX = 256;
/** The maximum length of an XML element name to quote in a message. All element names of S3 and OSS are shorter. */
const NAME_CHARACTERS_MAX = 64;

/**
 * Thrown for an HTTP response that the store's API does not define for the request, such as a proxy's sign-in page with status 200. Such a
 * response must not be mistaken for an empty listing or a successful write. `message` describes what arrived.
 */
export class WrongAnswer extends Error {
  override readonly name = 'WrongAnswer';
}

export interface WireAnswer {
  status: number;
  headers: Readonly<Record<string, string | string[] | undefined>>;
  body: Uint8Array;
}

/**
 * The successful response that a service's API reference defines for an operation. `body` is the name of an XML root element, `none` for no
 * body, or `object` for an object's content. A HEAD request also uses `object`, although its response has no body.
 */
export interface DefinedAnswer {
  status: readonly number[];
  headers?: readonly string[];
  body: 'none' | 'object' | { element: string; alias?: string };
}

/**
 * Checks a successful response against what the store's API defines for the request. For a download, the caller need not pass the body.
 * @throws WrongAnswer if the response does not match.
 */
export function assertDefined(answer: WireAnswer, defined: DefinedAnswer): void {
  const { status, headers, body } = answer;
  if (!defined.status.includes(status)) throw new WrongAnswer(`${describeAnswer(answer)} with the status ${status}`);
  if (defined.body === 'object') {
    // A web page is never a backup object, even if it has an ETag.
    if (isWebPage(answer)) throw new WrongAnswer(describeAnswer(answer));
  } else if (defined.body === 'none') {
    if (body.length > 0) throw new WrongAnswer(`${describeAnswer(answer)} instead of an empty response`);
  } else if (![defined.body.element, defined.body.alias].includes(rootElement(body) ?? '')) {
    throw new WrongAnswer(`${describeAnswer(answer)} instead of ${defined.body.element}`);
  }
  const missing = defined.headers?.find((name) => (headers[name] ?? '') === '');
  if (missing !== undefined) throw new WrongAnswer(`a response without the header ${missing}`);
}

/** Statuses that a gateway or proxy may send itself, so the body of such a response need not be in the store's format. */
const GATEWAY_STATUSES = [401, 403, 407, 408, 429];

/**
 * Returns whether the status alone identifies an error response (a refusal), so that its body need not be read.
 * @throws WrongAnswer for a redirection to a web page.
 */
export function isRefusalByStatus({ status, headers }: Omit<WireAnswer, 'body'>): boolean {
  // S3 and OSS redirect only with 301 and 307.
  if (status === 302 || status === 303) {
    throw new WrongAnswer(`a redirect to ${redirectOrigin(headers['location'])}`);
  }
  return status >= 500 || GATEWAY_STATUSES.includes(status);
}

/**
 * Checks that an error response came from the store. The error responses of S3 and OSS are either empty, or XML documents with the root
 * element `Error`. A 404 page from another server must not be mistaken for a missing object. For example, if the record that pins a backup
 * seemed to be missing, that backup could be deleted.
 */
export function assertRefusal(answer: WireAnswer): void {
  if (answer.body.length === 0 || rootElement(answer.body) === 'Error') return;
  throw new WrongAnswer(`${describeAnswer(answer)} with the status ${answer.status}`);
}

/** Returns only the host part of a redirect's address, because the rest may contain a token. */
function redirectOrigin(location: string | string[] | undefined): string {
  return typeof location === 'string' && URL.canParse(location) ? new URL(location).origin : 'another page';
}

/** Describes a response in a few words, for messages: `a web page`, `ListAllMyBucketsResult`. */
export function describeAnswer(answer: WireAnswer): string {
  if (isWebPage(answer)) return 'a web page';
  if (answer.body.length === 0) return 'an empty response';
  return rootElement(answer.body)?.slice(0, NAME_CHARACTERS_MAX) ?? 'a response that is not XML';
}

function isWebPage({ headers, body }: WireAnswer): boolean {
  const type = String(headers['content-type'] ?? '');
  return /^\s*text\/html\b/i.test(type) || /^\s*<(?:!doctype html|html)\b/i.test(textOf(body, 0, HEAD_BYTES_MAX));
}

/** Returns the name of an XML document's root element without its namespace, or undefined if the body is truncated or is not XML. */
export function rootElement(body: Uint8Array): string | undefined {
  const head = textOf(body, 0, HEAD_BYTES_MAX);
  // Skip a byte order mark, the XML declaration and comments. Then match the first tag: `<namespace:name attributes>`.
  const match = /^(?:\xEF\xBB\xBF)?\s*(?:<\?xml[^>]*>\s*)?(?:<!--[^>]*-->\s*)*<([\w.-]+:)?([\w.-]+)([^>]*)>/.exec(head);
  if (match === null) return undefined;
  const [, namespace = '', name = '', attributes = ''] = match;
  // An empty element closes itself. Any other must be closed at the end of the body.
  if (attributes.endsWith('/')) return name;
  const tail = textOf(body, Math.max(0, body.length - TAIL_BYTES_MAX), body.length);
  return tail.trimEnd().endsWith(`</${namespace}${name}>`) ? name : undefined;
}

function textOf(body: Uint8Array, from: number, to: number): string {
  return Buffer.from(body.buffer, body.byteOffset, body.length).toString('latin1', from, to);
}
