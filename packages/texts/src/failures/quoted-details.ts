import type { LocalizedText } from '../language.ts';
import { quotedSystemErrorText } from '../system-errors.ts';

/** Splits a message into quoted names, errors of etcd, HTTP statuses and single words. */
const WORDS = /"[^"]+"|etcdserver: [^;()]+|\bHTTP \d{3}\b|[^\s,;()'"`]+/g;
/** The words that read the same in every language. */
const DETAIL_PATTERNS = [
  /^(?:"|etcdserver: |HTTP )/,
  // A path, an object key or a URL.
  /^\/.|\w\/.*[^A-Za-z]|[\d.:_-].*\/|[a-z]\/[a-z]/,
  // An address with a port, an IP address or a domain name.
  /^(?!\d{4}-\d\d-\d\d|\d\d:)\S+:\d+$|^[\w-]+(?:\.[\w-]+){2,}$/,
  // An error code, such as AccessDenied or CERT_HAS_EXPIRED.
  /^(?:[A-Z][a-z]+){2,}$|^[A-Z]+(?:_[A-Z]+)+$/,
];

/**
 * Appends to a translated text the paths, addresses and error codes that only the English message has. Many errors exist only in English,
 * and the sentence for their code would not say which file or server is meant.
 */
export function withDetailsOf(english: string, translated: string): string {
  const words = (english.match(WORDS) ?? []).map((word) => word.trimEnd().replace(/[.:]$/, ''));
  const details = words.filter((word) => !translated.includes(word) && DETAIL_PATTERNS.some((one) => one.test(word)));
  const system = quotedSystemErrorText(words.filter((word) => !translated.includes(word)).join(' '));
  const all = [...new Set(details), ...(system === undefined ? [] : [system.zh])];
  return all.length === 0 ? translated : `${translated}${translated.includes('：') ? '，' : '：'}${all.join('，')}`;
}

/** Appends a reason to a Chinese text. If the reason has no translation, only its details are appended. */
export function withReasonZh(text: string, reason: LocalizedText | undefined): string {
  if (reason === undefined) return text;
  return reason.zh === reason.en ? withDetailsOf(reason.en, text) : `${text}（${reason.zh}）`;
}
