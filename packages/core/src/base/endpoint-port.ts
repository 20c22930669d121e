/** Returns whether the port of an address is absent or between 1 and 65535. The address may have a scheme. */
export function hasPossiblePort(address: string): boolean {
  const host = address.replace(/^[a-z]+:\/\//i, '').replace(/\/.*$/, '');
  // In an IPv6 address without brackets, a port cannot be recognised.
  const port = /^(?:\[[^\]]*\]|[^:]*):([^:]*)$/.exec(host)?.[1];
  if (port === undefined) return true;
  return /^\d{1,5}$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535;
}
