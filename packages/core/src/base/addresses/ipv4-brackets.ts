/**
 * Removes the brackets around an IPv4 address. Scripts for etcdctl write `https://[127.0.0.1]:2379`, but a URL allows brackets only around
 * an IPv6 address.
 */
export function withoutIpv4Brackets(endpoint: string): string {
  return endpoint.replace(/(?<=^|\/\/)\[(\d{1,3}(?:\.\d{1,3}){3})\](?=[:/]|$)/, '$1');
}
