/** A response before it is sent. */
export interface StorageAnswer {
  status: number;
  headers: Record<string, string>;
  body: Buffer;
}

/** An error of the service: `code` and `message` as in its documentation. */
export class StorageServiceError extends Error {
  override readonly name = 'StorageServiceError';
  readonly status: number;
  readonly code: string;
  /** Further elements of the response, such as `Endpoint`. */
  readonly details: Record<string, string>;

  constructor(status: number, code: string, message: string, details: Record<string, string> = {}) {
    super(message);
    this.status = status;
    this.code = code;
    this.details = details;
  }
}

export function emptyAnswer(status: number, headers: Record<string, string> = {}): StorageAnswer {
  return { status, headers, body: Buffer.alloc(0) };
}

export function xmlAnswer(root: string, elements: string[], headers: Record<string, string> = {}): StorageAnswer {
  const text = `<?xml version="1.0" encoding="UTF-8"?>\n<${root}>\n${elements.join('\n')}\n</${root}>\n`;
  return { status: 200, headers: { 'content-type': 'application/xml', ...headers }, body: Buffer.from(text) };
}

export function element(name: string, text: string | number): string {
  return `<${name}>${escapeXml(String(text))}</${name}>`;
}

/** Returns the texts of all elements with this name, in order. Sufficient for the two kinds of body that clients send. */
export function elementsOf(xml: string, name: string): string[] {
  return [...xml.matchAll(new RegExp(`<${name}>([\\s\\S]*?)</${name}>`, 'g'))].map((match) => match[1] ?? '');
}

export function unescapeXml(text: string): string {
  return text
    .replaceAll('&quot;', '"')
    .replaceAll('&#34;', '"')
    .replaceAll('&apos;', "'")
    .replaceAll('&#39;', "'")
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&amp;', '&');
}

function escapeXml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}
