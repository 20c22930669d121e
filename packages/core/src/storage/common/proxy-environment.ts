import { channel } from 'node:diagnostics_channel';
import { BlockList, isIP } from 'node:net';
import type { LocalizedText } from '../../base/localized-text.ts';

/** Environment variables by name. */
export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the `proxyEnv` option of Node's HTTP agents for an endpoint and its subdomains. It is empty for a direct connection.
 *
 * This function applies the proxy rules itself, because Node's rules differ from those of curl, Go and Amazon's SDKs. In those tools, a
 * NO_PROXY name also matches its subdomains, NO_PROXY may contain ranges such as 10.0.0.0/8, and a proxy without a scheme uses HTTP. Node's
 * agents support none of this. Lower-case environment variables take precedence, as in curl.
 */
export function proxyEnvironment(endpoint: string, env: Environment): Record<string, string> {
  const named = namedProxy(endpoint, env);
  // `named` has at most one entry. `address` is empty if no proxy applies.
  const [[name, address] = ['', '']] = Object.entries(named);
  if (/^https?:/i.test(address)) return named;
  const url = new URL(endpoint);
  const scheme = address.split(':', 1)[0];
  if (address !== '') {
    warnOfDirectConnection(url, {
      en: `${name.toUpperCase()} specifies a ${scheme} proxy, which is not supported`,
      zh: `${name.toUpperCase()} 指定的是 ${scheme} 代理，不受支持`,
    });
  } else if ((env['all_proxy'] || env['ALL_PROXY']) && !isDirect(url, env)) {
    warnOfDirectConnection(url, { en: 'ALL_PROXY is not supported', zh: 'ALL_PROXY 不受支持' });
  }
  return {};
}

/** Warns that the configured proxy is not used. An error would stop the backups of hosts that have always connected directly. */
function warnOfDirectConnection({ host, protocol }: URL, why: LocalizedText): void {
  const variable = protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  channel('etcd-ops:notice').publish({
    en: `${why.en}. Therefore ${host} is reached WITHOUT a proxy. Set an HTTP proxy in ${variable}, or add the host to NO_PROXY.`,
    zh: `${why.zh}，因此将不经代理直接连接 ${host}。请在 ${variable} 中指定 HTTP 代理，或把该主机加入 NO_PROXY。`,
  });
}

/**
 * Returns the proxy variable that applies to an endpoint, such as `{ https_proxy: 'socks5://host' }`. The proxy's scheme is not checked.
 */
export function namedProxy(endpoint: string, env: Environment): Record<string, string> {
  const url = new URL(endpoint);
  const name = url.protocol === 'https:' ? 'https_proxy' : 'http_proxy';
  const proxy = (env[name] || env[name.toUpperCase()] || '').trim();
  if (proxy === '' || isDirect(url, env)) return {};
  const address = /^[a-z][a-z0-9+.-]*:\/\//i.test(proxy) ? proxy : `http://${proxy}`;
  // Remove the credentials from an invalid address, because Node's error message would quote the address with its password.
  return { [name]: URL.canParse(address) ? address : address.replace(/\/\/.*@/s, '//') };
}

/**
 * Returns whether a URL bypasses the proxy. Loopback and link-local addresses, such as a cloud's metadata service, always bypass it. Sent
 * through a proxy, they would refer to the proxy's own host.
 */
function isDirect({ hostname, port, protocol }: URL, env: Environment): boolean {
  // Remove the brackets of an IPv6 address.
  const host = hostname.replaceAll(/[[\]]/g, '').toLowerCase();
  if (
    host === 'localhost' ||
    host.endsWith('.localhost') ||
    matchesAddress(host, ['127.0.0.0/8', '::1', '169.254.0.0/16'])
  ) {
    return true;
  }
  const hostPort = port === '' ? (protocol === 'https:' ? '443' : '80') : port;
  const entries = (env['no_proxy'] || env['NO_PROXY'] || '')
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((entry) => entry !== '');
  if (entries.includes('*') || matchesAddress(host, entries)) return true;
  return entries.some((entry) => {
    // An entry is a domain, with an optional leading `.` or `*.` and an optional port, such as `.example.com:9000`.
    const [, domain = '', onlyPort = hostPort] = /^(?:\*?\.)?(.+?)(?::(\d+))?$/.exec(entry) ?? [];
    return onlyPort === hostPort && (host === domain || host.endsWith(`.${domain}`));
  });
}

const BITS = { 4: 32, 6: 128 } as const;

/** Returns whether an IP address matches an entry, which may be an address or a range such as `10.0.0.0/8` or `10.0.0.1-10.0.0.9`. */
function matchesAddress(host: string, entries: readonly string[]): boolean {
  const version = isIP(host) as 0 | 4 | 6;
  if (version === 0) return false;
  const list = new BlockList();
  for (const entry of entries) {
    // `length` is the prefix length of a subnet.
    const [address = '', length] = entry.replaceAll(/[[\]]/g, '').split('/');
    const [first = '', last = first] = address.split('-');
    if (isIP(first) !== version || isIP(last) !== version) continue;
    const family = version === 4 ? 'ipv4' : 'ipv6';
    if (length === undefined) {
      try {
        list.addRange(first, last, family);
      } catch {
        // Node rejects a reversed range. It matches nothing, like any other invalid entry.
      }
    } else if (/^\d{1,3}$/.test(length) && Number(length) <= BITS[version]) {
      list.addSubnet(first, Number(length), family);
    }
  }
  return list.check(host, version === 4 ? 'ipv4' : 'ipv6');
}
