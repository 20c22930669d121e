/** True for the ServiceAccount that a controller creates in each namespace. */
export function isDefaultAccount(object: { kind?: string | undefined; name: string } | undefined): boolean {
  return object?.kind === 'ServiceAccount' && object.name === 'default';
}
