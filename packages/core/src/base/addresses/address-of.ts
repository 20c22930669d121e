import { withoutIpv4Brackets } from './ipv4-brackets.ts';

/** Normalises an endpoint, so that two spellings of one address compare equal. */
export function addressOf(endpoint: string): string {
  // For example, `HTTPS://localhost:2379/` becomes `127.0.0.1:2379`.
  return withoutIpv4Brackets(endpoint)
    .toLowerCase()
    .replace(/^https?:\/\//, '')
    .replace(/^localhost(?=:|$)/, '127.0.0.1')
    .replace(/(?<!\/)\/+$/, '');
}
