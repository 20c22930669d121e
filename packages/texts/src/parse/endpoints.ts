import { withoutIpv4Brackets } from '@etcd-ops/core/addresses';
import { ValueError } from '../usage-error.ts';

/** Matches the separators between endpoints: ASCII and Chinese commas and semicolons, and whitespace. No address contains them. */
const SEPARATORS = /[\s,;、，；]+/u;
const SCHEME = /^([a-z][a-z0-9+.-]*):\/\//i;
const HOST = String.raw`(?:\[[0-9A-Fa-f:.]+(?:%[\w.-]+)?\]|[^\s:/?#@=\\[\]"'<>|]+)`;
/** Matches a host name, or an IPv6 address in brackets, with an optional port. The group is the port. */
const ADDRESS = new RegExp(`^${HOST}(?::(\\d{1,5}))?$`, 'u');

/** Parses the endpoints of one etcd cluster: `host:port` or `http(s)://host:port`, with any usual separator. */
export function parseEndpoints(text: string): string[] {
  // Remove the brackets of a JSON or YAML list, which an environment variable may hold. Such a list has quotes inside its brackets, unlike
  // an IPv6 address.
  const inner = /^\[\s*(["'].*["'])\s*\]$/s.exec(text)?.[1] ?? text;
  const parts = inner.split(SEPARATORS).filter((part) => part !== '');
  if (parts.length === 0) {
    throw new ValueError({
      en: 'No endpoint is given; write host:port or http(s)://host:port.',
      zh: '没有给出 endpoint；请写 host:port 或 http(s)://host:port。',
    });
  }
  // Removes the quotes around each item. The lookbehind keeps the search fast on a long run of quotes.
  return parts.map((part) => parseEndpoint(part.replaceAll(/^["']+|(?<!["'])["']+$/g, '')));
}

/** Validates one endpoint. It converts the scheme to lower case, and removes slashes at the end and brackets around an IPv4 address. */
function parseEndpoint(written: string): string {
  const [prefix = '', scheme] = SCHEME.exec(written) ?? [];
  const protocol = scheme?.toLowerCase();
  if (written.includes('@')) {
    const explanation = {
      en: 'An endpoint must not contain a user or password; pass them with --etcd-username and --etcd-password-file.',
      zh: 'endpoint 中不能包含用户名和密码；请用 --etcd-username 与 --etcd-password-file 给出。',
    };
    throw new ValueError(explanation, { isSecret: true });
  }
  if (protocol?.startsWith('unix') === true) {
    throw new ValueError({
      en: `${written} is a Unix socket, but etcd-ops connects only over TCP; use one of etcd's --listen-client-urls that has a host and port.`,
      zh: `${written} 是本机套接字；etcd-ops 通过 TCP 连接：请给出 etcd 的 --listen-client-urls 中带主机和端口的地址。`,
    });
  }
  if (protocol !== undefined && protocol !== 'http' && protocol !== 'https') {
    throw new ValueError({
      en: `${written} begins with ${prefix}; an etcd endpoint must begin with http:// or https://.`,
      zh: `${written} 以 ${prefix} 开头；etcd 的 endpoint 必须以 http:// 或 https:// 开头。`,
    });
  }
  const address = written.slice(prefix.length).replace(/(?<!\/)\/+$/, '');
  const port = ADDRESS.exec(address)?.[1];
  if (port !== undefined && (Number(port) < 1 || Number(port) > 65_535)) {
    throw new ValueError({
      en: `the port must be a number from 1 to 65535, but ${written} has ${port}.`,
      zh: `端口应为 1 到 65535 之间的数字，而 ${written} 中是 ${port}。`,
    });
  }
  if (!ADDRESS.test(address)) {
    throw new ValueError({
      en: `${written} is not an endpoint; write host:port or http(s)://host:port, with an IPv6 address in brackets and nothing after the port.`,
      zh: `${written} 不是有效的 endpoint；请写 host:port 或 http(s)://host:port，IPv6 地址加方括号，端口之后不能有其他内容。`,
    });
  }
  return `${protocol === undefined ? '' : `${protocol}://`}${withoutIpv4Brackets(address)}`;
}
